import type { ActuatorKind } from "#base/readings/actuator";
import type { Millis } from "#base/time/time";
import type { SimulatedKind } from "#firmware-bridge/sensors/simulated-office";
import type { WeekPlan } from "../habits.ts";

/** A heater, air conditioner or fan. */
export interface ActuatorPlan {
  /** The id of its device. */
  readonly id: string;
  readonly kind: ActuatorKind;
  /** The name of a simulated switch. Without it, a real driver talks to a fake. */
  readonly switchName?: string;
  /** The comfort temperature of the room's thermostat, in °C. */
  readonly comfort?: number;
  /** The comfort temperature before the demo started, if that was different. */
  readonly formerComfort?: number;
}

export interface RoomPlan {
  readonly key: string;
  readonly name: string;
  /** How many °C warmer than an ordinary room it is while nothing heats or cools it. */
  readonly warmth: number;
  readonly co2PerPersonPpm: number;
  readonly kinds: readonly (SimulatedKind | "count" | "energy")[];
  /** Its floor, and its middle on that floor's picture as parts of width and height. */
  readonly place?: { readonly floor: string; readonly x: number; readonly y: number };
  readonly isBookable?: boolean;
  readonly hasCalendar?: boolean;
  /** Its door stays closed when the others are opened for the start of the demo. */
  readonly isNeverAired?: boolean;
  /** Its door has a contact, provided that the room has a Pi to wire it to. */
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
  /** The name that it announces by mDNS, without ".local". */
  readonly name: string;
  readonly maker: string;
  /** The index of the person who takes it home. */
  readonly owner?: number;
}

/** Describes a simulated office. Its sensors, network, calendars and past all follow from this. */
export interface OfficePlan extends WeekPlan {
  /** The Pis are in the first rooms. */
  readonly rooms: readonly RoomPlan[];
  /** The picture of each floor, as SVG. */
  readonly pictures: Readonly<Record<string, string>>;
  /** The hosts besides the phones, and besides the few that every demo has. */
  readonly hosts: readonly HostPlan[];
  /** The time between two readings of a sensor. */
  readonly readingMs: Millis;
  /** The temperature to which empty rooms are heated outside working hours, in °C. */
  readonly ecoDegC: number;
  /** The start of the stored past, for a demo that starts at `start`. */
  pastFrom(start: Date): Date;
}

export const CLIMATE_KINDS = ["temperature", "humidity", "co2", "motion"] as const;
export const ORDINARY_AIR = { warmth: 0, co2PerPersonPpm: 120, kinds: CLIMATE_KINDS };
