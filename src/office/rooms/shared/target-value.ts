import { LANGUAGE_CODES } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import { convertUnit } from "#base/readings/convert-unit";
import { isBooleanKind, KINDS, type Kind, targetRange, UNITS, unitOf } from "#base/readings/kind";
import { err, ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";

const NUMBER = /^([+-]?\d+(?:[.,]\d+)?)\s*(\D.*)?$/;
/** As in "1,000 ppm". */
const THOUSANDS = /^(\d{1,3})[.,\s](\d{3})(?!\d)/;

/**
 * The target that a person wrote, such as "21,5", "72F" or "21 °C", in the unit of its kind.
 * Booleans are 1 and 0.
 */
export function targetValue(
  kind: Kind,
  written: number | boolean | string,
): Result<number, WriteRefusal> {
  const text = String(written).trim().replace("−", "-");
  if (isBooleanKind(kind)) {
    const wanted = yesOrNo(text.toLowerCase());
    return wanted === undefined ? unreadable(`${kind} needs yes or no`) : ok(Number(wanted));
  }
  const plain = KINDS[kind].decimals === 0 ? text.replace(THOUSANDS, "$1$2") : text;
  const [, digits, unit = ""] = NUMBER.exec(plain) ?? [];
  const given = Number(digits?.replace(",", "."));
  const value = Number.isNaN(given) ? undefined : convertUnit(kind, given, unit);
  if (value !== undefined) return possibleTarget(kind, value);
  return unreadable(`"${written}" is not a target for ${kind}: use ${rangeText(kind)}`);
}

/** Refuses a target that no room can reach. */
export function possibleTarget(kind: Kind, value: number): Result<number, WriteRefusal> {
  const { min, max } = targetRange(kind);
  if (value >= min && value <= max) return ok(value);
  const degC = kind === "temperature" ? (convertUnit(kind, value, "F") ?? min - 1) : min - 1;
  const hint = degC >= min && degC <= max ? `, or write ${value}F for Fahrenheit` : "";
  const wanted = `${value} ${UNITS[unitOf(kind)].symbol}`.trim();
  const detail = `a target of ${wanted} is not possible: use ${rangeText(kind)}${hint}`;
  return err({ status: 422, detail });
}

function yesOrNo(word: string): boolean | undefined {
  const inAllLanguages = (key: "yes" | "no") =>
    LANGUAGE_CODES.map((code) => textsIn(code, "kinds")(key).toLowerCase());
  if (["true", "on", ...inAllLanguages("yes")].includes(word)) return true;
  return ["false", "off", ...inAllLanguages("no")].includes(word) ? false : undefined;
}

function rangeText(kind: Kind): string {
  const { min, max } = targetRange(kind);
  return `from ${min} to ${max} ${UNITS[unitOf(kind)].symbol}`.trim();
}

function unreadable(detail: string): Result<never, WriteRefusal> {
  return err({ status: 400, detail });
}
