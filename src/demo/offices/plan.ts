// The types that describe a simulated office. small.ts and large.ts each define such an office.

import type { ActuatorKind } from "#base/readings/actuator";
import type { Millis } from "#base/time/time";
import type { SimulatedKind } from "#firmware-bridge/sensors/simulated-office";
import type { WeekPlan } from "../habits.ts";

/** A heater, air conditioner or fan. */
export interface ActuatorPlan {
  /** The id of its device. */
  readonly id: string;
  readonly kind: ActuatorKind;
  /**
   * If set, the device uses the platform `simulated_switch`, and has this name. Otherwise, it uses
   * a real driver, which talks to a fake device.
   */
  readonly switchName?: string;
  /** The comfort temperature of the room's thermostat, in °C. */
  readonly comfort?: number;
  /** The comfort temperature before the demo started, if that was different. */
  readonly formerComfort?: number;
}

export interface RoomPlan {
  readonly key: string;
  readonly name: string;
  /** How many °C warmer this room is than an ordinary room, without heating or cooling. */
  readonly warmth: number;
  readonly co2PerPersonPpm: number;
  /** The kinds of readings that the room's sensors report. "count" is the number of people. */
  readonly kinds: readonly (SimulatedKind | "count" | "energy" | typeof COFFEE_POT)[];
  /** The room's floor, and its centre as shares of the floor picture's width and height. */
  readonly place?: { readonly floor: string; readonly x: number; readonly y: number };
  readonly isBookable?: boolean;
  readonly seats?: number;
  readonly hasCalendar?: boolean;
  /** Whether the room's door stays closed while the other rooms are aired as the demo starts. */
  readonly isNeverAired?: boolean;
  /** Whether the door has a contact sensor. This only applies if there's a Pi in the room. */
  readonly hasDoorContact?: boolean;
  readonly actuator?: ActuatorPlan;
  /** A Bluetooth contact on a closed window. `battery` is in percent. */
  readonly window?: {
    readonly id: string;
    readonly name: string;
    readonly mac: string;
    readonly battery: number;
  };
}

export interface HostPlan {
  /** The name that the host announces through mDNS, without ".local". */
  readonly name: string;
  readonly maker: string;
  /** The index of the person who carries this host, and takes it home. */
  readonly owner?: number;
}

/** A simulated office. Its sensors, network, calendars and history are all derived from this. */
export interface OfficePlan extends WeekPlan {
  /** The Pis are placed in the first rooms of this list. */
  readonly rooms: readonly RoomPlan[];
  /** The picture of each floor, as SVG. */
  readonly pictures: Readonly<Record<string, string>>;
  /** Additional hosts, besides people's phones and the few hosts that every demo has. */
  readonly hosts: readonly HostPlan[];
  /** The time between two readings of a sensor. */
  readonly readingMs: Millis;
  /** The temperature to which empty rooms are heated outside working hours, in °C. */
  readonly ecoDegC: number;
  /** Returns when the simulated history begins, for a demo that starts at `start`. */
  pastFrom(start: Date): Date;
}

/** The measurement that the demo's administrator has added. */
export const COFFEE_POT = "custom_Coffee_pot_g";
export const CLIMATE_KINDS = ["temperature", "humidity", "co2", "motion"] as const;
export const ORDINARY_AIR = { warmth: 0, co2PerPersonPpm: 120, kinds: CLIMATE_KINDS };
