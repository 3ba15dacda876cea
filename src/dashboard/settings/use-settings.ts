import { useEffect, useState } from "preact/hooks";
import type { Change } from "#base/change";
import {
  isMapping,
  itemName,
  mappingOf,
  patchBetween,
  type Values,
  withValue,
} from "#base/settings/values";
import { visibleText } from "#base/text/visible-text";
import type { SettingsDocument } from "#office/settings/schemas";
import { pagesOf } from "#office/settings/shared/setup-pages";
import { useShared } from "../browser/shared.ts";
import { useInterval } from "../browser/use-now.ts";
import {
  errorText,
  fetchDocument,
  send,
  type WriteResult,
  withEdits,
} from "../connection/requests.ts";
import { RETRY_MS, useUser } from "../connection/user.ts";
import type { FormContext } from "../forms/form-context.ts";
import type { FormSchema } from "../forms/form-schema.ts";
import type { SettingsTexts } from "../forms/settings-texts.ts";
import { useLocale } from "../texts/locale.ts";
import { settingsDraft } from "./draft.ts";

const PATH = "/v1/settings";
/** Only administrators can read these sections. */
export const INTEGRATIONS = ["chat", "mqtt", "announce", "influx"];

interface Loaded {
  readonly schema: FormSchema;
  readonly stored: SettingsDocument;
}

interface Message {
  readonly text: string;
  /** The change that takes back what was saved. */
  readonly undo?: Values;
}

export type EditedSettings = ReturnType<typeof useSettings>;

/** The office's settings with the person's changes, and the actions that all pages share. */
export function useSettings(texts: SettingsTexts) {
  const locale = useLocale();
  const { loaded, hasFailed, reload } = useStored();
  const draft = useShared(settingsDraft);
  const [message, setMessage] = useState<Message | undefined>(undefined);
  const [mistakes, setMistakes] = useState<FormContext["mistakes"]>(new Map());
  const stored = loaded?.stored.values ?? {};
  // Signing in adds sections, also while there is a draft.
  const added = Object.entries(stored).filter(
    ([name]) => draft?.isComplete === false && INTEGRATIONS.includes(name),
  );
  const values = { ...Object.fromEntries(added), ...(draft?.values ?? stored) };
  // Only what the person changed is sent, so what others have changed meanwhile stays.
  const changes = draft && patchBetween(draft.base, draft.values);

  /** `before`: the settings that the patch was made for. */
  const save = async (patch: Values, done: string, before = stored) => {
    const result = await savePatch(patch, before, texts);
    if (result.ok) {
      const undo = undoOf(patch, before);
      await reload();
      // Other changes stay: those typed in the meantime, and all if this was not the draft.
      if (patch === changes && settingsDraft.value === draft) settingsDraft.set(undefined);
      setMistakes(new Map());
      return setMessage({ text: done, undo });
    }

    const wrong = (result.errors ?? []).filter(({ place }) => place[0] === "setting");
    setMistakes(new Map(wrong.map((one) => [one.place.slice(1).join("."), one])));
    setMessage({ text: wrong.length > 0 ? texts.t("mistakes") : errorText(result, locale.t) });
  };
  const edit = (section: string, value: unknown) => {
    const base = { ...Object.fromEntries(added), ...(draft?.base ?? stored) };
    const next = withValue(values, [section], value);
    const isComplete = loaded?.stored.is_complete === true;
    const isChanged = patchBetween(base, next) !== undefined;
    settingsDraft.set(isChanged ? { base, values: next, isComplete } : undefined);
    if (!isChanged) setMistakes(new Map());
    setMessage(undefined);
  };
  const discard = () => {
    settingsDraft.set(undefined);
    setMistakes(new Map());
    setMessage(undefined);
  };

  return {
    loaded,
    hasFailed,
    values,
    message,
    mistakes,
    hasDraft: draft !== undefined,
    changedPages: pagesOf(pathsIn(changes ?? {}, draft?.base ?? {})),
    wrongPages: pagesOf(mistakes.keys()),
    edit,
    discard,
    save,
    saveDraft: () => (changes ? save(changes, texts.t("saved"), draft.base) : discard()),
  };
}

/** The first two parts of each key that a patch changes, such as `office.quiet`. */
function pathsIn(patch: Values, before: Values): readonly string[] {
  return Object.entries(patch).flatMap(([section, part]) =>
    Object.keys(mappingOf(part ?? before[section])).map((key) => `${section}.${key}`),
  );
}

function useStored() {
  const [loaded, setLoaded] = useState<Loaded | undefined>(undefined);
  const [hasFailed, setFailed] = useState(false);
  const user = useUser();
  const reload = async () => {
    const found = await fetchSettings();
    // A form that somebody fills in stays.
    setLoaded((last) => found ?? last);
    setFailed(found === undefined);
  };
  useEffect(() => {
    void reload();
    // Somebody else may have changed them since.
    const onVisible = () => document.visibilityState === "visible" && void reload();
    document.addEventListener("visibilitychange", onVisible);
    return () => document.removeEventListener("visibilitychange", onVisible);
  }, [user]);
  useInterval(hasFailed ? RETRY_MS : undefined, reload);
  return { loaded, hasFailed, reload };
}

/** Signs and sends the changes of a JSON Merge Patch. `seen`: the settings that the form showed. */
async function savePatch(patch: Values, seen: Values, texts: SettingsTexts): Promise<WriteResult> {
  const all = await send("GET", `${PATH}/all`);
  if (!all.ok) return all;
  const stored = all.document as SettingsDocument;
  const name = itemName(Date.now(), Math.random());
  const show = (values: readonly Change[]) => {
    const question = [texts.t("confirmKept"), ...values.map(keptLine)].join("\n");
    if (!confirm(question)) throw new Error(texts.t("notSaved"));
  };

  return withEdits(async (session, client) => {
    const { saveSettings } = await import("#api/client/leaving");
    const changes = await client.settingEdits(session, { ...stored, seen }, patch, name);
    await saveSettings(session, changes, stored.values, show);
  });
}

/** A visitor's target or phone, such as `target/lab/temperature: 21`. A phone's code is secret. */
function keptLine({ key, value }: Change): string {
  const { person, value: target = value } = mappingOf(value);
  const shown = key.startsWith("phone/") ? person : target;
  return visibleText(`${key}: ${JSON.stringify(shown ?? undefined) ?? "–"}`);
}

/** The patch that takes back this one, and no change of anybody else. */
function undoOf(patch: Values, before: Values, depth = 0): Values {
  const back = Object.entries(patch).map(([key, value]) => {
    const isNested = isMapping(value) && (depth === 0 || isMapping(before[key]));
    return [
      key,
      isNested ? undoOf(value, mappingOf(before[key]), depth + 1) : (before[key] ?? null),
    ];
  });
  return Object.fromEntries(back);
}

async function fetchSettings(): Promise<Loaded | undefined> {
  const [schema, stored] = await Promise.all([
    fetchDocument<FormSchema>(`${PATH}/schema`),
    fetchDocument<SettingsDocument>(PATH),
  ]);
  return schema && stored ? { schema, stored } : undefined;
}
