import type { NodeId } from "#base/id";
import type { Kind, Unit } from "#base/readings/kind";
import type { Millis } from "#base/time/time";
import type { ComfortSettings, Discomfort } from "#config/shared/comfort-range";
import type { Preset } from "#config/shared/thermostat-modes";

/** The newest value of one sensor and kind. */
export interface ReadingView {
  readonly node: NodeId;
  /** For people, the node's name and the device's: `meeting-room-pi/Climate`. */
  readonly sensor: string;
  /** The id of its device, or `ID.PART`. */
  readonly sensorKey: string;
  /** For a wireless sensor, which several Pis may report: `SENSOR/KIND`. */
  readonly channel?: string;
  readonly room: string;
  readonly kind: Kind;
  readonly value: number | boolean;
  readonly unit: Unit;
  /** When it was measured, by its writer's clock. Only to show to people, never for decisions. */
  readonly atWallMs: Millis;
  /** The time since its measurement, by this node's own monotonic clock. */
  readonly ageMs: Millis;
  /** For this part of its age, a Pi has confirmed that it holds, because its device was alive. */
  readonly heldMs?: Millis;
  /** No actuator follows it, and it counts for its room only if that has no other value. */
  readonly stale: boolean;
  /**
   * When a stale value became stale, on this node's monotonic clock. If the only reason so far is
   * that its Pi is offline, this is the time at which the value will be too old as well.
   */
  readonly staleSinceMs?: Millis;
  /** It is stale, but that is no problem, because no newer value is overdue. */
  readonly isQuiet?: true;
  readonly simulated: boolean;
  /** The reading doesn't count for its room. See `devices/shared/counting.ts`. */
  readonly isRuledOut?: true;
  /** Orders the states that several Pis have for a leak sensor. See `sensors/leak-states.ts`. */
  readonly changedMs?: Millis | undefined;
  /** Only a contact has this. */
  readonly mountedOn?: "window" | "door";
  /** For a motion sensor that sees none: how long it has seen none. Undefined if unknown. */
  readonly stillMs?: Millis | undefined;
}

/** Whether a room is occupied, according to its door counters and motion sensors. */
export interface OccupancyView {
  /** People counted in the room, at least 0. Undefined without a counter. */
  readonly count: number | undefined;
  /** Probability from 0 to 1 that somebody is there. Missing if no sensor can tell. */
  readonly likelihood?: number;
  readonly state?: "taken" | "empty";
  /** A sensor sees motion now, so `movedMs` stays 0. */
  readonly isMoving?: true;
  /** Time since the last motion, and since somebody went through a door, if known. */
  readonly movedMs?: Millis | undefined;
  readonly passedMs?: Millis | undefined;
  /** The nodes whose sensors this is based on. */
  readonly sources: readonly NodeId[];
}

/**
 * A target. If people set it at the same time on both sides of a network partition, `concurrent`
 * has the other values. `targetSchema` describes the fields.
 */
export interface TargetView<Value = number | boolean> {
  readonly room: string;
  readonly kind: Kind;
  readonly value: Value;
  readonly unit: Unit;
  readonly by: string;
  readonly who: string;
  readonly phone_of?: string;
  readonly anonymous?: true;
  readonly visitor: boolean;
  readonly comfort: boolean;
  readonly undo: number | boolean | null;
  readonly at: string;
  readonly concurrent: readonly { value: number | boolean | null; by: string; at: string }[];
  /** A cleared temperature can have a preset in its place. */
  readonly preset?: Preset | undefined;
}

/** A target, or the change that cleared one. */
export type AnyTargetView = TargetView | TargetView<null>;

/** The name and the place of a room, if somebody gave them. */
export interface RoomDetails {
  readonly name?: string | undefined;
  readonly floor?: string | undefined;
  readonly building?: string | undefined;
  /** False for a room that people share, such as a kitchen. Default: true. */
  readonly bookable?: boolean | undefined;
  /** The limits that override those of the office, named as they are stored and exported. */
  readonly comfort_range?: Partial<ComfortSettings> | undefined;
}

/** A room without its values. Listing these is cheap. */
export interface KnownRoom extends RoomDetails {
  /** Its key. */
  readonly room: string;
  /** Only if another room has the same name: "Kitchen (Boston)". Show rooms with `labelOf`. */
  readonly label?: string | undefined;
}

/** The present time in a room's calendar. "unknown": it may have a booking that no Pi knows. */
export type CalendarNow = (typeof CALENDAR_STATES)[number];
export const CALENDAR_STATES = ["not-booked", "booked", "nobody-came", "unknown"] as const;

/** With these limits, a room takes at most 5 kB, and one Pi can share the bookings of 300. */
export const BOOKINGS_MAX = 64;
export const TITLE_BYTES_MAX = 60;

/** The value of one kind in a room (`room-rule.ts`). */
export interface RoomReadingView extends ReadingView {
  /** The sensors that it is computed from. `sensor` is the first of them. */
  readonly sensors?: readonly string[];
  /** The lowest and the highest reading, if they differ too much for both to be right. */
  readonly disagreement?: readonly [ReadingView, ReadingView];
}

/** A room as the feature `rooms` knows it, without the facts of later features. */
export interface RoomView extends KnownRoom {
  /** One for each kind. */
  readonly readings: readonly RoomReadingView[];
  readonly targets: readonly TargetView[];
  readonly cleared?: readonly TargetView<null>[];
  /** True while any motion sensor in the room sees motion. Undefined without one. */
  readonly motion: boolean | undefined;
  /** Whether any window is open, or was when its sensor fell silent less than an hour ago. */
  readonly isWindowOpen?: true;
  /** People counted in the room. Undefined without a counter. */
  readonly count: number | undefined;
  readonly occupancy?: OccupancyView;
}

/** The facts that later features know about a room. */
export interface LaterRoomFacts {
  /** Undefined if the room has no calendar. */
  readonly calendar: CalendarNow | undefined;
  /** The kinds of target that a thermostat or a rule follows here. */
  readonly followedTargets: readonly Kind[];
  /** The ways in which the room is outside its comfort range now. */
  readonly outOfRange: readonly Discomfort[];
}

/** A room with the facts of all features. The feature `overview` builds it. */
export interface FullRoomView extends RoomView, LaterRoomFacts {}
