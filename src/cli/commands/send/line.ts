import * as v from "valibot";
import { isBooleanKind, KIND_NAMES } from "#base/readings/kind";
import { isNoValue, kindOfName, readValue } from "#base/readings/written";
import { err, ok, type Result } from "#base/result";
import { parseJson } from "#base/text/json";
import { unknownName } from "#base/text/nearest";
import { explainIssue } from "#feature/schema-issue";
import { sensorOfRoom } from "#office/devices/shared/script-sensor";
import { pushSchema } from "#office/rooms/schemas";

export type SentReading = v.InferOutput<typeof pushSchema>;

/** The fields that the command line gives to all readings. */
export type GivenFields = {
  readonly [Field in "room" | "kind" | "unit" | "sensor"]?: string | undefined;
};

const QUOTED = /(?<!\S)(["'])(.+?)\1(?!\S)/g;
const WORD = /[^\s,;:=]+/g;
const OUTER_SEPARATORS = /^[\s,;:=]+|[\s,;:=]+$/g;

/**
 * Parses a JSON object, or the words of `ROOM KIND VALUE [UNIT]` that are not given. The value is
 * undefined if the line says that the sensor had no reading, for example with "NaN" or null.
 */
export function parseLine(text: string, given: GivenFields): Result<SentReading | undefined> {
  if (text.startsWith("{")) return parseObject(text, given);

  // A script may quote its words, as on the command line.
  const line = text.replace(QUOTED, "$2");
  if (given.kind !== undefined) return parseOptionalValue(line, given);

  const words = [...line.matchAll(WORD)];
  const span = (from: number, to: number) =>
    line.slice(words[from]?.index, words[to]?.index).replace(OUTER_SEPARATORS, "");

  // Rooms and kinds can have several words, and a room can be called "Sound lab". So the kind is
  // the last one that is followed by a value.
  for (let end = words.length - 1; end > 0; end--) {
    const starts = [end - 3, end - 2, end - 1];
    const start = starts.find(
      (at) => (given.room === undefined ? at > 0 : at === 0) && kindOfName(span(at, end)),
    );
    if (start === undefined) continue;

    const room = given.room ?? span(0, start);
    const kind = span(start, end);
    return parseOptionalValue(span(end, words.length), { ...given, room, kind });
  }

  const form = `${given.room === undefined ? "ROOM " : ""}KIND VALUE [UNIT]`;
  return err(
    `Write each line as ${form}, where KIND is a kind of reading such as temperature, ` +
      "humidity, co2 or motion.",
  );
}

/** Makes a reading from a value such as "21,5", "70F" or "open". Its own unit comes first. */
export function parseValue(text: string, given: GivenFields): Result<SentReading> {
  const kind = kindOfName(given.kind ?? "");
  if (kind === undefined) return err(unknownName("kind", given.kind ?? "", KIND_NAMES));

  const written = readValue(kind, text);
  if (!written.ok) return err(`${JSON.stringify(text)} ${written.error}.`);

  const value = isBooleanKind(kind) ? written.value.value === 1 : written.value.value;
  return checked({ ...given, kind, value, unit: written.value.unit || given.unit });
}

function parseOptionalValue(text: string, given: GivenFields): Result<SentReading | undefined> {
  return isNoValue(text) ? ok(undefined) : parseValue(text, given);
}

function parseObject(text: string, given: GivenFields): Result<SentReading | undefined> {
  const own = parseJson(text);
  if (!own) return err("This line isn't valid JSON. Each JSON object must be on a single line.");

  const fields: GivenFields & { readonly value?: unknown } = { ...given, ...own };
  if (fields.value === null) return ok(undefined);

  const kind = kindOfName(String(fields.kind)) ?? fields.kind;
  if (typeof fields.value === "string" && typeof kind === "string") {
    return parseOptionalValue(fields.value, fields);
  }
  return checked({ ...fields, kind });
}

function checked(fields: Readonly<Record<string, unknown>>): Result<SentReading> {
  if (fields.sensor === undefined && fields.room === undefined)
    return err('The "room" field is missing.');

  const sensor = fields.sensor ?? sensorOfRoom(String(fields.room));
  const entries = Object.entries({ ...fields, sensor }).filter(([, one]) => one !== undefined);
  const parsed = v.safeParse(pushSchema, Object.fromEntries(entries), { abortEarly: true });
  return parsed.success ? ok(parsed.output) : err(explainIssue(parsed.issues[0]));
}
