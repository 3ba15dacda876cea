// The reader for lines from serial boards, `watercooler send`, the API and MQTT topics.
//
// A line is a JSON reading with `kind` and `value`, any other JSON object, labelled values, or a
// value on its own. A wrong temperature can start a heater, so if one of the values is unclear, the
// whole line is refused with an explanation.

import * as v from "valibot";
import { ok, type Result } from "../../result.ts";
import type { Values } from "../../settings/values.ts";
import { parseJson } from "../../text/json.ts";
import type { Millis } from "../../time/time.ts";
import { convertUnit } from "../convert-unit.ts";
import type { Kind } from "../kind.ts";
import { measurementSchema, type SentMeasurement } from "../measurement.ts";
import { isNoValue, kindOfName, readValue } from "../parse-value.ts";
import { pickUnits, readField, readMeasurement } from "./field-value.ts";
import { type LineField, splitLabelled, splitList, splitObject } from "./fields.ts";
import { isOftenRaw, type Label, readLabel } from "./label.ts";
import { type LineError, refuse } from "./line-error.ts";
import { cutTime } from "./line-time.ts";
import { isRemark, readRemarks } from "./remarks.ts";

/** The options that a user has set for reading the lines of one source. */
export interface LineOptions {
  /** The kind of a value that has no label. Labelled values of other kinds are ignored. */
  readonly kind?: string | undefined;
  /** The units to assume for values without a unit, separated by commas, such as "F, Pa". */
  readonly unit?: string | undefined;
  /** The labels or paths to read, separated by commas, such as "BME280.Temperature". */
  readonly field?: string | undefined;
}

/** A value in the unit in which it was written. Other fields, such as `sensor`, are unchecked. */
export type LineReading = SentMeasurement & Values;
export type LineResult = Result<readonly LineReading[], LineError>;

/** These limits keep the time for one line at a few milliseconds. */
const LENGTH_MAX = 4_096;
const FIELDS_MAX = 200;
/** The same measurement in two units differs by at most this much, because of rounding. */
const ROUNDING_MAX = 1;
/** Arduino prints these words for numbers that JSON can't express. */
const NOT_A_NUMBER = /(?<=:\s?)-?(nan|inf|ovf|none)(?=\s?[,}])/gi;
/** The time of day that a serial monitor puts before each line. */
const TIME_OF_DAY = /^\[?\d\d:\d\d:\d\d(\.\d+)?\]?( ->)? /;
/** "light 300" is how `watercooler send` documents a value in the standard unit. */
const KIND_AND_VALUE = /^(light|sound)[\s,;]+[\d.]+$/;

/** Returns at least one reading, or an explanation. It never throws. */
export function readLine(line: string, options: LineOptions, nowWallMs: Millis): LineResult {
  if (line.length > LENGTH_MAX) return refuse("line-too-long");

  const text = line.trim().replace(TIME_OF_DAY, "");
  // A part of a JSON object must not pass for labelled values, as its unit may be on another line.
  if (/[{}]|^"[^"]*" ?:/.test(text)) {
    const json = text.includes('"') ? text : text.replaceAll("'", '"');
    const object = parseJson(json.replace(NOT_A_NUMBER, "null"));
    if (typeof object !== "object") return refuse("line-not-json");
    return readObject(object as Values, options, nowWallMs);
  }

  const { time, rest } = cutTime(text);
  const times = time === undefined ? [] : splitObject({ time });
  const kind = options.kind ?? kindOfName(KIND_AND_VALUE.exec(rest)?.[1] ?? "");
  return readFields([...splitText(rest, options), ...times], { ...options, kind }, {}, nowWallMs);
}

function splitText(text: string, options: LineOptions): readonly LineField[] {
  const kind = kindOfName(options.kind ?? "");
  const fields = kind && readValue(kind, text).ok ? [] : splitLabelled(text);
  const hasLabel = fields.some(({ path }) => /\p{L}/u.test(path.join("")));
  return hasLabel ? fields : [{ path: [], text, units: [] }];
}

function readObject(object: Values, options: LineOptions, nowWallMs: Millis): LineResult {
  const hasValue = "value" in object && options.field === undefined;
  if (!hasValue || !("kind" in object || options.kind !== undefined)) {
    const { sensor, room, at, simulated, ...values } = object;
    return readFields(splitObject(values), options, { sensor, room, at, simulated }, nowWallMs);
  }

  const { at, ...written } = object;
  const remarks = readRemarks(splitObject(written), [[]], nowWallMs);
  if (!remarks.ok) return remarks;

  const entries = Object.entries(written).filter(([key]) => !isRemark(key));
  const record: Values = { ...Object.fromEntries(entries), at: at ?? remarks.value.at };
  if ("kind" in record) return readRecord(record, options);

  const { value, unit, ...others } = record;
  const fields = splitObject({ value, unit }).map((field) => ({ ...field, path: [] }));
  return readFields(fields, options, others, nowWallMs);
}

/** Reads Watercooler's own format, which defines the unit of a value that names none. */
export function readRecord(record: Values, options: LineOptions): LineResult {
  const { kind: name, value, unit = null, ...others } = record;
  if (typeof name !== "string") return refuse("line-bad-field", "kind");
  if (typeof unit !== "string" && unit !== null) return refuse("line-bad-field", "unit");
  if (typeof value === "object" && value !== null) return refuse("line-bad-field", "value");

  const kind = kindOfName(name);
  if (kind === undefined) return refuse("line-bad-kind", name);
  if (isNoValue(String(value))) return refuse("line-no-value");

  const read = readMeasurement(kind, String(value), [unit ?? "", ...findDefaults(kind, options)]);
  return read.ok ? complete([read.value], others) : read;
}

