// Notes what happens in a history, and checks the promises about access at its end.
import assert from "node:assert/strict";
import { base64urlnopad } from "@scure/base";
import type { Key } from "#api/client/keys";
import type { NodeId } from "#base/id";
import { tables } from "#daemon/features";
import { administrator } from "#feature/writers";
import { phoneTable } from "#office/network/tables";
import { settingsTable } from "#office/settings/tables";
import { signPermit } from "#trust/members/credential";
import { type HistoryPi, keyOf } from "./office.ts";
import { SETTINGS } from "./steps.ts";

const STRANGER = keyOf(new Uint8Array(32).fill(9)).id;

/** A link, a join code or a Pi. */
export interface Subject {
  readonly name: string;
  readonly id: NodeId;
  hasAccess(at: HistoryPi): boolean;
}

interface Removal {
  readonly signer: NodeId;
  /** The key of its row. */
  readonly key: string;
  readonly subjects: readonly Subject[];
  /** Undefined: the hacked Pi, which may drop it. */
  readonly carrier: HistoryPi | undefined;
}

/** The writes that the owner's Pi applies for each setting, and all that it has applied so far. */
export interface Moment {
  readonly held: readonly string[];
  readonly old: ReadonlySet<unknown>;
}

interface Write {
  readonly signer: NodeId;
  readonly shown: string;
  /** No honest Pi takes it, and the owner can sign it again only with a lower version. */
  readonly isTooFarAhead: boolean;
}

export const linkSubject = (name: string, id: NodeId): Subject => ({
  name,
  id,
  hasAccess: (at) => at.callerWith(id).ok,
});

export const piSubject = (pi: HistoryPi): Subject => ({
  name: pi.name,
  id: pi.id,
  hasAccess: (at) => at.admits(pi) || at.replica.state(pi.id) !== undefined,
});

/** A key that the thief of a Pi admits with another code. */
export const smuggledSubject = (pi: HistoryPi, code: Key): Subject => ({
  name: `a key of ${pi.name}`,
  id: STRANGER,
  hasAccess: (at) => at.admits({ id: STRANGER, credential: pi.smuggle(STRANGER, code) }),
});

/** A Pi that asks to join with the code, and one that `member` has let in unseen. */
export function codeSubject(name: string, code: Key, member: HistoryPi): Subject {
  const unseen = { id: STRANGER, credential: member.smuggle(STRANGER, code) };
  const permit = signPermit(member.context.meshId, code, STRANGER, []);
  const hasAccess = (at: HistoryPi) =>
    at.admits(unseen) || at.context.members.admit(STRANGER, permit).ok;
  return { name, id: code.id, hasAccess };
}

/** A write is known by its salt, which stays when the owner signs it again. */
function writeAt({ replica }: HistoryPi, setting: string): string {
  const signed = settingsTable.winner(replica, settingsTable.entryKey(setting))?.signed;
  return signed === undefined ? "never set" : base64urlnopad.encode(signed.salt);
}

export class Promises {
  /** The keys of the people who are removed now. */
  readonly dismissed = new Set<NodeId>();
  readonly removals: Removal[] = [];
  readonly expired: Subject[] = [];
  /** The MAC addresses that were registered with a right that has ended since. */
  readonly phones: string[] = [];
  /** The people who signed each link and code. The owner signs a link that she keeps. */
  private readonly granters = new Map<Subject, Set<NodeId>>();
  private readonly writes = new Map<string, Write>();
  /** The removals and the writes that have counted on the owner's Pi. */
  private readonly counted = new Set<Removal | string>();
  /** The state of the owner's Pi at the last removal of a person. */
  private atRemoval: Moment | undefined;
  /** All that a person has signed counts again when she comes back. */
  private readonly returned = new Set<NodeId>();

  constructor(private readonly home: HistoryPi) {}

  noteGrant(subject: Subject, signer: NodeId): void {
    this.granters.set(subject, (this.granters.get(subject) ?? new Set()).add(signer));
  }

