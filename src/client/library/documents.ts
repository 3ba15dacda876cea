// The types of the office's data in `watercooler/client`. They come from the API's schemas, and
// `scripts/bundle/client.ts` writes each of them out in full, so that a program needs no valibot.

import type { BooleanKind, BuiltInKind } from "#base/readings/kind";
import type { RoomDocument } from "#office/rooms/schemas";
import type { Items } from "../live-messages.ts";

/**
 * The same type, but read-only and without the names of our own types, which a program can't
 * import. Wrapping each member of a union in a tuple makes the compiler forget the union's name.
 */
type Plain<T> = (T extends string | number | boolean | null | undefined
  ? [T]
  : [{ readonly [Key in keyof T]: Plain<T[Key]> }])[0];

type ValueOf<Kind> = Kind extends BooleanKind ? boolean : number;

/** Narrows the API's `number | boolean` to the type that each kind really has. */
type ByKind<Entry> = {
  [Kind in BuiltInKind]?: {
    [Key in keyof Entry]: Key extends "value" ? ValueOf<Kind> : Entry[Key];
  };
};

export type Room = Plain<
  Omit<RoomDocument, "readings" | "targets"> & {
    readings: ByKind<RoomDocument["readings"][string]>;
    targets: ByKind<RoomDocument["targets"][string]>;
  }
>;
export type Person = Plain<Items["people"]>;
export type Pi = Plain<Items["nodes"]>;
export type Host = Plain<Items["network"]>;
export type Subnet = Plain<Items["subnets"]>;
export type Reporter = Plain<Items["reporters"]>;
export type Actuator = Plain<Items["actuators"]>;
export type Thermostat = Plain<Items["thermostats"]>;
export type Bookings = Plain<Items["bookings"]>;
export type Alert = Plain<Items["alerts"]>;
