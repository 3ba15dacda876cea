// Returns the history of all rooms in one response, as JSON or CSV. Each room is encoded as soon as
// its points are ready, because encoding megabytes at once would block the event loop and delay the
// control of actuators.

import { stringify } from "csv-stringify/sync";
import { groupBy } from "#base/group-by";
import { refusal } from "#base/problems/refusals";
import { isBooleanKind, type Kind } from "#base/readings/kind";
import { textCell } from "#base/text/csv-cell";
import { roomKey } from "#base/text/room-name";
import { type Encoded, encodedJson, Refused } from "#feature/operation";
import { type ComfortLimits, comfortRange } from "../thermostats/comfort.ts";
import type { ChartPoint, HistoryQuery } from "./charts.ts";
import { type CsvFormat, csvTime, csvUnit, csvValue } from "./csv-format.ts";
import { axisDocument, csvFile, pointDocument } from "./documents.ts";
import type { History } from "./history.ts";

/** The name of each room, by its key. */
type RoomNames = ReadonlyMap<string, string>;

/** Returns an `OfficeHistoryDocument` that is already encoded as JSON. */
export async function allRoomsJson(
  history: History,
  query: HistoryQuery,
  names: RoomNames,
  limitsIn: (room: string) => ComfortLimits,
): Promise<Encoded> {
  const rooms: string[] = [];
  // `drawRooms` calls back with the chart points of each room that has any. It returns false if
  // other Pis haven't sent their readings in time.
  const complete = await history.drawRooms(query, [...names.keys()], (room, points) => {
    const comfort = comfortRange(limitsIn(room), query.kind);
    const name = names.get(room);
    rooms.push(JSON.stringify({ room, name, comfort, points: points.map(pointDocument) }));
  });

  // Strip the outer braces, so that these fields can be joined with the encoded rooms.
  const fields = JSON.stringify({ ...axisDocument(query), complete }).slice(1, -1);
  return encodedJson(`{${fields},"rooms":[${rooms.join()}]}`);
}

/**
 * Returns a CSV file that the demo can replay. Throws `Refused` with 503 while readings are still
 * being fetched, because the file has no way to say that it is incomplete.
 */
export async function allRoomsCsv(
  history: History,
  query: HistoryQuery,
  names: RoomNames,
  format: CsvFormat,
): Promise<Encoded> {
  const { kind } = query;
  const unit = csvUnit(kind, format);
  // Cache the formatted times. All rooms have the same steps, and formatting a local time is slow.
  const times = new Map<number, string>();
  const timeOf = ({ atMs }: ChartPoint) => {
    const time = times.get(atMs) ?? csvTime(atMs, format);
    times.set(atMs, time);
    return time;
  };

  const namesByKey = groupBy(names.values(), roomKey);
  const parts = ["time,room,kind,value,unit\r\n"];
  const isComplete = await history.drawRooms(query, [...names.keys()], (room, points) => {
    const name = names.get(room) ?? room;
    // Use the room's key if its name isn't unique, because the demo would merge such rooms.
    const label = namesByKey.get(roomKey(name))?.length === 1 ? name : room;
    const cell = stringify([[label]], { eof: false, cast: { string: textCell } });
    const rows = points.map(
      (point) =>
        `${timeOf(point)},${cell},${kind},${recordedValue(kind, point, format)},${unit}\r\n`,
    );
    parts.push(rows.join(""));
  });

  if (!isComplete) throw new Refused(503, refusal("history-fetching"));
  return csvFile(`rooms-${kind}`, parts.join(""));
}

/**
 * Returns the value to export for a step. States and counts of people can't be averaged, so a step
 * shows its highest count, and shows motion or an open contact if there was any.
 */
function recordedValue(kind: Kind, { mean, min, max }: ChartPoint, format: CsvFormat): number {
  // A contact reports 0 while it is open.
  if (kind === "contact") return min;
  return isBooleanKind(kind) || kind === "count" ? max : +csvValue(kind, mean, format).toFixed(2);
}
