import { isSlowKind } from "#base/readings/kind";
import type { FeatureContext } from "#feature/feature";
import { calendarsFeature } from "../calendars/feature.ts";
import { controlFeature } from "../control/feature.ts";
import { roomsFeature } from "../rooms/feature.ts";
import type { RoomView } from "../rooms/views.ts";
import { settingsFeature } from "../settings/feature.ts";
import { followedTargets } from "../thermostats/followed-targets.ts";

/** The facts that later features know about a room. It runs for each room in each answer. */
function factsOf(room: RoomView, { use, replica }: FeatureContext) {
  return {
    calendar: use(calendarsFeature).stateOf(room),
    followedTargets: followedTargets(replica, use(settingsFeature).now.advice, room),
  } satisfies Partial<RoomView>;
}

/** The rooms as people see them, with the facts of all features. */
export class RoomOverview {
  /** The last result for each room, so that one without changes stays the same object. */
  private readonly completed = new WeakMap<RoomView, RoomView>();

  constructor(private readonly context: FeatureContext) {}

  /** All known rooms, sorted by their keys. */
  list(): readonly RoomView[] {
    const { use } = this.context;
    const advised = use(controlFeature).advice.addTo(use(roomsFeature).list());
    return advised.map((room) => this.complete(room));
  }

  private complete(room: RoomView): RoomView {
    const facts = factsOf(room, this.context);
    const names = Object.keys(facts) as (keyof typeof facts)[];
    const known = this.completed.get(room);
    if (known && names.every((name) => isSameFact(known[name], facts[name]))) return known;

    // Two spreads would give each room a hidden class of its own on Node 20, which is slow.
    const view = Object.assign(facts, room);
    this.completed.set(room, view);
    return view;
  }
}

/** Lists are compared item by item, and objects by identity. */
function isSameFact(left: unknown, right: unknown): boolean {
  if (!Array.isArray(left) || !Array.isArray(right)) return left === right;
  return left.length === right.length && left.every((item, at) => item === right[at]);
}

/** Whether a room differs only in new values of slow kinds, such as CO2. */
export function hasOnlySlowNews(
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
