// The interface that each Bluetooth format implements, and helpers for writing a decoder. `all.ts`
// lists the formats, and `docs/internals/bluetooth-formats.md` describes them.

import type { Measurement } from "../../sensors/polled-sensor.ts";
import type { Advertisement } from "../advertisement.ts";

/** The decoded contents of an advertisement. */
export interface Decoded {
  /** The name of the format, such as "bthome". */
  readonly format: string;
  /** A display name, such as "Govee H5075". It never contains text supplied by the sender. */
  readonly model: string;
  /** The measurements, with NaN for an error code. They may be spread over several packets. */
  readonly values: readonly Measurement[];
  /** The battery level, from 0 to 100 percent. */
  readonly battery?: number | undefined;
  /** The counter of a decrypted packet. It increases, but may restart after a battery change. */
  readonly counter?: number;
  readonly isEncrypted?: boolean;
  /** The sender may be silent for hours while nothing changes. */
  readonly sendsOnlyChanges?: boolean;
  /** The sender needs active scanning, because passive scanning doesn't receive all its data. */
  readonly needsScanResponse?: boolean;
  /**
   * Why there are no values. "plain-refused" is an unencrypted packet for a device that has a key.
   * "integrations-off" means that the sensor is set not to broadcast its values, and "needs-bthome"
   * that it needs firmware that sends the BTHome format.
   */
  readonly problem?:
    | "needs-key"
    | "wrong-key"
    | "plain-refused"
    | "integrations-off"
    | "needs-bthome";
}

/**
 * Decodes an advertisement, using `key` if it is encrypted. Returns undefined if the advertisement
 * is in another format. A decoder must never throw.
 */
export type Decoder = (ad: Advertisement, key?: Uint8Array) => Omit<Decoded, "format"> | undefined;

/** Returns the data for a service UUID or company id, or an empty buffer if there is none. */
export function dataOf(dataById: ReadonlyMap<number, Uint8Array>, id: number): Buffer {
  return Buffer.from(dataById.get(id) ?? []);
}

/**
 * Returns the manufacturer data with its little-endian company id in front, for senders that misuse
 * the id field for a measurement. Each new value then looks like another id, and Linux's Bluetooth
 * service (BlueZ) keeps them all between active scans. If there are several, we can't tell which is
 * the newest, so the result is empty.
 */
export function dataWithId(dataById: ReadonlyMap<number, Uint8Array>): Buffer {
  const [first, ...others] = dataById;
  if (first === undefined || others.length > 0) return Buffer.alloc(0);
  const [id, data] = first;
  return Buffer.from([id & 0xff, id >> 8, ...data]);
}

/** Returns the measurements for a temperature in °C and a relative humidity in percent. */
export function climate(temperature: number, humidity: number): Measurement[] {
  return [
    { kind: "temperature", value: temperature },
    { kind: "humidity", value: humidity },
  ];
}

/** Marks all measurements as errors, by replacing their values with NaN. */
export function failed(values: readonly Measurement[]): Measurement[] {
  return values.map(({ kind }) => ({ kind, value: Number.NaN }));
}
