import type { Replica } from "#mesh/protocol/replica/replica";
import { namedNodes } from "#office/nodes/nodes";
import { doorFolds } from "#office/rooms/doors";
import { counted, newestFirst, type ReadingsContext, samplesOfNode } from "#office/rooms/rooms";
import type { ReadingView } from "#office/rooms/views";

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
