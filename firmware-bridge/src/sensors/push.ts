// The `push` platform, for sensors whose readings another program sends through the API.

import type { Diagnosis } from "#base/problems/diagnosis";
import { isAlarmKind, type Kind } from "#base/readings/kind";
import {
  PASSING_COUNT_MAX,
  type Passage,
  type PassageDirection,
  passageCounts,
} from "#base/readings/passage";
import { NAME_LENGTH_MAX, type Reading } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import { type ChannelDevice, type ChannelName, keyOf } from "./channel.ts";
import { FilteredSensor, TOO_MANY } from "./filtered-sensor.ts";
import { calibrated } from "./filters/filters.ts";
import type { CommonConfig } from "./platform.ts";
import { type Sensor, toReading } from "./sensor.ts";
import { SCRIPT_STAGES } from "./stages/lists.ts";
import { whyImpossible } from "./stages/plausibility.ts";

/** One reading that a program has sent for a known sensor. */
export interface PushedValue {
  readonly kind: Kind;
  readonly value: number | boolean;
  /**
   * The key of a room. One device can report for several rooms. Its readings then get sensor keys
   * such as `script.lab`.
   */
  readonly room?: string;
  /** If this is set for a count, `value` is the number of people who passed in this direction. */
  readonly passage?: PassageDirection;
  readonly simulated?: boolean;
  /** The time since it was measured. */
  readonly ageMs?: Millis;
  /** The Unix time that the program gave a leak state. */
  readonly ownTimeMs?: Millis;
  /** Why the value couldn't be read, in which case it is NaN. */
  readonly unreadable?: Diagnosis;
}

export class PushSensor extends FilteredSensor {
  private passageListener: ((passage: Passage) => void) | undefined;
  override readonly config: CommonConfig;

  constructor(config: CommonConfig, deps: ChannelDevice["deps"]) {
    // There is no hardware, so `FilteredSensor` gets a driver that does nothing.
    const driver: Sensor = {
      name: config.name,
      platform: "push",
      start: () => {},
      health: () => ({ state: "ok" }),
      lastOutageMs: () => deps.lastCutOffMs?.() ?? -Infinity,
      stop: async () => {},
    };
    super(driver, SCRIPT_STAGES, config, deps);
    this.config = config;
  }

  override onPassage(listener: (passage: Passage) => void): void {
    this.passageListener = listener;
  }

  /** Returns the sensor key of the readings for a room, or for the device's own room by default. */
  keyIn(room: string | undefined): string {
    return room === undefined ? this.name : `${this.name}.${room}`;
  }

  /** Returns the monotonic times of a channel's last good reading, even if a filter held it back. */
  lastReceived(name: ChannelName): Record<"measuredMs" | "receivedMs", Millis> | undefined {
    const channel = this.channels.get(keyOf(name));
    if (channel?.accepted === undefined) return undefined;
    return { measuredMs: channel.accepted.measuredMs, receivedMs: channel.confirmedMs };
  }

  /** Uses a value, or returns why it was refused. */
  push(pushed: PushedValue): Diagnosis | undefined {
    // `emit` is only set once the sensor has been started.
    if (this.emit === undefined)
      return `The sensor "${this.name}" isn't running. Try again in a moment.`;

    const { kind, room, passage, ageMs, ownTimeMs, simulated = false } = pushed;
    const sensor = this.keyIn(room);
    if (sensor.length > NAME_LENGTH_MAX) {
      return `The room name "${room}" is too long for this device. Add a separate device for that room.`;
    }

    const value = Number(pushed.value);
    const reading = {
      ...toReading(this.config, { sensor, kind, value, ...(room && { room }) }),
      ...(ownTimeMs && { ownTimeMs }),
      simulated,
    };
    if (passage !== undefined && !isAlarmKind(kind)) return this.countPassage(reading, passage);

    // For an impossible value, a script needs advice about its unit rather than its wiring.
    const corrected = calibrated(this.config.filters[kind] ?? [], value);
    const unreadable = pushed.unreadable ?? whyImpossible(kind, corrected);
    return this.handle({ ...reading, ...(ageMs && { ageMs }), ...(unreadable && { unreadable }) });
  }

  /** A passage changes the room's present count, so its time and its order don't matter. */
  private countPassage(reading: Reading, direction: PassageDirection): Diagnosis | undefined {
    const { sensor, kind, value, room } = reading;
    const people = kind === "count" ? passageCounts(direction, value) : undefined;
    if (people === undefined)
      return `A passage must have a count of 1 to ${PASSING_COUNT_MAX} people.`;
    if (this.openChannel(reading) === undefined) return TOO_MANY;

    this.passageListener?.({ sensor, ...people, ...(room && { room }) });
    return this.handle({ ...reading, isPassage: true });
  }
}
