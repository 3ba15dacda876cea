import type { Sighting } from "./orders.ts";

/** A write, and when it reached each member. */
export interface WriteRecord {
  readonly origin: number;
  readonly seq: number;
  readonly atMs: number;
  /** By member: when it received this write or a later one that replaced it. */
  readonly heardMs: Map<number, number>;
}

/**
 * Collects which writes reached which members. A replaced write counts as received when the write
 * that replaced it arrives.
 */
export class Tally {
  /** By origin, by sequence number less one. */
  private readonly records = new Map<number, WriteRecord[]>();
  /** By origin and listener, the highest sequence number heard. */
  private readonly heights = new Map<string, number>();
  /** Writes that were received before their writer reported them. */
  private early: [listener: number, sighting: Sighting][] = [];

  wrote(writes: readonly Sighting[]): void {
    for (const [origin, seq, atMs] of writes) {
      const list = this.records.get(origin) ?? [];
      this.records.set(origin, list);
      list[seq - 1] = { origin, seq, atMs, heardMs: new Map() };
    }
    const waiting = this.early;
    this.early = [];
    for (const [listener, sighting] of waiting) this.heard(listener, [sighting]);
  }

  heard(listener: number, sightings: readonly Sighting[]): void {
    for (const sighting of sightings) {
      const [origin, seq, atMs] = sighting;
      const list = this.records.get(origin) ?? [];
      if (list[seq - 1] === undefined) {
        this.early.push([listener, sighting]);
        continue;
      }
      const pair = `${origin} ${listener}`;
      const from = this.heights.get(pair) ?? 0;
      for (let next = from; next < seq; next += 1) list[next]?.heardMs.set(listener, atMs);
      if (seq > from) this.heights.set(pair, seq);
    }
  }

  /** The writes of a span of time. */
  between(fromMs: number, toMs: number): readonly WriteRecord[] {
    const all = [...this.records.values()].flat();
    return all.filter(
      (record) => record !== undefined && record.atMs >= fromMs && record.atMs < toMs,
    );
  }

  /** True if all members have the newest write of each other member. */
  isEven(members: readonly number[]): boolean {
    return members.every((origin) => {
      const newest = this.records.get(origin)?.length ?? 0;
      return members.every(
        (other) => other === origin || (this.heights.get(`${origin} ${other}`) ?? 0) >= newest,
      );
    });
  }

  /** True if all others have received something from a member. */
  isHeard(origin: number, members: readonly number[]): boolean {
    return members.every(
      (other) => other === origin || (this.heights.get(`${origin} ${other}`) ?? 0) > 0,
    );
  }
}

/** Milliseconds until all other members had a write; undefined if one never got it. */
export function spreadMs({ origin, atMs, heardMs }: WriteRecord, members: readonly number[]) {
  const others = members.filter((member) => member !== origin);
  if (!others.every((member) => heardMs.has(member))) return undefined;
  return Math.max(...others.map((member) => heardMs.get(member) ?? 0)) - atMs;
}
