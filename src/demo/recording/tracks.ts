import { groupBy } from "#base/group-by";
import { isBooleanKind, type Kind } from "#base/readings/kind";
import { DEVICE_NAME_LENGTH_MAX } from "#base/readings/reading";
import { freshMs } from "#base/readings/validity";
import { idStem } from "#base/text/readable-id";
import { roomKey } from "#base/text/room-name";
import { MINUTE_MS, type Millis } from "#base/time/time";
import { RESERVED_DEVICE_IDS } from "#office/devices/changes";
import { HOLD_MS_MAX } from "#office/history/readings";
import { combinedValue } from "#office/rooms/room-rule";
import type { RecordedRow } from "./rows.ts";

/** This share of a sensor's pauses is at most its usual one. The others may be gaps. */
const USUAL_SHARE = 0.75;
const REPEAT_MS = 5 * MINUTE_MS;

export type TrackPoint = Pick<RecordedRow, "atMs" | "value">;

interface RecordedSensor {
  readonly id: string;
  readonly name: string;
  /** The key of its room, and the room's name in the file. */
  readonly room: string;
  readonly roomName: string;
}

/** The readings of one kind from one sensor. */
export interface Track {
  readonly sensor: RecordedSensor;
  readonly kind: Kind;
  /** The usual time between two readings. */
  readonly holdMs: Millis;
  /** The oldest first, and each time once. */
  readonly points: readonly TrackPoint[];
}

/** Sorts rows, in any order, by sensor and kind. Without names, each kind is one sensor. */
export function tracksOf(rows: readonly RecordedRow[]): readonly Track[] {
  const tracks: Track[] = [];
  const ids: string[] = [];
  for (const [room, inRoom] of groupBy(rows, (row) => roomKey(row.room))) {
    const roomName = inRoom[0]?.room ?? room;
    for (const [label, own] of groupBy(inRoom, (row) => row.sensor || `${roomName} ${row.kind}`)) {
      const name = label
        .replace(/[\p{C}\s]+/gu, " ")
        .slice(-DEVICE_NAME_LENGTH_MAX)
        .trim();
      const sensor = { id: numberedId(name, ids), name, room, roomName };
      ids.push(sensor.id);

      for (const [kind, ofKind] of groupBy(own, (row) => row.kind)) {
        const sorted = inOrder(kind, ofKind);
        const points = isLogOfChanges(kind, sorted) ? [...repeated(sorted)] : sorted;
        tracks.push({ sensor, kind, points, holdMs: usualPauseMs(points) });
      }
    }
  }
  return tracks;
}

/** Returns `desk`, or `desk-2` if that is taken, so that a recording always gets the same IDs. */
export function numberedId(name: string, takenIds: readonly string[]): string {
  const taken = new Set([...RESERVED_DEVICE_IDS, ...takenIds]);
  const stem = idStem(name);
  let id = stem;
  for (let count = 2; taken.has(id); count++) id = `${stem}-${count}`;
  return id;
}

/** Sorts points by time. Those of the same time are combined like the sensors of a room. */
export function inOrder(kind: Kind, points: readonly TrackPoint[]): readonly TrackPoint[] {
  const combined = [...groupBy(points, ({ atMs }) => atMs)].map(([atMs, same]) => {
    const groups = same.map((point) => [point]);
    return { atMs, value: combinedValue(kind, groups, ({ value }) => value) };
  });
  return combined.sort((one, other) => one.atMs - other.atMs);
}

/** The value at a time. Undefined in a gap, by the same rule as in the charts. */
export function valueAt({ points, holdMs }: Track, atMs: Millis): number | undefined {
  const last = points.findLast((point) => point.atMs <= atMs);
  return last !== undefined && atMs < last.atMs + freshMs(holdMs) ? last.value : undefined;
}

/** Many systems log a state only when it changes. Their silence is not a gap. */
function isLogOfChanges(kind: Kind, points: readonly TrackPoint[]): boolean {
  const isState = isBooleanKind(kind) || kind === "count";
  return isState && points.every(({ value }, at) => value !== points[at - 1]?.value);
}

function* repeated(changes: readonly TrackPoint[]): Generator<TrackPoint> {
  for (const [at, change] of changes.entries()) {
    yield change;
    const endMs = Math.min(changes[at + 1]?.atMs ?? 0, change.atMs + HOLD_MS_MAX);
    for (let atMs = change.atMs + REPEAT_MS; atMs < endMs; atMs += REPEAT_MS) {
      yield { atMs, value: change.value };
    }
  }
}

function usualPauseMs(points: readonly TrackPoint[]): Millis {
  const pauses = points.slice(1).map(({ atMs }, at) => atMs - (points[at]?.atMs ?? 0));
  pauses.sort((one, other) => one - other);
  const usualMs = pauses[Math.floor((pauses.length - 1) * USUAL_SHARE)] ?? 0;
  return Math.min(Math.max(usualMs, MINUTE_MS), HOLD_MS_MAX);
}
