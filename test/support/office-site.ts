import assert from "node:assert/strict";
import { utf8 } from "#base/bytes/bytes";
import type { Change } from "#base/change";
import { type NodeId, nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import { ok } from "#base/result";
import { tables } from "#daemon/features";
import { portsWith } from "#mesh/key-rules";
import type { Attribution } from "#mesh/protocol/crdt/remove-wins-map";
import type { Entry } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { Replica } from "#mesh/protocol/replica/replica";
import { EntryWriter } from "#mesh/protocol/replica/writer";
import type { WriteContext } from "#mesh/tables/table";
import { sampleTable } from "#office/devices/tables";
import { connectionsTable, nodeTable } from "#office/nodes/tables";
import { simSign, simTrust } from "../simulator/trust.ts";

const codec = createEntryCodec(new IdentityTable());

/** A node with its own replica. The test decides when others receive its entries. */
export class Site {
  readonly self: NodeId;
  readonly replica: Replica;
  private readonly writer: EntryWriter;
  private readonly number: number;
  readonly name: string;
  /** How many milliseconds its clock is ahead. */
  private readonly aheadMs;
  private readonly ownTables;
  /** Two processes of one node need different seeds. */
  private readonly seed;

  constructor(number: number, name: string, aheadMs = 0, ownTables = tables, seed = 0) {
    this.number = number;
    this.name = name;
    this.aheadMs = aheadMs;
    this.ownTables = ownTables;
    this.seed = seed;
    this.self = nodeIdOfKey(new Uint8Array(32).fill(number));
    const trust = { ...simTrust, verify: () => true, admit: () => true };
    this.replica = new Replica(portsWith(trust, tables));
    this.writer = new EntryWriter(this.replica, {
      self: this.self,
      credential: utf8("member"),
      boot: `boot ${number}`,
      moved: false,
      random: new SeededRandom(number + seed),
      codec,
      sign: (body) => simSign(this.self, body),
      carryOver: (_, value) => value,
      aged: (key, value, ageMs) => tables.aged(key, value, ageMs),
      mergeForks: (entries) => ownTables.mergeForks(entries),
      reserved: 0,
      reserve: () => {},
    });
    this.writer.begin(0, this.wall(0));
    this.write(
      nodeTable.name,
      nodeTable.encode({ name, room: "lab", version: "1", ...NOWHERE }),
      0,
    );
  }

  /** Returns this node as it runs from a copy of its present card, with the given clock. */
  copyCard(nowMs: number, aheadMs = this.aheadMs): Site {
    const copy = new Site(this.number, this.name, aheadMs, this.ownTables, this.seed + 1);
    copy.hear(this, nowMs);
    copy.mergeIncarnations(nowMs);
    return copy;
  }

  /** Merges the entries that other processes with this node's identity have written. */
  mergeIncarnations(nowMs: number): void {
    this.writer.begin(nowMs, this.wall(nowMs));
  }

  wall(nowMs: number): number {
    return 1_000_000 + nowMs + this.aheadMs;
  }

  write(key: string, value: Uint8Array | undefined, nowMs: number): readonly Entry[] {
    return this.writer.write(key, value, nowMs, this.wall(nowMs));
  }

  /** The context for writing to a table at a given time. */
  at(nowMs: number): WriteContext {
    const write = (key: string, value: Uint8Array | undefined) => {
      this.write(key, value, nowMs);
      return ok(undefined);
    };
    return {
      self: this.self,
      replica: this.replica,
      mesh: { write, mergeFormerIncarnation: () => {} },
      clock: { wallMs: () => this.wall(nowMs) },
      counters: { reached: (fault) => assert.fail(JSON.stringify(fault)) },
    };
  }

  /** Stores a change here, without any check of permissions. */
  change(change: Change, nowMs: number, author?: Attribution): void {
    store(this.at(nowMs), change, author);
  }

  /** The key and the value of the entry that would carry a change. It stores nothing. */
  entryOf(change: Change, nowMs = 0): [key: string, value: Uint8Array] {
    let encoded: Uint8Array | undefined;
    const write = (_: string, value: Uint8Array | undefined) => {
      encoded = value;
      return ok(undefined);
    };
    const context = this.at(nowMs);

    store({ ...context, mesh: { ...context.mesh, write } }, change);
    return [change.key, encoded ?? assert.fail(`${change.key} was not written`)];
  }

  /** Merges all entries of another node. */
  hear(other: Site, nowMs: number): void {
    for (const state of other.replica.origins()) {
      for (const { entry } of state.rows.values()) {
        this.replica.join(entry, nowMs, this.wall(nowMs));
      }
    }
  }
}

function store(context: WriteContext, { key, value }: Change, author?: Attribution): void {
  const table = tables.lwwMapOf(key) ?? assert.fail(`${key} is in no LWW map`);
  assert.deepEqual(table.set(context, table.keyOf(key), value, author), ok(undefined));
}

const NOWHERE = { addresses: [], api: [] };

/** Exchanges all entries between all nodes. */
export function meet(sites: readonly Site[], nowMs: number): void {
  for (const one of sites) for (const other of sites) one.hear(other, nowMs);
}

/** Lets a node publish connections to others. A node only uses the readings of nodes it reaches. */
export function connect(site: Site, ...others: readonly Site[]): void {
  const active = others.filter((other) => other !== site).map(({ self }) => self);
  site.write(connectionsTable.name, connectionsTable.encode({ active }), 0);
}

type Sample = Parameters<typeof sampleTable.encode>[0];

/** The value of a sample with one reading, by default a temperature. */
export function sampleOf(
  reading: Pick<Sample, "room" | "everyMs"> & Omit<Sample["readings"][number], "kind">,
  kind = "temperature",
): Uint8Array {
  const { room, everyMs, ...own } = reading;
  return sampleTable.encode({ room, everyMs, readings: [{ ...own, kind }] });
}