function findDefaults(kind: Kind, options: LineOptions): readonly string[] {
  const units = splitList(options.unit);
  const isForThisKind = units.length === 1 && kindOfName(options.kind ?? "") === kind;
  return isForThisKind ? units : pickUnits(kind, units);
}

function readFields(
  all: readonly LineField[],
  options: LineOptions,
  others: Values,
  nowWallMs: Millis,
): LineResult {
  if (all.length > FIELDS_MAX) return refuse("line-too-long");

  const wanted = kindOfName(options.kind ?? "");
  if (options.kind !== undefined && !wanted) return refuse("line-bad-kind", options.kind);

  const fields = all.filter(({ path }) => !isRemark(path.at(-1) ?? ""));
  const chosen = chooseFields(fields, splitList(options.field), wanted).filter(
    ({ kind }) => kind === (wanted ?? kind),
  );
  if (chosen.length === 0) return explainNothing(fields, options);

  const readings: SentMeasurement[] = [];
  let skipped: LineResult | undefined;
  for (const kind of new Set(chosen.map((field) => field.kind))) {
    const ofKind = chosen.filter((field) => field.kind === kind);
    if (ofKind.every(({ text }) => isNoValue(text))) continue;

    const read = readOneOf(ofKind, findDefaults(kind, options));
    if (read.ok) readings.push(read.value);
    else if (read.error.code === "line-needs-unit" && isOftenRaw(kind)) skipped = read;
    else return read;
  }
  if (readings.length === 0) return skipped ?? refuse("line-no-value");

  const paths = chosen.map(({ path }) => path);
  const remarks = readRemarks(all, paths, nowWallMs);
  if (!remarks.ok) return remarks;
  return complete(readings, { ...others, at: others.at ?? remarks.value.at });
}

/** Returns the fields at or below `paths`, or without paths, those that describe a room. */
function chooseFields(
  fields: readonly LineField[],
  paths: readonly string[],
  kind: Kind | undefined,
) {
  return fields.flatMap((field): (LineField & Label) | [] => {
    const depth = paths.length === 0 ? 0 : findDepth(field, paths);
    if (depth === undefined) return [];

    if (depth === field.path.length) {
      const label = readLabel(field.path, kind);
      return label ? { ...field, ...label, requiresUnit: false } : [];
    }

    const below = field.path.slice(depth);
    const label = readLabel(below);
    // A voltage among other values is usually that of the battery, but on its own it is meant.
    const isMeant = (fields.length === 1 || kind) && kindOfName(below.join("")) !== undefined;
    if (!label || !(label.isAboutRoom || isMeant)) return [];
    return { ...field, ...label, requiresUnit: label.requiresUnit && kind === undefined };
  });
}

/** Returns how many of a field's labels one of the paths covers. */
function findDepth({ path }: LineField, paths: readonly string[]): number | undefined {
  const wanted = paths.map((one) => one.toLowerCase());
  const depths = path.map((_, at) => path.length - at);
  return depths.find((depth) => wanted.includes(path.slice(0, depth).join(".").toLowerCase()));
}

/** Several fields of one kind are only accepted if they are one value in different units. */
function readOneOf(
  fields: readonly (LineField & Label)[],
  defaultUnits: readonly string[],
): Result<SentMeasurement, LineError> {
  const results = fields.map((field) => readField(field, defaultUnits));
  if (results.length === 1 && results[0]) return results[0];

  const readings = results.flatMap((one) => (one.ok ? one.value : []));
  const convert = ({ kind, unit }: SentMeasurement, value: number) =>
    convertUnit(kind, value, unit ?? "") ?? value;
  const values = readings.map((one) => convert(one, Number(one.value)));
  const scales = new Set(readings.map((one) => convert(one, 1)));
  const best = readings.find((one) => convert(one, 1) === 1) ?? readings[0];

  const agree = Math.max(...values) - Math.min(...values) <= ROUNDING_MAX;
  if (best && agree && scales.size === fields.length) return ok(best);
  return refuse("line-several", listPaths(fields), fields[0]?.kind);
}

function explainNothing(fields: readonly LineField[], options: LineOptions): LineResult {
  const paths = splitList(options.field);
  if (paths.length > 0 && !fields.some((field) => findDepth(field, paths))) {
    return refuse("line-no-field", options.field);
  }

  const numbers = fields.filter(({ text }) => readValue("count", text).ok);
  const [first] = numbers;
  if (first === undefined) return refuse("line-no-readings");
  if (paths.length > 0 || first.path.length === 0) return refuse("line-needs-kind");

  const likely = numbers.filter(({ path }) => readLabel(path));
  return refuse("line-unknown-labels", listPaths(likely.length > 0 ? likely : numbers));
}

function listPaths(fields: readonly LineField[]): string {
  return fields.map(({ path }) => path.join(".")).join(", ");
}

/** Adds the fields that all readings of a line share, such as the time. */
function complete(measurements: readonly SentMeasurement[], others: Values): LineResult {
  const shared = Object.fromEntries(Object.entries(others).filter(([, one]) => one !== undefined));
  const readings = measurements.map((one) => ({ ...shared, ...one }));

  const { issues } = v.safeParse(measurementSchema, readings[0], { abortEarly: true });
  return issues ? refuse("line-bad-field", String(v.getDotPath(issues[0]))) : ok(readings);
}
