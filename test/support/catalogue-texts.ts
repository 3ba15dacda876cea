import { catalogueFiles } from "#catalogue-files";

const FILES = catalogueFiles();

/** The texts of a catalogue such as "en/common.json", by keys such as "tabs.office". */
export function catalogueTexts(path: string): ReadonlyMap<string, string> {
  return new Map(entriesOf(FILES[path] ?? {}, ""));
}

function entriesOf(group: object, prefix: string): [string, string][] {
  return Object.entries(group).flatMap(([key, value]) =>
    typeof value === "string" ? [[prefix + key, value]] : entriesOf(value, `${prefix}${key}.`),
  );
}
