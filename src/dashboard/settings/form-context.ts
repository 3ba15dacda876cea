import { createContext } from "preact";
import { useContext } from "preact/hooks";
import type { SettingsTexts } from "./settings-texts.ts";

export interface FormContext {
  readonly texts: SettingsTexts;
  /** The message for each wrong setting, by its path such as `advice.hot.say`. */
  readonly mistakes: ReadonlyMap<string, string>;
  readonly defaultZone?: string;
  readonly rooms: readonly { readonly key: string; readonly name: string }[];
  /** The kinds of outputs that the office has, then each output. */
  readonly outputs: FormContext["rooms"];
}

export const FormContext = createContext<FormContext | undefined>(undefined);

export function useForm(): FormContext {
  const context = useContext(FormContext);
  if (context === undefined) throw new Error("a field outside a form");
  return context;
}
