// Looks up translations whose keys are only known at run time, for example because they come from
// another Pi or from a schema. The compiler can't check that such a key exists.

import type { TFunction } from "i18next";
import type { Catalogues } from "./catalogues.ts";

/** Marks a missing text. If the default were empty, i18next would ignore it and return the key. */
const MISSING = "\0";

/**
 * Returns the text for `name` in a group of a catalogue, or undefined if it is missing or empty. In
 * the catalogue, any dots in the name are written as "/".
 */
export function optionalText<Name extends keyof Catalogues>(
  t: TFunction<Name>,
  group: (keyof Catalogues[Name] & string) | `${keyof Catalogues[Name] & string}.${string}`,
  name: string,
  values: Readonly<Record<string, unknown>> = {},
): string | undefined {
  // Another Pi could send a name such as "constructor", which every object inherits.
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
