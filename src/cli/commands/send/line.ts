// Turns the arguments or input lines of the `send` command into readings for the API. It builds on
// the shared parser in `base/readings/lines`, and adds the room and the sensor.

import * as v from "valibot";
import { type LineOptions, readLine, readRecord } from "#base/readings/lines/read-line";
import { isNoValue, kindOfName, readValue } from "#base/readings/parse-value";
import { err, ok, type Result } from "#base/result";
import type { Values } from "#base/settings/values";
import { explainIssue } from "#feature/schema-issue";
import { sensorOfRoom } from "#office/devices/shared/script-sensor";
import { pushSchema, standardPush } from "#office/rooms/schemas";
import type { SentReading } from "#office/rooms/shared/pushed-item";

/** An item of a request, which is a single reading or a whole line. */
export type SentItem = v.InferOutput<typeof pushSchema>;

/** The fields that the command line gives to all readings. */
export type GivenFields = {
  readonly [Field in "room" | "kind" | "unit" | "sensor" | "field"]?: string | undefined;
} & Pick<LineOptions, "measurements">;

/** Matches words in quotation marks, such as "Meeting room". Group 2 is the text inside. */
const QUOTED = /(?<!\S)(["'])(.+?)\1(?!\S)/g;
const WORD = /[^\s,;:=]+/g;
/** Boards print these words instead of a number. */
const FAILED_NUMBER = /^-?(inf|ovf|err|error)$/i;
const LAST_SEPARATORS = /[\s,;:=]+$/;
/** Matches the ": 21" in "temp: 21". A text that contains this can't be a room's name. */
const LABELLED_NUMBER = /[:=]\s*-?\d/;

/**
 * Reads a line, which starts with its room if the command names none. The list is empty if the
 * line only says that the sensor had no reading, for example with "NaN".
 */
export function parseLine(
  text: string,
  given: GivenFields & LineOptions,
  nowWallMs = Date.now(),
): Result<readonly SentItem[]> {
  const isJson = text.startsWith("{");
  // A script may quote its words, as on the command line.
  const line = isJson ? text : text.replace(QUOTED, "$2");

  // This is the index at which the reading begins, such as that of "temperature" in "Meeting room
  // temperature 21". It is 0 if no room is expected, and undefined if one is expected but missing.
  const readingStart = isJson || given.room !== undefined ? 0 : findEndOfRoom(line, given);
  if (readingStart === undefined && given.sensor === undefined) {
    return err(
      "Name the room in the command, or write each line as ROOM KIND VALUE [UNIT], where KIND " +
        "is a kind of reading such as temperature, humidity, co2 or motion.",
    );
  }

  const values = line.slice(readingStart);
  const { results, ...named } = readLine(values, given, nowWallMs);
  const errors = results.flatMap((read) => (read.ok ? [] : read.error));
  if (errors.filter(({ code }) => code === "line-no-value").length === results.length)
    return ok([]);

  const isAllRefused = errors.length === results.length;
  const lineError = errors.find(
    ({ kind, code }) => kind === undefined || code === "line-bad-field",
  );
  if (isAllRefused && lineError) return err(lineError.message);

  const room = readingStart ? line.slice(0, readingStart).replace(LAST_SEPARATORS, "") : given.room;
  const clear = results.flatMap((read) => (read.ok && !read.value.doubt ? read.value.reading : []));
  if (clear.length === results.length) return addSensor(standardPush, clear, { ...given, room });

  // Let the Pi judge the line. It knows the sensor's units, and shows refusals on the device's page.
  const { kind, unit, field } = given;
  const options = { ...(kind && { kind }), ...(unit && { unit }), ...(field && { field }) };
  return addSensor(pushSchema, [{ ...named, ...options, line: values }], { ...given, room });
}

/** Parses an argument such as "21,5", "70F" or "open". A unit in the value overrides `--unit`. */
export function parseValue(value: string, given: GivenFields): Result<readonly SentReading[]> {
  const read = readRecord({ kind: given.kind, value }, given);
  return read.ok ? addSensor(standardPush, [read.value.reading], given) : err(read.error.message);
}

/** The most words in a kind, which can be the name of a custom measurement with its unit. */
const KIND_WORDS_MAX = 10;

/**
 * Returns the index at which the kind follows the room, or undefined if the line names no room.
 * Rooms and kinds can both have several words, and a room can be called "Sound lab". The room
 * therefore ends at the first kind that is followed by a value.
 */
function findEndOfRoom(line: string, { measurements }: GivenFields): number | undefined {
  const words = [...line.matchAll(WORD)];
  for (const [valuePosition, value] of words.entries()) {
    // Treat this word as the value, and look for a kind in the words before it. The first
    // word of the line always belongs to the room.
    const firstWordOfKind = words
      .slice(Math.max(1, valuePosition - KIND_WORDS_MAX), valuePosition)
      .find(({ index }) => {
        const kind = kindOfName(line.slice(index, value.index), measurements);
        // The last word always counts as a value. An earlier word only does if it is valid for the
        // kind, or says that there was no reading.
        return (
          kind &&
          (valuePosition === words.length - 1 ||
            isNoValue(value[0]) ||
            FAILED_NUMBER.test(value[0]) ||
            readValue(kind, value[0]).ok)
        );
      });
    if (firstWordOfKind)
      return LABELLED_NUMBER.test(line.slice(0, firstWordOfKind.index))
        ? undefined
        : firstWordOfKind.index;
  }
  return undefined;
}

/** Fills in each reading's room and sensor, and validates it as the API would. */
function addSensor<Item>(
  schema: v.GenericSchema<unknown, Item>,
  items: readonly Values[],
  given: GivenFields,
): Result<readonly Item[]> {
  const readings: Item[] = [];
  for (const { room = given.room, sensor = given.sensor, ...fields } of items) {
    const id = sensor ?? (typeof room === "string" ? sensorOfRoom(room) : undefined);
    if (id === undefined) return err('The "room" field is missing.');

    const reading = { ...fields, ...(room !== undefined && { room }), sensor: id };
    const parsed = v.safeParse(schema, reading, { abortEarly: true });
    if (!parsed.success) return err(explainIssue(parsed.issues[0]));
    readings.push(parsed.output);
  }
  return ok(readings);
}
