import { Counters } from "../../../src/base/counters.ts";
import type { NodeId } from "../../../src/base/id.ts";
import { silentLog } from "../../../src/base/log.ts";
import { SeededRandom } from "../../../src/base/random.ts";
import type { Clock } from "../../../src/base/time/time.ts";
import type { Timers } from "../../../src/base/time/timers.ts";
import { tables } from "../../../src/daemon/features.ts";
import type { MeshDriver } from "../../../src/mesh/driver.ts";
import type { NodeContext } from "../../../src/mesh/node-context.ts";
import type { Replica } from "../../../src/mesh/protocol/replica/replica.ts";

/** A node's context with just the methods of the mesh that a test gives. */
export function contextWith(parts: {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly timers?: Timers;
  readonly mesh: Partial<Pick<MeshDriver, keyof MeshDriver>>;
}): NodeContext {
  const { self, replica, clock, timers } = parts;
  const { mesh } = parts;
  if (mesh.tables === undefined) Object.assign(mesh, { tables });
  mesh.mergeFormerIncarnation ??= () => {};
  const counters = new Counters(silentLog, clock);
  const random = new SeededRandom(1);
  const context = { self, replica, clock, timers, mesh, counters, random, log: silentLog };
  return context as unknown as NodeContext;
}
