import type { Measurement } from "../../sensors/polled-sensor.ts";
import type { Advertisement } from "../advertisement.ts";

/** The content of an advertisement. */
export interface Decoded {
  /** Such as "bthome". */
  readonly format: string;
  /** For people, such as "Govee H5075". It never contains the sender's own text. */
  readonly model: string;
  /**
   * In our units, and not yet checked for plausibility. NaN stands for an error code. A sender may
   * spread its values over several packets, so a packet may have none.
   */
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
  readonly problem?: "needs-key" | "wrong-key" | "plain-refused" | "integrations-off";
}

/** Matches the fields of an advertisement that have this type and begin with these bytes. */
export interface MonitorPattern {
  readonly type: number;
  readonly bytes: Uint8Array;
}

export interface BluetoothFormat {
  readonly name: string;
  readonly patterns: readonly MonitorPattern[];
  /** Returns undefined for other senders. Never throws. */
  decode(advertisement: Advertisement, key?: Uint8Array): Omit<Decoded, "format"> | undefined;
}

const SERVICE_DATA = 0x16;
const MANUFACTURER_DATA = 0xff;

/**
 * BlueZ up to 5.68 compares a pattern with the UUID, later versions with the data behind it
 * (bluez/bluez#1176). So a service needs patterns for both.
 */
export function servicePatterns(uuid: number, firstBytes: readonly number[]): MonitorPattern[] {
  const starts = [[uuid & 0xff, uuid >> 8], ...firstBytes.map((byte) => [byte])];
  return starts.map((start) => ({ type: SERVICE_DATA, bytes: Uint8Array.from(start) }));
}

export function manufacturerPattern(company: number): MonitorPattern {
  return { type: MANUFACTURER_DATA, bytes: Uint8Array.of(company & 0xff, company >> 8) };
}

/** The data of a service or company. It is empty if the sender has none. */
export function dataOf(all: ReadonlyMap<number, Uint8Array>, id: number): Buffer {
  return Buffer.from(all.get(id) ?? []);
}
