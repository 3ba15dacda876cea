// Chooses the next address of the sweep, which probes every address of an IPv4 subnet in turn.
//
// The first sweep runs as fast as the caller allows, to fill the map quickly. After that, the sweep
// repeats in slow rounds. Addresses are handled as offsets from the first address of the subnet.

import { isInSubnet, isIpv4 } from "#base/ip";
import { type Random, randomInt } from "#base/random";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/**
 * Subnets up to a /22 are swept completely. Larger ones are mostly empty, and a complete sweep
 * would take hours.
 */
const WHOLE_SWEEP_SIZE_MAX = 1_024;
/**
 * A larger subnet is divided into blocks of this many addresses (a /24), and only the blocks with a
 * known host are swept.
 */
const BLOCK_SIZE = 256;
/** A small subnet would allow faster rounds, but each one wakes the phones. */
const ROUND_MS_MIN = 6 * MINUTE_MS;

/** Counts a subnet's addresses, including the first and last. IPv6 isn't swept, and gives 0. */
export function addressCount(subnet: string): number {
  const [first = "", prefix] = subnet.split("/");
  return isIpv4(first) ? 2 ** (32 - Number(prefix)) : 0;
}

export function isSweptWhole(subnet: string): boolean {
  const count = addressCount(subnet);
  return count > 0 && count <= WHOLE_SWEEP_SIZE_MAX;
}

export class Sweep {
  /** The first sweep has probed all addresses before this offset. */
  sweptUpTo = 0;
  private readonly count: number;
  private readonly firstAddress: number;
  /** The offsets that remain in this round, as a stack with the next offset at the end. */
  private remaining: number[] = [];
  private hasMadeRound = false;
  private stepMs: Millis = 0;
  private dueMs: Millis = 0;
  private readonly subnet: string;
  private readonly knownIps: () => readonly string[];
  private readonly random: Random;

  /** `knownIps` lists addresses in use. In a large subnet, only their blocks are swept. */
  constructor(subnet: string, knownIps: () => readonly string[], random: Random) {
    this.subnet = subnet;
    this.knownIps = knownIps;
    this.random = random;
    this.count = addressCount(subnet);
    this.firstAddress = ipToNumber(subnet.split("/")[0] ?? "");
  }

  /** Whether the first sweep is still in progress. */
  get isFirst(): boolean {
    return this.sweptUpTo < this.count;
  }

  /** Skips the part of the first sweep that another Pi, or an earlier process, has done. */
  continueFrom(sweptUpTo: number): void {
    if (!this.isFirst || sweptUpTo <= this.sweptUpTo) return;
    this.sweptUpTo = Math.min(sweptUpTo, this.count);
    this.remaining = [];
  }

  /** Advances the sweep. Returns the address to probe, or undefined if none is due yet. */
  next(nowMs: Millis): string | undefined {
    if (this.isFirst) return this.nextInFirstSweep();
    if (nowMs < this.dueMs) return undefined;

    if (this.remaining.length === 0) this.beginRound();

    // After a delay, catch up by at most one second's worth of probes.
    this.dueMs = Math.max(this.dueMs, nowMs - SECOND_MS) + this.stepMs;
    return this.take();
  }

  private nextInFirstSweep(): string | undefined {
    if (this.remaining.length === 0) {
      this.remaining = this.offsets().filter((offset) => offset >= this.sweptUpTo);
    }

    // The top of the stack is probed now, so the offset below it is the first that remains.
    this.sweptUpTo = this.remaining.at(-2) ?? this.count;
    return this.take();
  }

  private beginRound(): void {
    const offsets = this.offsets();
    this.stepMs = ROUND_MS_MIN / Math.max(1, offsets.length);

    // Start the first round at a random offset, so that a Pi that restarts often still reaches the
    // last addresses.
    const skipped = this.hasMadeRound ? 0 : randomInt(this.random, offsets.length);
    this.remaining = offsets.slice(0, offsets.length - skipped);
    this.hasMadeRound = true;
  }

  private take(): string | undefined {
    const offset = this.remaining.pop();
    return offset === undefined ? undefined : numberToIp(this.firstAddress + offset);
  }

  /** Returns the offsets to probe, highest first, without the network and broadcast addresses. */
  private offsets(): number[] {
    if (this.count === 0) return [];

    const isWhole = isSweptWhole(this.subnet);
    const length = isWhole ? this.count : BLOCK_SIZE;
    return (isWhole ? [0] : this.usedBlocks())
      .flatMap((start) => Array.from({ length }, (_, index) => start + index))
      .filter((offset) => offset > 0 && offset < this.count - 1)
      .sort((left, right) => right - left);
  }

  private usedBlocks(): number[] {
    const offsets = this.knownIps()
      .filter((ip) => isInSubnet(ip, this.subnet))
      .map((ip) => ipToNumber(ip) - this.firstAddress);
    return [...new Set(offsets.map((offset) => offset - (offset % BLOCK_SIZE)))];
  }
}

/** Whether a host can have this address: it is in the subnet, and not its first or last in IPv4. */
export function isHostAddress(ip: string, subnet: string): boolean {
  if (!isInSubnet(ip, subnet)) return false;
  if (!isIpv4(ip)) return true;

  const count = addressCount(subnet);
  const offset = ipToNumber(ip) % count;
  return offset > 0 && offset < count - 1;
}

function ipToNumber(ip: string): number {
  return ip.split(".").reduce((number, part) => number * 256 + Number(part), 0);
}

function numberToIp(number: number): string {
  return [24, 16, 8, 0].map((shift) => (number >>> shift) & 0xff).join(".");
}
