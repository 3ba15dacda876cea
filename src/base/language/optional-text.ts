import type { TFunction } from "i18next";
import type { Catalogues } from "./catalogues.ts";

/** i18next takes an empty default for none, and then returns the key. */
const MISSING = "\0";

/**
 * The text for a `name` that comes from a Pi or a schema, so that the compiler can't check it.
 * Undefined if `group` has none, or an empty one. A catalogue writes the dots of a name as "/".
 */
export function optionalText<Name extends keyof Catalogues>(
  t: TFunction<Name>,
  group: (keyof Catalogues[Name] & string) | `${keyof Catalogues[Name] & string}.${string}`,
  name: string,
  values: Readonly<Record<string, unknown>> = {},
): string | undefined {
  // Another Pi can send the name "constructor".
  if (name in Object.prototype) return undefined;

  const unchecked = t as unknown as (key: string, options: object) => string;
  const options = {
    replace: values,
    count: values.count,
    defaultValue: MISSING,
    nsSeparator: false,
  };
  const text = unchecked(`${group}.${name.replaceAll(".", "/")}`, options);
  return text === MISSING ? undefined : text;
}
