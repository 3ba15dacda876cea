import { isDeletion, isDurable, keyAt, type Line, type Said } from "./torture-lines.ts";

/** Results of all kills. */
export interface TortureCounts {
  kills: number;
  /** Killed before the process had read its store. */
  killedInStart: number;
  acknowledged: number;
  acknowledgedDurable: number;
  /** Acknowledged ordinary writes that were lost. Allowed within the last five seconds. */
  ordinaryLost: number;
  /** Stored entries that the process had not reported before it was killed. */
  heldUnsaid: number;
}

/** Compares what the writers of a store reported with what it contains after each kill. */
export class TortureRecord {
  readonly counts: TortureCounts = {
    kills: 0,
    killedInStart: 0,
    acknowledged: 0,
    acknowledgedDurable: 0,
    ordinaryLost: 0,
    heldUnsaid: 0,
  };
  readonly violations: string[] = [];
  private readonly byDot = new Map<string, string>();
  /** By key: the last durable write, and the last acknowledged write of any kind. */
  private readonly durable = new Map<string, number>();
  private readonly latest = new Map<string, number>();
  private tried = 0;

  /** The number of the next write. */
  get next(): number {
    return this.tried + 1;
  }

  get dots(): number {
    return this.byDot.size;
  }

  /** Processes all lines of one process. */
  take(lines: readonly Line[]): void {
    this.counts.kills += 1;
    if (!lines.some((line) => "held" in line)) this.counts.killedInStart += 1;
    for (const line of lines) {
      if ("held" in line) this.check(line.held, line.movedAside);
      else if ("said" in line) this.note(line.said);
      else if ("trying" in line) this.tried = line.trying;
      else if ("acknowledged" in line) this.acknowledge(line.acknowledged);
    }
  }

  private acknowledge(at: number): void {
    this.counts.acknowledged += 1;
    this.latest.set(keyAt(at), at);
    if (!isDurable(at)) return;
    this.counts.acknowledgedDurable += 1;
    // A sync also saves all earlier writes.
    for (const [key, one] of this.latest) this.durable.set(key, one);
  }

  private note({ dot, hash }: Said): void {
    const known = this.byDot.get(dot);
    if (known !== undefined && known !== hash) this.violations.push(`dot ${dot} was used twice`);
    this.byDot.set(dot, hash);
  }

  private check(held: readonly Said[], movedAside: string | null): void {
    if (movedAside !== null) this.violations.push(`a damaged file after kill ${this.counts.kills}`);
    const found = new Map(held.map((one) => [one.key, one]));
    for (const one of held) {
      if (!this.byDot.has(one.dot)) this.counts.heldUnsaid += 1;
      this.note(one);
    }
    for (const [key, at] of this.durable) {
      if (!this.holds(key, at, found.get(key))) {
        this.violations.push(
          `${key}: write ${at} was durable, but the store has ${found.get(key)?.at}`,
        );
      }
    }
    for (const [key, at] of this.latest) {
      const is = found.get(key);
      if (this.holds(key, at, is)) continue;
      this.counts.ordinaryLost += 1;
      // A later sync can't save a lost write.
      if (is?.at === undefined) this.latest.delete(key);
      else this.latest.set(key, is.at);
    }
  }

  /** True if a key has write `at` or a later one. */
  private holds(key: string, at: number, found: Said | undefined): boolean {
    if (found?.at !== undefined) return found.at >= at;
    for (let later = at; later <= this.tried; later++) {
      if (keyAt(later) === key && isDeletion(later)) return true;
    }
    return false;
  }
}
