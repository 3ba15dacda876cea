// Rooms: the values of each room, computed on every Pi from the readings of all.
//
// Administrators add, name and delete rooms, and set the sensor that a room shows and the floor
// plans. Targets are also set with links, and by visitors within bounds. Each Pi writes the rooms
// of its configuration, and what its door counters have counted.
//
// When a Pi dies, the values of its sensors are marked as old, and other sensors of the room take
// over. Everything that people set through it stays.

import type { Kind } from "#base/readings/kind";
import { isSlowKind } from "#base/readings/kind";
import type { Metric, MetricScope, Service } from "#base/service";
import type { Feature, FeatureContext } from "#feature/feature";
import { liveList } from "#feature/live-list";
import { devicesFeature } from "../devices/feature.ts";
import { ReadingPublisher } from "../devices/reading-publisher.ts";
import type { StoredReading } from "../devices/stored-readings.ts";
import type { Nodes } from "../nodes/feature.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { settingsFeature } from "../settings/feature.ts";
import { roomRules } from "./chosen-sensors.ts";
import type { OfficeNow } from "./current-rooms.ts";
import { CurrentRooms, roomsWithReading, singleRooms } from "./current-rooms.ts";
import { DoorCounter } from "./door-counter.ts";
import { readingMetrics, roomMetric, targetMetric } from "./metrics.ts";
import { checkRoomChanges, roomOperations } from "./operations.ts";
import { RoomDirectory, roomDetails } from "./room-details.ts";
import { roomLifeOperations } from "./room-operations.ts";
import type { RoomRule } from "./room-rule.ts";
import * as schemas from "./schemas.ts";
import {
  chosenSensorTable,
  configuredRoomsTable,
  placeTable,
  ROOM_TABLES,
  roomTable,
} from "./tables.ts";
import { Targets } from "./targets.ts";
import type { CalendarNow, ReadingView, RoomView } from "./views.ts";

export const roomsFeature: Feature<Rooms> = {
  tag: "Rooms and readings",
  tables: ROOM_TABLES,
  schemas,
  operations: [...roomOperations, ...roomLifeOperations],
  live: [
    // Rooms are compared as views, because an unchanged one stays the same object.
    liveList({
      name: "rooms",
      schema: schemas.roomSchema,
      read: (rooms: Rooms) => rooms.list(),
      keyOf: ({ room }) => room,
      documentOf: schemas.roomDocument,
      restless: ["ageMs", "movedMs", "passedMs", "likelihood"],
      canWait: hasOnlySlowNews,
    }),
  ],
  checkChanges: checkRoomChanges,
  create: (context) => context.run(new Rooms(context)),
};

/** These decide what rooms are called and which of their sensors count. */
const ORDER_TABLES = [chosenSensorTable, roomTable, configuredRoomsTable];

export class Rooms implements Service {
  readonly targets: Targets;
  readonly directory: RoomDirectory;
  readonly current: CurrentRooms;
  /** The registers whose key is a room, and whose rows go with it. `calendars` adds its own. */
  readonly keyedByRoom = [placeTable.name];
  /** The feature `control` replaces this to add advice to the rooms. */
  withAdvice = (rooms: readonly RoomView[]) => rooms;
  /** The feature `calendars` replaces this. */
  calendarOf = (_: RoomView): CalendarNow | undefined => undefined;
  /** The feature `control` replaces this with the kinds of target that something follows. */
  followedIn = (_: RoomView): readonly Kind[] => [];
  /** The last result for each room, so that one without changes stays the same object. */
  private readonly completed = new WeakMap<RoomView, RoomView>();
  private readonly nodes: Nodes;
  /** Cached until an entry changes it. */
  private order: Pick<OfficeNow, "arrivals" | "rules" | "details"> | undefined;

