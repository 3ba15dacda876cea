// Writes and translates diagnoses, which explain why a driver or an integration is failing. The
// values that fill the placeholders of a diagnosis are called its "figures".
//
// A diagnosis travels as its English text, because it passes through errors, logs, replicated
// records and the API, where English is wanted. As in gettext, that text is also the key to its
// translations. A text that this Pi doesn't know, from another version or from a third party, is
// shown as it is.

import { cutToBytes } from "../bytes/bytes.ts";
import type { Catalogues } from "../language/catalogues.ts";
import type { LanguageCode } from "../language/languages.ts";
import { englishCatalogue, textsIn } from "../language/translate.ts";
import { KINDS, type Kind } from "../readings/kind.ts";
import type { Figures } from "./problem-types.ts";

export type DiagnosisCode = keyof Catalogues["diagnoses"];

/**
 * The maximum size of a figure in a replicated fault record, which is how a diagnosis is stored.
 */
export const DIAGNOSIS_BYTES_MAX = 300;
/** These figures can be diagnoses themselves, such as "connection refused". */
const NESTED_FIGURES = ["reason", "chip"];
const ELLIPSIS = "…";

const bytesOf = (text: string) => new TextEncoder().encode(text).length;

/**
 * Returns the English text of a diagnosis. Figures must be names, numbers, or the words of a third
 * party. If the text is too long for a fault record, its longest figure is shortened, so that the
 * advice at the end survives.
 */
export function diagnose(code: DiagnosisCode, figures: Figures = {}): string {
  const text = formatDiagnosis(code, figures, "en");
  const excess = bytesOf(text) - DIAGNOSIS_BYTES_MAX;
  if (excess <= 0) return text;

  const [name, longest] = Object.entries(figures)
    .map(([key, figure]) => [key, String(figure)] as const)
    .reduce((left, right) => (bytesOf(right[1]) > bytesOf(left[1]) ? right : left), ["", ""]);
  const bytesLeft = Math.max(0, bytesOf(longest) - excess - bytesOf(ELLIPSIS));
  return formatDiagnosis(
    code,
    { ...figures, [name]: cutToBytes(longest, bytesLeft) + ELLIPSIS },
    "en",
  );
}

/** Translates a text that `diagnose` has written. Any other text is returned unchanged. */
export function diagnosisIn(language: LanguageCode, text: string): string {
  const found = language === "en" ? undefined : recogniseDiagnosis(text);
  if (found === undefined) return text;

  const figures = Object.entries(found.figures).map(([name, figure]) => {
    if (name === "kind") return [name, translateKindName(language, figure)];
    return [name, NESTED_FIGURES.includes(name) ? diagnosisIn(language, figure) : figure];
  });
  return formatDiagnosis(found.code, Object.fromEntries(figures), language);
}

/** Recovers the code and figures from a result of `diagnose`. Returns undefined for other texts. */
export function recogniseDiagnosis(text: string) {
  if (text.length > DIAGNOSIS_BYTES_MAX) return undefined;

  const matches = Object.entries(englishCatalogue("diagnoses") ?? {}).flatMap(([code, pattern]) => {
    const figures = extractFigures(text, pattern);
    return figures === undefined ? [] : [{ code: code as DiagnosisCode, figures }];
  });
  // If several patterns match, choose the most specific one, which has the shortest figures.
  const sizeOf = ({ figures }: (typeof matches)[number]) => Object.values(figures).join("").length;
  return matches.sort((left, right) => sizeOf(left) - sizeOf(right))[0];
}

/**
 * Returns the values of a pattern's placeholders, or undefined if the text doesn't match. It avoids
 * matching with a regular expression, which a hostile text could make very slow.
 */
function extractFigures(text: string, pattern: string): Record<string, string> | undefined {
  // Splitting by a group leaves the names of the placeholders at the odd positions.
  const [start = "", ...parts] = pattern.split(/\{\{(\w+)\}\}/);
  if (!text.startsWith(start)) return undefined;

  const figures: Record<string, string> = {};
  let rest = text.slice(start.length);
  for (let index = 0; index < parts.length; index += 2) {
    const [name = "", words = ""] = parts.slice(index, index + 2);
    const end = index + 2 === parts.length ? rest.lastIndexOf(words) : rest.indexOf(words);
    if (end < 0) return undefined;
    figures[name] = rest.slice(0, end);
    rest = rest.slice(end + words.length);
  }
  return rest === "" ? figures : undefined;
}

function translateKindName(language: LanguageCode, englishName: string): string {
  const kinds = Object.keys(KINDS) as Kind[];
  const kind = kinds.find((candidate) => kindName(candidate, "en") === englishName);
  return kind === undefined ? englishName : kindName(kind, language);
}

/** Returns a kind's name for use in a sentence. A diagnosis's `kind` figure is the English name. */
export function kindName(kind: Kind, language: LanguageCode): string {
  return textsIn(language, "kinds")(`${kind}.name`);
}

function formatDiagnosis(code: DiagnosisCode, figures: Figures, language: LanguageCode): string {
  return textsIn(language, "diagnoses")(code, { replace: figures });
}
