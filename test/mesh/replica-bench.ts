import { concatBytes, equalBytes, utf8 } from "#base/bytes/bytes";
import { type NodeId, nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import type { Entry } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import { type JoinOutcome, Replica } from "#mesh/protocol/replica/replica";
import { deltasFor, vectorOf } from "#mesh/protocol/replica/sync";
import { EntryWriter } from "#mesh/protocol/replica/writer";
import { simHash, simSign } from "../simulator/trust.ts";

export const codec = createEntryCodec(new IdentityTable());
/** Stops an endless exchange. */
const ROUNDS_MAX = 60;

export type Disk = ReadonlyMap<NodeId, { coverage: string; held: readonly HeldEntry[] }>;

export function newReplica(): Replica {
  return new Replica({
    hash: simHash,
    verify: (entry) => equalBytes(entry.signature, simSign(entry.origin, entry.body)),
    admit: (_, credential) => credential.length > 0,
  });
}

/** Creates a signed entry as its origin would. */
export function signed(
  content: Pick<Entry, "origin" | "key" | "dot" | "value">,
  wallMs = 1_000,
): Entry {
  const full = { ...content, stamp: { wallMs, counter: 0 } };
  const body = codec.encode(full);
  return { ...full, body, signature: simSign(content.origin, body) };
}

/** A node with a replica and a writer, but without a network. */
export class Node {
  readonly id: NodeId;
  replica = newReplica();
  /** All entries that this node ever created. */
  readonly made: Entry[] = [];
  private readonly random: SeededRandom;
  private writer: EntryWriter;
  private starts = 0;
  private foreign = false;

  constructor(at: number, seed: number) {
    this.id = nodeIdOfKey(new Uint8Array(32).fill(at + 1));
    this.random = new SeededRandom(seed * 8 + at);
    this.writer = this.begin();
  }

  write(key: string, value: string | undefined): void {
    const bytes = value === undefined ? undefined : utf8(value);
    this.made.push(...this.writer.write(key, bytes, 0, 1_000));
  }

  disk(): Disk {
    return new Map(
      [...this.replica.origins()].map((state) => [
        state.origin,
        { coverage: state.coverage(), held: [...state.rows.values()] },
      ]),
    );
  }

  /** Starts a new process with the data of a disk. */
  restart(disk: Disk): void {
    this.replica = newReplica();
    for (const [origin, { coverage, held }] of disk) this.replica.restore(origin, coverage, held);
    this.foreign = false;
    this.writer = this.begin();
  }

  receive(entry: Entry): JoinOutcome {
    const outcome = this.replica.join(entry, 0, 1_000);
    const concerns = entry.origin === this.id && (outcome.fresh || outcome.changed);
    if (concerns && this.writer.onForeignEntry(entry) !== "none") this.foreign = true;
    return outcome;
  }

  /** Supersedes a former incarnation. Returns false if there is none. */
  answer(): boolean {
    if (!this.foreign) return false;
    this.foreign = false;
    this.made.push(...this.writer.begin(0, 1_000));
    return true;
  }

  /** Fetches the missing entries from `other`, as DELTA messages do. */
  pull(other: Node, bytesMax: number): void {
    const { deltas } = deltasFor(other.replica, vectorOf(this.replica), bytesMax);
    for (const { origin, from, to, entries } of deltas) {
      let refused = false;
      for (const entry of entries) {
        if (this.receive(entry).refusal !== undefined) refused = true;
      }
      if (!refused) this.replica.cover(origin, from, to);
    }
  }

  digest(): string {
    return this.replica.digest().toHex();
  }

  /** All current values. */
  live(): Record<string, string> {
    const pairs = [...this.replica.live()].map(({ entry }) => [
      `${entry.origin} ${entry.key}`,
      new TextDecoder().decode(entry.value),
    ]);
    return Object.fromEntries(
      pairs.sort(([one], [other]) => (String(one) < String(other) ? -1 : 1)),
    );
  }

  private begin(): EntryWriter {
    this.starts += 1;
    const writer = new EntryWriter(this.replica, {
      self: this.id,
      credential: utf8("member"),
      boot: `${this.starts}-${this.random.next()}`,
      moved: false,
      random: this.random,
      codec,
      sign: (body) => simSign(this.id, body),
      carryOver: (_, value) => value,
      reserved: 0,
      reserve: () => {},
    });
    this.made.push(...writer.begin(0, 1_000));
    return writer;
  }
}

/**
 * Exchanges entries between all nodes until nothing changes. Returns false if that never happens.
 */
export function settle(nodes: readonly Node[], bytesMax: number): boolean {
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const before = picture(nodes);
    for (const one of nodes) {
      for (const other of nodes) if (one !== other) one.pull(other, bytesMax);
    }
    const answered = nodes.filter((node) => node.answer()).length;
    if (answered === 0 && equalBytes(before, picture(nodes))) return true;
  }
  return false;
}

function picture(nodes: readonly Node[]): Uint8Array {
  const parts = nodes.flatMap(({ replica }) => [
    replica.digest(),
    ...[...replica.origins()].map((state) => utf8(state.coverage())),
  ]);
  return simHash(concatBytes(parts));
}
