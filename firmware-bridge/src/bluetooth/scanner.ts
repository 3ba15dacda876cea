// Shares one Bluetooth radio between all sensor drivers and device discovery.
//
// A driver "follows" its sensor's address to receive that sensor's packets. For discovery, the
// scanner also remembers the "new senders", which are supported sensors that haven't been added to
// the office yet.

import type { Diagnosis } from "#base/problems/diagnosis";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { SensorDeps } from "../sensors/sensor.ts";
import { SIGNAL_STEP_DB, SteadySignal } from "../wireless/steady-signal.ts";
import type { Advertisement } from "./advertisement.ts";
import { type Decoded, decodeAdvertisement } from "./formats/all.ts";
import type { Radio } from "./radio.ts";

/**
 * This is half of a Pi's limit for discovered devices, so that a flood of Bluetooth addresses
 * leaves room for other kinds of device.
 */
const NEW_SENDERS_MAX = 32;
/** A new sender is remembered for several scans, so that a weak one doesn't keep disappearing. */
const NEW_SENDER_MS = 30 * MINUTE_MS;
/** The radio passes a packet on again within this time, even if its values haven't changed. */
const REPEAT_MS = 35 * SECOND_MS;

/** A sensor of a known format, and its last packet. */
interface Sender {
  readonly packet: Advertisement;
  readonly decoded: Decoded;
  readonly heardMs: Millis;
  readonly signal: SteadySignal;
}

/** Receives the decoded packets from one address. */
interface Follower {
  /** The key for decrypting the sensor's packets, if they are encrypted. */
  readonly key: Uint8Array | undefined;
  hear(decoded: Decoded, signal: number | undefined): void;
  fail(problem: Diagnosis): void;
}

const scanners = new WeakMap<Radio, Scanner>();

/** Returns the radio's shared scanner, creating it on first use. */
export function scannerOf(radio: Radio, deps: SensorDeps): Scanner {
  return scanners.getOrInsertComputed(radio, () => new Scanner(radio, deps));
}

/** Decodes each packet once. The radio only listens while there are followers, or during a scan. */
export class Scanner {
  /** The sensors that have been heard, by address. */
  readonly senders = new Map<string, Sender>();
  /**
   * The addresses of the devices that were added to the office. These senders are never dropped.
   */
  adopted: ReadonlySet<string> = new Set();
  /** Advice for the user while the radio isn't working. */
  problem: Diagnosis | undefined;
  private readonly followers = new Map<string, Follower>();
  private activeEndsMs: Millis = Number.NEGATIVE_INFINITY;
  /** Cancels the timer that ends the scan. It is only set while a scan is running. */
  private cancelScanTimer: (() => void) | undefined;
  private stopRadio: (() => void) | undefined;
  private readonly radio: Radio;
  private readonly deps: SensorDeps;

  constructor(radio: Radio, deps: SensorDeps) {
    this.radio = radio;
    this.deps = deps;
  }

  /**
   * Whether an active scan is running, in which the radio asks senders for data instead of only
   * listening.
   */
  get isActive(): boolean {
    return this.deps.clock.monotonicMs() < this.activeEndsMs;
  }

  /** Sets the only follower of an address, and returns a function that removes it. */
  follow(address: string, follower: Follower): () => void {
    this.followers.set(address, follower);
    this.switchRadio();
    if (this.problem !== undefined) follower.fail(this.problem);

    // During an active scan, someone has probably just added this sensor. Replay its last packet,
    // so that they don't have to wait for the next one.
    const last = this.isActive ? this.senders.get(address) : undefined;
    if (last && this.deps.clock.monotonicMs() - last.heardMs < REPEAT_MS)
      this.handlePacket(last.packet);

    return () => {
      this.followers.delete(address);
      this.switchRadio();
    };
  }

  /** Listens for long enough to hear every sensor in range that sends regularly. */
  scan(how: "passively" | "actively"): void {
    this.cancelScanTimer?.();
    this.cancelScanTimer = this.deps.timers.set(REPEAT_MS, () => this.endScan());
    this.switchRadio();
    if (how === "passively") return;

    this.activeEndsMs = this.deps.clock.monotonicMs() + REPEAT_MS;
    this.radio.scanActively(REPEAT_MS);
  }

  endScan(): void {
    this.cancelScanTimer?.();
    this.cancelScanTimer = undefined;
    this.switchRadio();
  }

  /** Returns the new senders, strongest signal first. Also forgets those that have gone silent. */
  newSenders(): readonly Sender[] {
    const cutoffMs = this.deps.clock.monotonicMs() - NEW_SENDER_MS;
    const candidates = [...this.senders.values()].filter(
      ({ packet }) => !this.adopted.has(packet.address),
    );
    for (const { packet, heardMs } of candidates)
      if (heardMs < cutoffMs) this.senders.delete(packet.address);

    return candidates
      .filter(({ heardMs }) => heardMs >= cutoffMs)
      .sort((left, right) => strength(right.signal.value) - strength(left.signal.value))
      .slice(0, NEW_SENDERS_MAX);
  }

  /** Starts or stops listening, depending on whether the radio is needed. */
  private switchRadio(): void {
    if (this.followers.size === 0 && this.cancelScanTimer === undefined) {
      this.stopRadio?.();
      this.stopRadio = this.problem = undefined;
      return;
    }

    this.stopRadio ??= this.radio.listen({
      hear: (packet) => this.handlePacket(packet),
      fail: (problem) => {
        this.problem = problem;
        for (const follower of this.followers.values()) follower.fail(problem);
      },
    });
  }

  private handlePacket(packet: Advertisement): void {
    const { address } = packet;
    this.problem = undefined;
    const follower = this.followers.get(address);
    const decoded = decodeAdvertisement(packet, follower?.key);
    if (decoded === undefined) return;

    follower?.hear(decoded, packet.signal);

    const known = this.senders.get(address);
    if (known === undefined && !this.adopted.has(address) && !this.makeRoomFor(packet)) return;

    const heardMs = this.deps.clock.monotonicMs();
    const signal = known?.signal ?? new SteadySignal();
    signal.add(packet.signal, heardMs);
    // Some senders alternate between measurements and the battery level. If this packet has no
    // measurements, keep those of the previous one.
    const { values } = decoded.values.length > 0 ? decoded : (known?.decoded ?? decoded);
    this.senders.set(address, { packet, decoded: { ...decoded, values }, heardMs, signal });
  }

  /**
   * Returns whether a new sender fits in the list, evicting the weakest sender if necessary. That
   * requires a clearly stronger signal, so that a flood of addresses rarely changes the list.
   */
  private makeRoomFor({ signal }: Advertisement): boolean {
    const weakest = this.newSenders()[NEW_SENDERS_MAX - 1];
    if (weakest === undefined) return true;
    const isStronger = strength(signal) >= strength(weakest.signal.value) + SIGNAL_STEP_DB;
    return isStronger && this.senders.delete(weakest.packet.address);
  }
}

/** An unknown signal counts as the weakest that Bluetooth can report. */
const strength = (signal = -127) => signal;
