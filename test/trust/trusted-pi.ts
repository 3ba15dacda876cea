import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { signChange } from "#api/client/changes";
import { toHex } from "#base/bytes/bytes";
import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { SeededRandom } from "#base/random";
import { ok } from "#base/result";
import { HOUR_MS } from "#base/time/time";
import { tables } from "#daemon/features";
import { portsWith } from "#mesh/key-rules";
import type { NodeContext } from "#mesh/node-context";
import type { Entry } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { Replica } from "#mesh/protocol/replica/replica";
import { EntryWriter } from "#mesh/protocol/replica/writer";
import { nodeTable } from "#office/nodes/tables";
import { type Identity, identityOfSeed } from "#trust/keys/identity";
import { lastHistoryChange, newJoinCode, removal } from "#trust/members/changes";
import { firstCredential, issueCredential, signPermit } from "#trust/members/credential";
import { decodeJoinCode, seedOf } from "#trust/members/join-code";
import { Members } from "#trust/members/members";
import { type OpenedTrust, openTrust } from "#trust/open-trust";
import { contextWith } from "../support/stand-ins/context.ts";

/** Each process has its own incarnation. */
let processes = 0;

export const newIdentity = (): Identity => identityOfSeed(randomBytes(32));

/** The private key of a join code. */
export function keyOfCode(text: string): Identity {
  const code = decodeJoinCode(text);
  assert.ok(code.ok);
  return identityOfSeed(seedOf(code.value));
}

/** A Pi with the real keys, credentials and rules. The test decides when others get its entries. */
export class TrustedPi {
  readonly trust: OpenedTrust;
  readonly replica: Replica;
  readonly context: NodeContext;
  readonly members: Members;
  /** The Pis that it counts as connected. */
  readonly peers: NodeId[] = [];
  private readonly writer: EntryWriter;
  private readonly timers: (() => void)[] = [];
  private nowMs = 0;

  constructor(
    readonly root: Identity,
    readonly name: string,
    readonly identity: Identity = newIdentity(),
    readonly credential: Uint8Array = firstCredential(root, identity.id, [name]),
  ) {
    this.trust = openTrust(identity, { mesh: root.id, credential, contacts: [] });
    const { trust, identity: process } = this.trust;
    this.replica = new Replica(portsWith(trust, tables));
    this.trust.mesh.follow(this.replica);
    this.writer = new EntryWriter(this.replica, {
      self: identity.id,
      credential,
      boot: toHex(randomBytes(4)),
      moved: false,
      reserved: 0,
      random: new SeededRandom(++processes),
      codec: createEntryCodec(new IdentityTable()),
      sign: process.sign,
      carryOver: (key, value) => tables.carryOver(key, value),
      reserve: () => {},
    });
    this.writer.begin(0, Date.now());
    const about = { name, room: "lab", version: "1", addresses: [], api: [] };
    this.write(nodeTable.name, nodeTable.encode(about));
    this.context = contextWith({
      self: identity.id,
      replica: this.replica,
      clock: { wallMs: () => Date.now(), monotonicMs: () => this.nowMs },
      mesh: {
        isClone: false,
        peers: this.peers,
        write: (key, value) => ok(void this.write(key, value)),
        erase: () => ok(undefined),
        expelStrangers: () => this.replica.dropUnadmitted(),
        every: (_, callback) => void this.timers.push(callback),
        onEntries: () => () => {},
      },
    });
    this.members = new Members(this.context, this.trust);
    this.members.start();
  }

  get id() {
    return this.identity.id;
  }

  write(key: string, value: Uint8Array | undefined): readonly Entry[] {
    this.nowMs += 1;
    return this.writer.write(key, value, this.nowMs, Date.now());
  }

  /** Signs changes, by default with the recovery key, and stores them here. */
  change(changes: readonly Change[], signer = this.root): void {
    const ports = { hash: this.trust.mesh.key.hash, randomBytes, wallMs: () => Date.now() };
    for (const change of changes) {
      const table = tables.registerOf(change.key) ?? assert.fail(change.key);
      const placed = { ...change, ...table.nextOrder(this.context, change.key) };
      const signed = signChange(signer, this.root.id, placed, ports);
      assert.deepEqual(table.carry(this.context, signed), ok(undefined));
      this.copySurvivors();
    }
  }

