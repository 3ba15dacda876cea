import { isSlowKind } from "#base/readings/kind";
import type { FeatureContext } from "#feature/feature";
import { calendarsFeature } from "../calendars/feature.ts";
import { roomsFeature } from "../rooms/feature.ts";
import type { FullRoomView, KnownRoom, LaterRoomFacts, RoomView } from "../rooms/views.ts";
import { findDiscomforts } from "../thermostats/comfort.ts";
import { thermostatsFeature } from "../thermostats/feature.ts";
import { followedTargets } from "../thermostats/followed-targets.ts";

/** Returns a function that gives the facts of later features. It runs often: keep it cheap. */
function factsIn({ use, replica }: FeatureContext): (room: RoomView) => LaterRoomFacts {
  const calendars = use(calendarsFeature);
  const rules = use(roomsFeature).rules();
  const thermostats = use(thermostatsFeature);
  return (room) => ({
    calendar: calendars.stateOf(room),
    followedTargets: followedTargets(replica, rules, room),
    outOfRange: findDiscomforts(thermostats, room),
  });
}

/** The rooms as people see them, with the facts of all features. */
export class RoomOverview {
  /** The last result for each room, so that one without changes stays the same object. */
  private readonly completed = new WeakMap<RoomView, FullRoomView>();

  constructor(private readonly context: FeatureContext) {}

  /** See `Rooms.isDeleted`. */
  isDeleted(key: string): boolean {
    return this.context.use(roomsFeature).isDeleted(key);
  }

  /** See `Rooms.known`. */
  known(): readonly KnownRoom[] {
    return this.context.use(roomsFeature).known();
  }

  /** All known rooms, or only those with these keys, sorted by key. */
  list(keys?: Iterable<string>): readonly FullRoomView[] {
    const rooms = this.context.use(roomsFeature);
    const views = keys === undefined ? rooms.list() : rooms.only(keys);

    const factsOf = factsIn(this.context);
    return views.map((view) => this.complete(view, factsOf(view)));
  }

  /** One room. Undefined if the office doesn't know it. */
  get(room: string): FullRoomView | undefined {
    return this.list([room])[0];
  }

  private complete(room: RoomView, facts: LaterRoomFacts): FullRoomView {
    const known = this.completed.get(room);
    if (known && hasFacts(known, facts)) return known;

    // Two spreads would give each room a hidden class of its own on Node 20, which is slow.
    const view = Object.assign(facts, room);
    this.completed.set(room, view);
    return view;
  }
}

function hasFacts(room: FullRoomView, facts: LaterRoomFacts): boolean {
  let name: keyof LaterRoomFacts;
  for (name in facts) if (!isSameFact(room[name], facts[name])) return false;
  return true;
}

/** Lists are compared item by item, and objects by identity. */
function isSameFact(left: unknown, right: unknown): boolean {
  if (!Array.isArray(left) || !Array.isArray(right)) return left === right;
  return left.length === right.length && left.every((item, at) => item === right[at]);
}

/** Whether a room differs only in new values of slow kinds, such as CO2. */
export function hasOnlySlowNews(
  before: FullRoomView,
  after: FullRoomView,
  isSame: (left: unknown, right: unknown) => boolean,
): boolean {
  const keys = Object.keys(after) as readonly (keyof FullRoomView)[];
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
