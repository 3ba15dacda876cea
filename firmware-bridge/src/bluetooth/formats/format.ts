import type { Measurement } from "../../sensors/polled-sensor.ts";
import type { Advertisement } from "../advertisement.ts";

/** The content of an advertisement. */
export interface Decoded {
  /** Such as "bthome". */
  readonly format: string;
  /** For people, such as "Govee H5075". It never contains the sender's own text. */
  readonly model: string;
  /** NaN stands for an error code. A sender may spread its values over several packets. */
  readonly values: readonly Measurement[];
  /** From 0 to 100 percent. */
  readonly battery?: number | undefined;
  /** Only in decrypted packets. It grows, and may start again with a new battery. */
  readonly counter?: number;
  readonly isEncrypted?: boolean;
  /** The sender may be silent for hours while nothing changes. */
  readonly sendsOnlyChanges?: boolean;
  /** Passive scanning alone is not enough for this sender. */
  readonly needsScanResponse?: boolean;
  /** Why there are no values. */
  readonly problem?:
    | "needs-key"
    | "wrong-key"
    | "plain-refused"
    | "integrations-off"
    | "needs-bthome";
}

/** Returns undefined for the senders of other formats. Never throws. */
export type Decoder = (ad: Advertisement, key?: Uint8Array) => Omit<Decoded, "format"> | undefined;

/** The data of a service or company. It is empty if the sender has none. */
export function dataOf(all: ReadonlyMap<number, Uint8Array>, id: number): Buffer {
  return Buffer.from(all.get(id) ?? []);
}

/**
 * The manufacturer data with its id in front, for senders that put a value in the id's place. BlueZ
 * collects such ids between active scans. With several, the newest is unknown, and this is empty.
 */
export function dataWithId(all: ReadonlyMap<number, Uint8Array>): Buffer {
  const [first, ...others] = all;
  if (first === undefined || others.length > 0) return Buffer.alloc(0);
  const [id, data] = first;
  return Buffer.from([id & 0xff, id >> 8, ...data]);
}

/** The values of a thermometer, in °C and percent. */
export function climate(temperature: number, humidity: number): Measurement[] {
  return [
    { kind: "temperature", value: temperature },
    { kind: "humidity", value: humidity },
  ];
}

/** Turns all values into error codes. */
export function failed(values: readonly Measurement[]): Measurement[] {
  return values.map(({ kind }) => ({ kind, value: Number.NaN }));
}
