import assert from "node:assert/strict";
import type { ParseKeys } from "i18next";
import type { Catalogues } from "#base/language/catalogues";
import type { LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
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

/** The expected values of the placeholders in a text. Strings and numbers must match exactly. */
export type ExpectedFigures = Readonly<Record<string, string | number | RegExp>>;

/**
 * Matches a text of a catalogue, however it is worded. Use it where a test can only observe text,
 * such as the output of a command. A placeholder without a figure matches anything on one line.
 */
export function textPattern<Name extends keyof Catalogues>(
  catalogue: Name,
  key: ParseKeys<Name>,
  figures: ExpectedFigures = {},
  language: LanguageCode = "en",
): RegExp {
  const t = textsIn(language, catalogue) as unknown as (key: unknown, options: object) => string;
  const count = typeof figures.count === "number" ? figures.count : 0;
  const template = t(key, { count, skipInterpolation: true, defaultValue: "" });

  assert.ok(template, `${catalogue} has no text ${String(key)}`);
  // A count can select the plural form without appearing in it.
  for (const name of Object.keys(figures).filter((figure) => figure !== "count")) {
    assert.ok(template.includes(`{{${name}}}`), `"${template}" has no placeholder ${name}`);
  }

  // Splitting by a group leaves the names of the placeholders at the odd positions.
  const parts = template.split(/\{\{(\w+)\}\}/);
  const sources = parts.map((part, at) => sourceOf(at % 2 === 0 ? part : (figures[part] ?? /.*/)));

  // The product capitalizes a text when it begins a sentence.
  const eitherCase = (letter: string) => `[${letter}${letter.toUpperCase()}]`;
  return new RegExp(sources.join("").replace(/^\p{Ll}/u, eitherCase));
}

/** A template for a regular expression that embeds other ones, and matches strings literally. */
export function pattern(
  { raw }: TemplateStringsArray,
  ...parts: readonly (string | RegExp)[]
): RegExp {
  return new RegExp(String.raw({ raw }, ...parts.map(sourceOf)));
}

function sourceOf(part: string | number | RegExp): string {
  if (part instanceof RegExp) return `(?:${part.source})`;

  return String(part).replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");
}
