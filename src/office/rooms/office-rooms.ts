import type { Kind } from "#base/readings/kind";
import type { Metric, MetricScope, Service } from "#base/service";
import type { FeatureContext } from "#feature/feature";
import { devicesFeature } from "../devices/feature.ts";
import type { StoredReading } from "../devices/stored-readings.ts";
import { nodesFeature } from "../nodes/feature.ts";
import type { Nodes } from "../nodes/office-nodes.ts";
import { sensorsFeature } from "../sensors/feature.ts";
import { ReadingPublisher } from "../sensors/reading-publisher.ts";
import { settingsFeature } from "../settings/feature.ts";
import { roomRules } from "./chosen-sensors.ts";
import type { OfficeNow } from "./current-rooms.ts";
import { CurrentRooms, roomsWithReading, singleRooms } from "./current-rooms.ts";
import { DoorCounter } from "./door-counter.ts";
import { readingMetrics, roomMetric, targetMetric } from "./metrics.ts";
import { RoomDirectory, roomDetails } from "./room-details.ts";
import type { RoomRule } from "./room-rule.ts";
import { chosenSensorTable, configuredRoomsTable, roomTable } from "./tables.ts";
import { Targets } from "./targets/targets.ts";
import type { ReadingView, RoomView } from "./views.ts";

/** These decide what rooms are called and which of their sensors count. */
const ORDER_TABLES = [chosenSensorTable, roomTable, configuredRoomsTable];

/** The running feature `rooms`: the rooms of the office, with their readings and targets. */
export class Rooms implements Service {
  readonly targets: Targets;
  readonly directory: RoomDirectory;
  readonly current: CurrentRooms;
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
    this.targets = new Targets(context, this.nodes.time);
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
    run(new ReadingPublisher(context, use(devicesFeature), use(sensorsFeature).sensors, doors));
  }

  /** All known rooms, sorted by their keys. The feature `overview` has them with all facts. */
  list(): readonly RoomView[] {
    return this.current.views(this.now());
  }

  /** Only these rooms. That is much less work than all rooms (`singleRooms`). */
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
