import { fault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ONLY } from "#mesh/tables/keys";
import { nodesFeature } from "../nodes/feature.ts";
import type { Arrivals } from "../nodes/nodes.ts";
import { CONFIGURED_ROOMS_MAX, configuredRoomsTable, roomTable } from "./tables.ts";
import type { RoomDetails } from "./views.ts";

/**
 * The details of all rooms. Those that people set count. Otherwise the Pis' configuration does,
 * that of the first Pi in the room before others.
 */
export function roomDetails(
  replica: Replica,
  arrivals: Arrivals,
): ReadonlyMap<string, RoomDetails> {
  const found = new Map<string, RoomDetails & { readonly rank?: number }>();
  for (const { origin, value } of configuredRoomsTable.rows(replica)) {
    for (const { room, pushed: _, ...one } of value.rooms) {
      const place = (arrivals.get(room) ?? []).indexOf(origin);
      const rank = place < 0 ? Number.POSITIVE_INFINITY : place;
      const known = found.get(room);
      if (known?.rank === undefined || rank < known.rank) found.set(room, { ...one, rank });
    }
  }
  for (const { key, value } of roomTable.rows(replica)) {
    const { deleted: _, ...details } = value;
    found.set(key, details);
  }
  return new Map([...found].map(([room, { rank: _, ...one }]) => [room, one]));
}

type ConfiguredRoom = Parameters<typeof configuredRoomsTable.encode>[0]["rooms"][number];

/** How often to check whether this node is in another room now. */
const CHECK_MS = 2 * SECOND_MS;

/** Publishes the details in this node's configuration, and the names in pushed readings. */
export class RoomDirectory implements Service {
  private written: string | undefined;

  constructor(private readonly context: FeatureContext) {}

  start(): void {
    this.writeConfigured();
    this.context.mesh.every(CHECK_MS, () => this.writeConfigured());
  }

  /** Keeps the name of a new room that a pushed reading mentions. */
  name(room: string, name: string): void {
    this.writeConfigured([{ room, name, pushed: 1 }]);
  }

  private writeConfigured(more: readonly ConfiguredRoom[] = []): void {
    const { replica, self } = this.context;
    const stored = configuredRoomsTable.get(replica, self, ONLY)?.rooms ?? [];
    const { naming } = this.context.use(nodesFeature);
    const { roomNames: names, node } = this.context.config;
    const { floor, building } = node;
    const isPlaced = floor !== undefined || building !== undefined;
    const all = new Set([...(isPlaced ? [naming.room] : []), ...names.keys()]);
    const rooms = [
      ...[...all].map((room) => ({ room, name: names.get(room), floor, building })),
      ...[...more, ...stored].filter(({ room, pushed }) => pushed && !all.has(room)),
    ];
    const [lost] = rooms.splice(CONFIGURED_ROOMS_MAX);
    if (lost) this.context.counters.reached(fault("too-many-rooms", { room: lost.room }));
    const text = JSON.stringify(rooms);
    if (text === this.written) return;
    if (rooms.length === 0) configuredRoomsTable.delete(this.context, ONLY);
    else configuredRoomsTable.set(this.context, ONLY, { rooms });
    this.written = text;
  }
}
