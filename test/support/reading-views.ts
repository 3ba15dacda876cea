import type { Replica } from "#mesh/protocol/replica/replica";
import { sampleRows, samplesIn } from "#office/devices/stored-readings";
import { namedNodes } from "#office/nodes/node-views";
import {
  newestFirst,
  type ReadingsContext,
  roomView,
  sampleView,
  withRoomCount,
} from "#office/rooms/build-views";
import type { RoomRules } from "#office/rooms/combining-rules";
import type { CurrentRooms, OfficeNow } from "#office/rooms/current-rooms";
import { doorFolds } from "#office/rooms/doors";
import type { ReadingView, RoomView } from "#office/rooms/views";

/** The newest value of every sensor, newest first. Unlike `CurrentRooms`, it remembers nothing. */
export function readingViews(replica: Replica, context: ReadingsContext): readonly ReadingView[] {
  const { self, nowMs, arrivals } = context;
  const folds = doorFolds(replica, nowMs);
  const nodes = namedNodes(replica, self, nowMs, arrivals);
  const all = nodes
    .flatMap((node) => sampleRows(node.node).map((held) => ({ node, held, nodes })))
    .flatMap((source) =>
      samplesIn(source.held.entry).map((stored) => sampleView(replica, source, stored, context)),
    )
    .flatMap(({ readings }) => readings)
    .map((view) => withRoomCount(view, replica, folds));
  return newestFirst(all);
}

/** The rooms of these readings, sorted by key, without targets and occupancy. */
export function roomViews(readings: readonly ReadingView[], context: { rules: RoomRules }) {
  const keys = [...new Set(readings.map(({ room }) => room))].sort();
  const readingsIn = (key: string) => readings.filter(({ room }) => room === key);
  return keys.map((key) => roomView(key, readingsIn(key), context));
}

/** All rooms that the office knows. */
export function allRooms(current: CurrentRooms, now: OfficeNow): readonly RoomView[] {
  const keys = current.known(now).map(({ room }) => room);
  return current.views(keys, now);
}