  /** A person's new key takes over the links and codes that `isHers` accepts. */
  noteNewKey(old: NodeId, next: NodeId, isHers: (subject: Subject) => boolean): void {
    for (const [subject, signers] of this.granters) {
      if (signers.has(old) && isHers(subject)) signers.add(next);
    }
  }

  noteWrite(salt: string, write: Write): void {
    this.writes.set(salt, write);
  }

  /** Call it whenever the owner's Pi may have changed. */
  look(): void {
    const { replica } = this.home;
    for (const setting of SETTINGS) this.counted.add(writeAt(this.home, setting));
    for (const removal of this.removals) {
      const { key } = removal;
      if (tables.registerOf(key)?.winner(replica, key)?.value) this.counted.add(removal);
    }
  }

  now(): Moment {
    this.look();
    const held = SETTINGS.map((setting) => writeAt(this.home, setting));
    return { held, old: new Set(this.counted) };
  }

  /** At `moment`, the owner's Pi stopped taking this person's changes. */
  noteDismissal(person: NodeId, moment: Moment): void {
    this.dismissed.add(person);
    this.atRemoval = moment;
  }

  noteReturn(person: NodeId): void {
    this.dismissed.delete(person);
    this.returned.add(person);
  }

  /** The first thing on which a Pi differs from the owner's. Undefined if all agree. */
  disagreement(pis: readonly HistoryPi[]): string | undefined {
    const wanted = viewOf(this.home);
    for (const pi of pis) {
      const view = viewOf(pi);
      const lacked = wanted.find((line) => !view.includes(line));
      if (lacked) return `${pi.name} lacks ${lacked}`;
      const extra = view.find((line) => !wanted.includes(line));
      if (extra) return `only ${pi.name} has ${extra}`;
    }
    return undefined;
  }

  /** `pis` are the honest ones that are still in the office. Returns how many subjects it tried. */
  check(pis: readonly HistoryPi[]): number {
    assert.equal(this.disagreement(pis), undefined);
    this.checkSettings();

    const remains = (person: NodeId) => !this.dismissed.has(person);
    const hasArrived = ({ signer, carrier }: Removal) =>
      remains(signer) && carrier !== undefined && pis.includes(carrier);
    const ended = new Set([
      ...this.expired,
      ...this.removals
        .filter((one) => this.counted.has(one) || hasArrived(one))
        .flatMap(({ subjects }) => subjects),
      ...[...this.granters].flatMap(([subject, all]) => ([...all].some(remains) ? [] : subject)),
    ]);
    for (const pi of pis) {
      for (const person of this.dismissed) {
        assert.ok(!administrator(pi.replica, person), `${pi.name} obeys a removed person`);
      }
      for (const mac of this.phones) {
        assert.ok(phoneTable.get(pi.replica, mac), `${pi.name} has lost the phone ${mac}`);
      }
      for (const { name, hasAccess } of ended) {
        assert.ok(!hasAccess(pi), `${name} has access at ${pi.name}`);
      }
    }
    return ended.size;
  }

  checkSettings(): void {
    if (this.atRemoval === undefined) return;

    const { held, old } = this.atRemoval;
    const shown = (salt = "") => this.writes.get(salt)?.shown ?? salt;
    for (const [at, salt] of this.now().held.entries()) {
      const signer = this.writes.get(salt)?.signer;
      const remains = signer !== undefined && !this.dismissed.has(signer);
      const mayBeOld = this.writes.get(held[at] ?? "")?.isTooFarAhead;
      const isChanged = remains && (!old.has(salt) || this.returned.has(signer) || mayBeOld);
      const complaint = `${SETTINGS[at]} is ${shown(salt)}, and was ${shown(held[at])}`;
      assert.ok(salt === held[at] || isChanged, complaint);
    }
  }
}

/** The members of a Pi, and its changes in force. */
function viewOf({ replica }: HistoryPi): readonly string[] {
  const changes = tables.registers.flatMap((table) =>
    table.winners(replica).map(({ signed, who }) => {
      return `${signed?.key} ${signed?.json} by ${who} ${signed?.version}`;
    }),
  );
  return [...changes, ...[...replica.origins()].map(({ origin }) => `the Pi ${origin}`)];
}
