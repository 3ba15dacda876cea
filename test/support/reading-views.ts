import type { Replica } from "../../src/mesh/protocol/replica/replica.ts";
import { namedNodes } from "../../src/office/nodes/nodes.ts";
import { doorFolds } from "../../src/office/rooms/doors.ts";
import {
  counted,
  newestFirst,
  type ReadingsContext,
  samplesOfNode,
} from "../../src/office/rooms/rooms.ts";
import type { ReadingView } from "../../src/office/rooms/views.ts";

/** The newest value of every sensor, newest first. Unlike `CurrentRooms`, it remembers nothing. */
export function readingViews(replica: Replica, context: ReadingsContext): readonly ReadingView[] {
  const { self, nowMs, arrivals } = context;
  const folds = doorFolds(replica, nowMs);
  const all = namedNodes(replica, self, nowMs, arrivals)
    .flatMap((node) => [...samplesOfNode(replica, node, context).values()])
    .flatMap(({ readings }) => readings)
    .map((view) => counted(view, replica, folds));
  return newestFirst(all);
}