  constructor(readonly context: FeatureContext) {
    const { mesh, replica, use, run } = context;
    this.nodes = use(nodesFeature);
    this.current = new CurrentRooms(replica);
    mesh.onEntries((entries) => {
      for (const { key } of entries) {
        if (ORDER_TABLES.some((table) => table.isChangedBy(key))) this.order = undefined;
      }
    });
    const { naming } = this.nodes;
    this.targets = new Targets(context);
    this.directory = run(new RoomDirectory(context));
    const doors = new DoorCounter(context, {
      naming,
      run: context.boot,
      readings: () => this.readings(),
      get resetMinute() {
        return use(settingsFeature).now.occupancy.resetMinute;
      },
    });
    run(doors);
    run(new ReadingPublisher(context, use(devicesFeature), doors));
  }

  /** All known rooms, sorted by their keys. */
  list(): readonly RoomView[] {
    return this.withAdvice(this.withoutAdvice()).map((room) => this.complete(room));
  }

  withoutAdvice(): readonly RoomView[] {
    return this.current.views(this.now());
  }

  /** Only these rooms, without advice. That is much less work than all rooms (`singleRooms`). */
  only(keys: Iterable<string>): readonly RoomView[] {
    return singleRooms(this.context.replica, keys, this.now());
  }

  /** The keys of the rooms in which any Pi has a matching reading. It computes no room. */
  withReading(matches: (reading: StoredReading) => boolean): ReadonlySet<string> {
    return roomsWithReading(this.context.replica, matches);
  }

  /** The newest value of every sensor in the mesh, newest first. */
  readings(): readonly ReadingView[] {
    return this.current.readings(this.now());
  }

  /** The rule for combining the sensors of a room. */
  ruleOf(room: string, kind: Kind): RoomRule {
    return this.orderNow().rules(room, kind);
  }

  metrics(scope: MetricScope): readonly Metric[] {
    const isShown = ({ node }: ReadingView) => scope === "mesh" || node === this.context.self;
    const rooms = this.list();
    const inRooms = rooms.flatMap((room) => room.readings);
    return [
      ...readingMetrics(this.readings().filter(isShown)),
      roomMetric(inRooms.filter(isShown)),
      targetMetric(rooms.flatMap((room) => room.targets)),
    ];
  }

  /** Adds the facts that later features know about a room. */
  private complete(room: RoomView): RoomView {
    const calendar = this.calendarOf(room);
    const followedTargets = this.followedIn(room);
    const known = this.completed.get(room);
    const isSame = known?.followedTargets?.join() === followedTargets.join();
    if (isSame && known.calendar === calendar) return known;

    const view = { calendar, followedTargets, ...room };
    this.completed.set(room, view);
    return view;
  }

  private now(): OfficeNow {
    const { self, clock, use } = this.context;
    return {
      self,
      nowMs: clock.monotonicMs(),
      wallMs: clock.wallMs(),
      halfLifeMs: use(settingsFeature).now.occupancy.halfLifeMs,
      targets: this.targets.all(),
      ...this.orderNow(),
    };
  }

  private orderNow() {
    const { replica } = this.context;
    const arrivals = this.nodes.arrivals();
    if (this.order?.arrivals !== arrivals) {
      const rules = roomRules(replica, arrivals);
      this.order = { arrivals, rules, details: roomDetails(replica, arrivals) };
    }
    return this.order;
  }
}

/** Whether a room differs only in new values of slow kinds, such as CO2. */
function hasOnlySlowNews(
  before: RoomView,
  after: RoomView,
  isSame: (left: unknown, right: unknown) => boolean,
): boolean {
  const keys = Object.keys(after) as readonly (keyof RoomView)[];
  return (
    keys.length === Object.keys(before).length &&
    keys.every((key) => key === "readings" || isSame(before[key], after[key])) &&
    before.readings.length === after.readings.length &&
    after.readings.every(({ kind, stale, value }) => {
      const old = before.readings.find((one) => one.kind === kind);
      return old?.stale === stale && (isSlowKind(kind) || old.value === value);
    })
  );
}
