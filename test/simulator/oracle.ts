import type { NodeId } from "#base/id";
import type { SimHost } from "./host.ts";

interface KeyHistory {
  readonly origin: NodeId;
  readonly key: string;
  /** All values in the order they were written; undefined for a deletion. */
  readonly values: (string | undefined)[];
  /** Position of the last write that must survive, or -1. */
  acked: number;
  /** The process that wrote last. */
  boot: string;
}

/**
 * Remembers what was written, and checks at the end that the mesh still has it.
 *
 * Each key has one writer. A write that was acknowledged as durable, or a later one of the same
 * key, must be there. Other writes must be there only if the process that made them still runs.
 */
export class Oracle {
  private readonly histories = new Map<string, KeyHistory>();
  private readonly unreliable = new Set<NodeId>();

  wrote(
    host: SimHost,
    key: string,
    value: string | undefined,
    durability: "durable" | "batched",
  ): void {
    const name = `${host.id} ${key}`;
    const history = this.histories.get(name) ?? {
      origin: host.id,
      key,
      values: [],
      acked: -1,
      boot: "",
    };
    this.histories.set(name, history);
    history.values.push(value);
    history.boot = host.process?.boot ?? "";
    if (durability === "durable") history.acked = history.values.length - 1;
  }

  /** The disk was lost, replaced or copied: acknowledged writes may be gone. */
  mayLoseData(origin: NodeId): void {
    this.unreliable.add(origin);
    for (const history of this.histories.values()) {
      if (history.origin === origin) history.acked = -1;
    }
  }

  /** Values on `host` that differ from what the writers wrote. Call it when all hosts agree. */
  mismatches(host: SimHost, writers: readonly SimHost[]): readonly string[] {
    const origins = new Set(writers.map(({ id }) => id));
    const boots = new Set(writers.map(({ process }) => process?.boot));
    const found: string[] = [];
    for (const history of this.histories.values()) {
      const { origin, key, values, acked, boot } = history;
      if (!origins.has(origin)) continue;
      const shown = host.read(origin, key);
      const last = values.at(-1);
      const sure = boots.has(boot) && !this.unreliable.has(origin);
      if (sure && shown !== last) {
        found.push(`${key}: is ${shown}, but its running writer last wrote ${last}`);
        continue;
      }
      if (shown === undefined && acked === -1) continue;
      const allowed = values.slice(Math.max(0, acked));
      if (!allowed.includes(shown)) {
        found.push(
          `${key}: is ${shown}, but acknowledged was ${values[acked]} and last written ${last}`,
        );
      }
    }
    return found;
  }

  /** An upper bound for the live keys of an origin. */
  keysOf(origin: NodeId): number {
    let count = 0;
    for (const history of this.histories.values()) if (history.origin === origin) count += 1;
    return count;
  }
}