  /** Does what a started Pi does every second, now and after this time. */
  tick(afterMs = 0): void {
    for (const spanMs of [0, afterMs]) {
      this.nowMs += spanMs;
      for (const callback of this.timers) callback();
    }
  }

  /** Receives all entries of another Pi, or those that `sees` accepts. */
  hear(other: TrustedPi, sees: (entry: Entry) => boolean = () => true): void {
    for (const state of [...other.replica.origins()]) {
      for (const { entry } of [...state.rows.values()]) {
        if (sees(entry)) this.replica.join(entry, this.nowMs, Date.now());
      }
    }
    this.copySurvivors();
  }

  /** Whether both Pis accept the other's hello. */
  links(other: TrustedPi): boolean {
    const accepts = (one: TrustedPi, peer: TrustedPi) =>
      one.trust.mesh.admits(peer.id, peer.credential);
    return accepts(this, other) && accepts(other, this);
  }

  /** The names of those Pis whose entries this one has. */
  knows(all: readonly TrustedPi[]): string {
    return all.flatMap(({ id, name }) => (this.replica.state(id) ? name : [])).join();
  }

  /** Makes a join code. Returns its private key. */
  newCode({ uses = 1, endsMs = Date.now() + HOUR_MS, by = this.root } = {}): Identity {
    const made = newJoinCode({ office: this.root.id, uses, endsMs }, randomBytes(16));
    this.change([made.change], by);
    return keyOfCode(made.code);
  }

  /** Answers a Pi that asks to join with a code. */
  answer(code: Identity, joiner = newIdentity(), name = "new") {
    return this.members.admit(joiner.id, signPermit(this.root.id, code, joiner.id, [name]));
  }

  /** Lets a new Pi in. */
  admit(name: string, code = this.newCode()): TrustedPi {
    const identity = newIdentity();
    const admitted = this.answer(code, identity, name);
    assert.ok(admitted.ok, JSON.stringify(admitted));
    const joined = new TrustedPi(this.root, name, identity, admitted.value);
    meet([this, joined]);
    return joined;
  }

  /** Removes a Pi as the page does. */
  remove({ id }: TrustedPi, by = this.root, keep?: readonly TrustedPi[]) {
    const choice = { signer: by.id, keep: keep?.map((one) => one.id) };
    const planned = removal(this.members.documents(), id, choice);
    this.members.checkRemovals(planned.changes);
    const history = lastHistoryChange(this.root.id, id, this.members.history(id));
    this.change([history, ...planned.changes], by);
    this.change(
      planned.leftOut.map(({ change }) => change),
      by,
    );
    return planned;
  }

  /** Writes entries of a removed Pi that stay valid, as the driver does. */
  private copySurvivors(): void {
    for (const { survivors } of this.replica.takeRetired()) {
      if (this.replica.isRetired(this.id)) return;
      const kept = tables.kept(this.replica, this.id, survivors);
      for (const { key, value } of kept) this.write(key, value);
    }
  }
}

/** A Pi that a hacked or stolen one lets in without any check. */
export function smuggle(
  by: Pick<TrustedPi, "root" | "identity" | "credential" | "replica">,
  code: Identity,
  { identity = newIdentity(), names = ["mole"] } = {},
): TrustedPi {
  const { root, credential, replica } = by;
  const admitter = { office: root.id, signer: by.identity, credential, replica };
  const permit = signPermit(root.id, code, identity.id, names);
  const issued = issueCredential(admitter, identity.id, permit, 0) ?? assert.fail("too long");
  return new TrustedPi(root, "mole", identity, issued);
}

/** Exchanges all entries between those Pis that accept each other. */
export function meet(all: readonly TrustedPi[]): void {
  for (let round = 0; round < 3; round++) {
    for (const one of all) {
      for (const other of all) if (one !== other && one.links(other)) one.hear(other);
    }
  }
}
