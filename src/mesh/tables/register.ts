import * as v from "valibot";
import { equalBytes, utf8 } from "#base/bytes/bytes";
import { bytesToSign, type Change, type SignedChange, valueHash } from "#base/change";
import { keyOfNodeId, type NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { err, ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { type InputMistake, mistakeOf, reason } from "#base/settings/mistake";
import { parseJson } from "#base/text/json";
import type { Millis } from "#base/time/time";
import { isSameWrite, replacing } from "../protocol/crdt/versioned-register.ts";
import { type Entry, KEY_BYTES_MAX } from "../protocol/replica/entry.ts";
import { tableNameOf } from "../protocol/replica/keys-by-table.ts";
import { SHARES } from "../protocol/replica/origin-limits.ts";
import type { Replica } from "../protocol/replica/replica.ts";
import {
  decodeWrite,
  encodeSigned,
  JSON_BYTES_MAX,
  orderRecord,
  type StoredWrite,
  strongestFirst,
  WHO_BYTES_MAX,
  writeRecord,
} from "./register-write.ts";
import {
  explainWriteFailure,
  KeyedTable,
  type Table,
  type TableDeclaration,
  type ToWrite,
  type WriteContext,
} from "./table.ts";

/** Deeper values are invalid, so that no code that walks one can overflow the stack. */
const JSON_DEPTH_MAX = 16;

/** The person who signed a write. */
export interface Author {
  readonly role: "administrator" | "link";
  readonly name: string;
  readonly key: NodeId;
}

/** A valid key with its new value. Undefined: a deletion. */
export interface Written<K, V> {
  readonly key: K;
  readonly value: V | undefined;
}

/** The rule for who may write a register. It depends on replicated data only, never on a clock. */
export interface Writers<K, V> {
  /** Whether an entry with this key can change the answers below. */
  dependsOn(entryKey: string): boolean;
  /** The holder of a key, if she may make this write. */
  author(replica: Replica, signer: NodeId, write: Written<K, V>): Author | undefined;
  /** Whether a write needs no signature. Any Pi can make such a write. Missing: all need one. */
  visitor?(replica: Replica, write: Written<K, V>): boolean;
  /**
   * Whether a stored write goes on counting, as unsigned, once its writer has no access. Only the
   * Pi that takes the request checks the right to make it.
   */
  outlastsAccess?(write: Written<K, V>): boolean;
}

export interface RegisterDeclaration<K, V> extends TableDeclaration<K>, Pick<Table, "takesBack"> {
  /**
   * Checks a value, for writers and readers alike. It must accept its own output as JSON. Use a
   * function if it depends on the key.
   */
  readonly schema: v.GenericSchema<unknown, V> | ((key: K) => v.GenericSchema<unknown, V>);
  readonly writers: NoInfer<Writers<K, V>>;
  /**
   * By default, the log and the list of a person's changes have only the key. "with value" is for
   * values without people's names, and leaves out private keys. "while in force" shows a name until
   * it is replaced. "never" is for keys that are about a person. All others need a sentence in
   * `office/access/shared/deeds.ts`.
   */
  readonly log?: "with value" | "while in force" | "never";
  /**
   * Whether a key holds a name or a secret. All Pis drop its replaced values, also from the entries
   * of a Pi that is off, and wipe them from their files. So such a value does not come back when
   * its successor no longer counts.
   */
  isPrivate?(key: NoInfer<K>): boolean;
  /** Names the part of a value that makes it too long. The value is not yet checked. */
  readonly whyTooLong?: (value: unknown, excessBytes: number) => InputMistake | undefined;
  /** A valid row. The tests run the laws of registers with it. */
  readonly example: NoInfer<{ readonly key: K; readonly value: V }>;
}

/** A write that readers apply, and that no other one replaced. */
export interface RegisterWrite<K, V> extends Written<K, V> {
  /** The Pi whose entry holds it. */
  readonly by: NodeId;
  /** Undefined: a visitor. */
  readonly author: Author | undefined;
  /** The author's name. For a visitor it is what the Pi says, which proves nothing. */
  readonly who: string | undefined;
  /** When it was made, by the clock of a Pi. */
  readonly wallMs: Millis;
  /** Undefined: a visitor's write. */
  readonly signed: SignedChange | undefined;
}

/** The current value of a key. */
export interface RegisterRow<K, V> extends RegisterWrite<K, V> {
  readonly value: V;
  /** The writes that were made at the same time and lost, strongest first. */
  readonly concurrent: readonly RegisterWrite<K, V>[];
}

/** A stored write with its key and value. They are missing if one of them is invalid. */
interface Parsed<K, V> extends StoredWrite {
  readonly written: Written<K, V> | undefined;
}

/** A stored write that readers apply. */
interface Allowed<K, V> extends Parsed<K, V> {
  readonly shown: RegisterWrite<K, V>;
}

/** The result for one key. */
interface Decided<K, V> {
  readonly winner: Allowed<K, V>;
  /** Undefined if the winner is a deletion. */
  readonly row: RegisterRow<K, V> | undefined;
}

/** Declares what people set through any Pi. */
export function register<K, V>(declaration: RegisterDeclaration<K, V>): Register<K, V> {
  return new Register(declaration);
}

export type AnyRegister = Register<unknown, unknown>;

/**
 * A map from key to a JSON value that people write through any Pi.
 *
 * Every reader checks each write: its value by `schema`, and its signature by `writers`. A write
 * that fails is stored, but is not applied and replaces nothing. It is judged again when the data
 * behind `writers` changes. A write replaces all writes that its Pi knew, survives the removal of
 * that Pi, and is on the disk when the call returns.
 */
export class Register<K, V> extends KeyedTable<K> implements Table {
  readonly takesBack: Table["takesBack"];
  readonly example: RegisterDeclaration<K, V>["example"];
  readonly writers: Writers<K, V>;
  readonly log: RegisterDeclaration<K, V>["log"];
  private readonly schema: RegisterDeclaration<K, V>["schema"];
  private readonly whyTooLong: RegisterDeclaration<K, V>["whyTooLong"];
  privateKeys?(key: K): boolean;

  constructor(declaration: RegisterDeclaration<K, V>) {
    super(declaration);
    this.takesBack = declaration.takesBack;
    this.example = declaration.example;
    this.writers = declaration.writers;
    this.log = declaration.log;
    this.schema = declaration.schema;
    this.whyTooLong = declaration.whyTooLong;
    if (declaration.isPrivate) this.privateKeys = declaration.isPrivate;
  }

  /** Use this instead of `has` to notice changes: rows also change with who may write them. */
  override isChangedBy(entryKey: string): boolean {
    return this.has(entryKey) || this.writers.dependsOn(entryKey);
  }

  get(replica: Replica, key: K): V | undefined {
    return this.row(replica, key)?.value;
  }

  /** The value of a key with its writer. The same object until it may have changed. */
  row(replica: Replica, key: K): RegisterRow<K, V> | undefined {
    return this.current(replica).get(this.entryKey(key))?.row;
  }

  /** All keys that have a value, in the same order on all Pis. The same list until one changes. */
  rows(replica: Replica): readonly RegisterRow<K, V>[] {
    const decided = this.current(replica);
    const index = this.indexOf(replica);
    index.sorted ??= [...decided.keys()].sort().flatMap((key) => decided.get(key)?.row ?? []);
    return index.sorted;
  }

  /** The winning write of an entry's key, also if it is a deletion. */
  winner(replica: Replica, entryKey: string): RegisterWrite<K, V> | undefined {
    return this.current(replica).get(entryKey)?.winner.shown;
  }

  /** The winning write of each key, deletions too. */
  winners(replica: Replica): readonly RegisterWrite<K, V>[] {
    return [...this.current(replica).values()].map(({ winner }) => winner.shown);
  }

  /** The valid changes of this table among some changes. */
  writtenBy(changes: readonly Change[]): Written<K, V>[] {
    return changes.flatMap(({ key, value }) => {
      const parsed = this.has(key) ? this.parse(key, JSON.stringify(value)) : undefined;
      return parsed?.ok ? parsed.value : [];
    });
  }

  /** Sets a value for a visitor, whom `who` names. Refuses what readers would not apply. */
  setAsVisitor(context: WriteContext, key: K, value: V, who?: string): Result<void, WriteRefusal> {
    return this.vouch(context, key, JSON.stringify(value), who);
  }

  /** Deletes the value of a key for a visitor. Does nothing if it has none. */
  deleteAsVisitor(context: WriteContext, key: K, who?: string): Result<void, WriteRefusal> {
    context.mesh.mergeFormerIncarnation();
    if (this.row(context.replica, key) === undefined) return ok(undefined);
    return this.vouch(context, key, undefined, who);
  }

  /** Deletes this Pi's entry for a key, to free its space, unless its write is in force. */
  discard({ mesh, replica, self }: WriteContext, entryKey: string): void {
    if (this.winner(replica, entryKey)?.by !== self) mesh.write(entryKey, undefined, "durable");
  }

  /** The `order` for a new signed change of a key, and the version that it must be higher than. */
  nextOrder(context: WriteContext, entryKey: string): { after: number; order: Uint8Array } {
    const { mesh, replica, clock } = context;
    // An earlier incarnation of this node, known only to other nodes, may have written it too.
    mesh.mergeFormerIncarnation();
    const writes = this.knownWrites(replica, entryKey);
    const signed = this.allowed(replica, writes).filter((write) => write.signed);
    return {
      after: Math.max(0, ...signed.map(({ version }) => version)),
      order: orderRecord.encode({ ...replica.tick(clock.wallMs()), ...replacing(writes) }),
    };
  }

  /**
   * Checks a signed change as readers will. Refuses with 422 if it is invalid, 403 if the signer
   * may not make it, and 409 if a newer write replaces it.
   */
  check(context: WriteContext, change: SignedChange): Result<RegisterWrite<K, V>, WriteRefusal> {
    const { self, replica } = context;
    const valid = this.parse(change.key, change.json);
    if (!valid.ok) return valid;
    const stored = this.read({ origin: self, key: change.key, value: encodeSigned(change) });
    const [allowed] = this.allowed(replica, stored === undefined ? [] : [stored]);
    if (allowed?.signed === undefined) return err(notAllowed(change.key));
    const known = this.allowed(replica, this.knownWrites(replica, change.key));
    const [winner] = strongestFirst([...known, allowed]);
    if (isSameSignature(winner, allowed)) return ok(allowed.shown);
    return err({ status: 409, detail: `${change.key} was changed meanwhile: try again` });
  }

  /** Stores a signed change that passes `check`. Storing it again changes nothing. */
  carry(context: WriteContext, change: SignedChange): Result<void, WriteRefusal> {
    const checked = this.check(context, change);
    if (!checked.ok) return checked;
    const winner = this.current(context.replica).get(change.key)?.winner;
    const isOrphan = this.indexOf(context.replica).orphans.has(change.key);
    if (!isOrphan && isSameSignature(winner, checked.value)) return ok(undefined);
    const { key, author } = checked.value;
    const value = encodeSigned(change);
    if (value && author?.role === "link") return this.writeForGuest(context, key, value);
    return this.write(context, key, value, "durable");
  }

  /** The writes of private keys in the entries of all Pis, whether they count or not. */
  privateWrites(replica: Replica): readonly (StoredWrite & { readonly key: string })[] {
    return [...replica.live(`${this.name}/`)].flatMap(({ entry }) => {
      const write = this.isPrivate(entry.key) ? this.read(entry) : undefined;
      return write === undefined ? [] : { ...write, key: entry.key };
    });
  }

  /** Whether an entry has a private value that a write which counts has replaced. */
  isWithdrawn(entry: Entry, replica: Replica): boolean {
    const write = this.isPrivate(entry.key) ? this.read(entry) : undefined;
    if (write?.value === undefined) return false;
    const counting = strongestFirst(this.allowed(replica, this.knownWrites(replica, entry.key)));
    return counting.some((later) => {
      const [stays, other] = strongestFirst([later, write]);
      return stays === later && other === undefined && !isSameWrite(later, write);
    });
  }

  isPrivate(entryKey: string): boolean {
    const key = this.privateKeys && this.keyOf(entryKey);
    return key !== undefined && this.privateKeys?.(key) === true;
  }

  isValid(entry: Entry): boolean {
    return this.read(entry)?.written !== undefined;
  }

  /**
   * Whether no honest Pi writes this entry: it lacks a signature that the table needs, or has a
   * false one of somebody who may write. An unknown key or a newer schema is no forgery.
   */
  isForged(replica: Replica, entry: Entry): boolean {
    const stored = this.read(entry);
    if (stored?.written === undefined) return false;
    if (stored.signed === undefined) return this.writers.visitor === undefined;
    const author = this.writers.author(replica, stored.signed.signer, stored.written);
    return author !== undefined && !isGenuine(replica, stored.signed);
  }

  /** The signed writes that still count, but that their Pi withdrew. Some Pi has to copy them. */
  orphans(replica: Replica): readonly ToWrite[] {
    this.current(replica);
    return [...this.indexOf(replica).orphans].map(([key, value]) => ({ key, value }));
  }

  /**
   * Applies a signed write that takes something back, although its Pi is refused. Returns whether
   * it is the new winner of its key. It is an orphan then.
   */
  rescue(replica: Replica, entry: Entry): boolean {
    const write = this.takesBack ? this.read(entry) : undefined;
    const winner = () => this.current(replica).get(entry.key)?.winner;
    if (write?.signed === undefined || isSameSignature(winner(), write)) return false;
    this.decide(replica, entry.key, [write]);
    if (!isSameSignature(winner(), write)) return false;
    replica.notifyKey(entry.key);
    return true;
  }

  /**
   * Copies the removed Pi's writes that still count, deletions too. A copy is the same write as its
   * original, so a later write replaces it even if this Pi has not heard of that one yet.
   */
  readonly kept = (replica: Replica, self: NodeId, entries: readonly Entry[]): ToWrite[] =>
    entries.flatMap((entry) => {
      const [removed] = this.allowed(replica, [this.read(entry) ?? []].flat());
      if (removed === undefined) return [];
      // Other tables are judged by this one before the copies are written.
      if (removed.signed) this.decide(replica, entry.key, [removed]);
      const stored = this.storedWrites(replica, entry.key).filter(({ by }) => by !== removed.by);
      const others = this.allowed(replica, stored);
      const rivals = strongestFirst([...others, removed]);
      if (others.some((one) => isSameWrite(one, removed)) || !rivals.includes(removed)) return [];
      // This Pi has one entry for the key. If its own write counts too, the stronger one stays.
      const both = [removed, ...others.filter(({ by }) => by === self)];
      const [stays = removed] = rivals.filter((one) => both.includes(one));
      if (stays.signed) return [{ key: entry.key, value: stays.bytes }];
      const { seen, below } = replacing(both);
      const { stamp, version, value: json, who, origin } = stays;
      const copyOf = origin === self ? undefined : keyOfNodeId(origin);
      const value = writeRecord.encode({ ...stamp, version, seen, below, json, who, copyOf });
      return [{ key: entry.key, value }];
    });

  private vouch(
    context: WriteContext,
    key: K,
    json: string | undefined,
    who: string | undefined,
  ): Result<void, WriteRefusal> {
    const { mesh, replica, clock } = context;
    const entryKey = this.entryKey(key);
    const valid = this.parse(entryKey, json);
    if (!valid.ok) return valid;
    mesh.mergeFormerIncarnation();
    if (!this.writers.visitor?.(replica, valid.value)) return err(notAllowed(entryKey));
    const value = writeRecord.encode({
      ...replica.tick(clock.wallMs()),
      ...replacing(this.knownWrites(replica, entryKey)),
      json,
      who: who !== undefined && utf8(who).length <= WHO_BYTES_MAX ? who : undefined,
    });
    return this.writeForGuest(context, key, value);
  }

  /** Writes for a link or a visitor. The last part of a Pi's space is for administrators. */
  private writeForGuest(context: WriteContext, key: K, value: Uint8Array) {
    const own = context.replica.state(context.self);
    const isFull = own?.hasRoom(this.entryKey(key), value.length, SHARES.guests) === false;
    return isFull
      ? err(explainWriteFailure("too-many"))
      : this.write(context, key, value, "durable");
  }

  /** Checks the key of an entry, and its value as JSON. The error is for the writer. */
  parse(entryKey: string, json: string | undefined): Result<Written<K, V>, WriteRefusal> {
    const { schema } = this;
    const wrong = (detail: string) => err(invalid(entryKey, detail));
    const key = this.keyOf(entryKey);
    if (key === undefined || utf8(entryKey).length > KEY_BYTES_MAX) return wrong("not a valid key");
    if (json === undefined) return ok({ key, value: undefined });

    const excessBytes = utf8(json).length - JSON_BYTES_MAX;
    if (excessBytes > 0) {
      const mistake = this.whyTooLong?.(parseJson(json), excessBytes);
      if (mistake !== undefined) return err(invalid(entryKey, mistake.detail, mistake));
      const why = reason("byte-length", { max: JSON_BYTES_MAX });
      return err(invalid(entryKey, `longer than ${JSON_BYTES_MAX} bytes`, why));
    }

    try {
      const input: unknown = JSON.parse(json);
      if (!isBounded(input, JSON_DEPTH_MAX))
        return wrong("nested too deeply, or a number too large");
      const parsed = v.safeParse(typeof schema === "function" ? schema(key) : schema, input);
      if (parsed.success) return ok({ key, value: parsed.output });
      const [issue] = parsed.issues;
      return err(invalid(entryKey, issue.message, mistakeOf(issue)));
    } catch {
      return wrong("not a valid value");
    }
  }

  private readonly read = oncePer(
    (entry: Pick<Entry, "origin" | "key" | "value">): Parsed<K, V> | undefined => {
      const stored = decodeWrite(entry);
      if (stored === undefined) return undefined;
      const parsed = this.parse(entry.key, stored.value);
      return { ...stored, written: parsed.ok ? parsed.value : undefined };
    },
  );

  /** The writes that readers apply. Every write is judged here, and nowhere else. */
  private allowed(replica: Replica, writes: readonly Parsed<K, V>[]): Allowed<K, V>[] {
    return writes.flatMap((write) => {
      const { written, by, stamp } = write;
      if (written === undefined) return [];

      const author = write.signed && this.writers.author(replica, write.signed.signer, written);
      const outlasts = author === undefined && this.writers.outlastsAccess?.(written);
      const signed = outlasts ? undefined : write.signed;
      const isAllowed = signed
        ? author !== undefined && !isHeldBack(replica, signed) && isGenuine(replica, signed)
        : outlasts || this.writers.visitor?.(replica, written);
      if (!isAllowed) return [];

      const who = author?.name ?? write.who;
      const shown = { ...written, by, author, who, wallMs: stamp.wallMs, signed };
      return { ...write, signed, shown };
    });
  }

  private entryKeys(replica: Replica): string[] {
    return [...replica.origins()].flatMap(({ keys }) => [...keys.of(this.name)]);
  }

  private storedWrites(replica: Replica, entryKey: string): Parsed<K, V>[] {
    return [...replica.origins()].flatMap(({ held }) => {
      const entry = held.get(entryKey)?.entry;
      return (entry && this.read(entry)) ?? [];
    });
  }

  /** The stored writes of a key, and its winner if that is an orphan. */
  private knownWrites(replica: Replica, entryKey: string): Parsed<K, V>[] {
    const winner = this.current(replica).get(entryKey)?.winner;
    const isOrphan = winner !== undefined && this.indexOf(replica).orphans.has(entryKey);
    return [...this.storedWrites(replica, entryKey), ...(isOrphan ? [winner] : [])];
  }

  /** The results by the keys of their entries. Only keys that changed are decided again. */
  private current(replica: Replica): ReadonlyMap<string, Decided<K, V>> {
    const index = this.indexOf(replica);
    const { changed, decided, causes } = index;
    // Junk in another register changes none of its winners, so it causes no work here.
    for (const name of causes) {
      causes.delete(name);
      const other = registersOf(replica).get(name);
      if (other === undefined) index.haveWritersChanged = true;
      else other.current(replica);
    }
    if (index.haveWritersChanged) {
      index.haveWritersChanged = false;
      for (const key of [...this.entryKeys(replica), ...decided.keys()]) changed.add(key);
    }
    for (const entryKey of changed) {
      changed.delete(entryKey);
      this.decide(replica, entryKey, []);
    }
    return decided;
  }

  /** A signed winner stays in the race after its entry is gone, so its Pi can't undo it. */
  private decide(replica: Replica, entryKey: string, gone: readonly Parsed<K, V>[]): void {
    const index = this.indexOf(replica);
    const stored = this.allowed(replica, this.storedWrites(replica, entryKey));
    const before = index.decided.get(entryKey)?.winner;
    const candidates = [...gone, ...(before === undefined ? [] : [before])];
    const orphans = this.allowed(
      replica,
      candidates.filter((one) => one.signed && !stored.some((held) => isSameSignature(held, one))),
    );
    const [winner, ...losers] = strongestFirst([...stored, ...orphans]);
    index.sorted = undefined;
    if (winner && orphans.includes(winner)) index.orphans.set(entryKey, winner.bytes);
    else index.orphans.delete(entryKey);
    if (winner?.bytes !== before?.bytes && !(before && isSameSignature(winner, before))) {
      for (const other of registersOf(replica).values()) {
        if (other.writers.dependsOn(entryKey)) other.indexOf(replica).haveWritersChanged = true;
      }
    }
    if (winner === undefined) return void index.decided.delete(entryKey);
    const { shown } = winner;
    const concurrent = losers.filter((one) => stored.includes(one)).map((one) => one.shown);
    const row =
      shown.value === undefined ? undefined : { ...shown, value: shown.value, concurrent };
    index.decided.set(entryKey, { winner, row });
  }

  private readonly indexOf = oncePer((replica: Replica): RowIndex<K, V> => {
    const index: RowIndex<K, V> = {
      changed: new Set(),
      causes: new Set(),
      haveWritersChanged: true,
      decided: new Map(),
      orphans: new Map(),
      sorted: undefined,
    };
    replica.onKeyChange([this], (key) => {
      if (this.has(key)) index.changed.add(key);
      if (this.writers.dependsOn(key)) index.causes.add(tableNameOf(key));
    });
    registersOf(replica).set(this.name, this as AnyRegister);
    return index;
  });
}

interface RowIndex<K, V> {
  readonly changed: Set<string>;
  /** The tables behind `writers` that have new entries. */
  readonly causes: Set<string>;
  haveWritersChanged: boolean;
  readonly decided: Map<string, Decided<K, V>>;
  /** The signed winners that no entry holds any more, by key. */
  readonly orphans: Map<string, Uint8Array>;
  sorted: readonly RegisterRow<K, V>[] | undefined;
}

/** The registers that were read from a replica, by their names. */
const registersOf = oncePer((_: Replica) => new Map<string, AnyRegister>());

/**
 * The signers whom this Pi is about to remove, each with the signatures that still count, by the
 * keys of their entries. See `office/access/holds.ts`.
 */
export const heldSigners = oncePer((_: Replica) => new Map<NodeId, Map<string, Uint8Array>>());

function isHeldBack(replica: Replica, { signer, key, signature }: SignedChange): boolean {
  const counting = heldSigners(replica).get(signer);
  return counting !== undefined && !equalBytes(counting.get(key) ?? new Uint8Array(), signature);
}

const verified = new WeakMap<SignedChange, boolean>();

/** Whether the signer signed this change for the replica's office. Each is verified only once. */
function isGenuine(replica: Replica, change: SignedChange): boolean {
  const { signatures, hash } = replica.ports;
  if (signatures === undefined) return false;
  const isSigned =
    verified.get(change) ??
    signatures.verify(
      change.signer,
      bytesToSign(signatures.office, change, valueHash(change, hash)),
      change.signature,
    );
  verified.set(change, isSigned);
  return isSigned;
}

type MaybeSigned = Pick<StoredWrite, "signed">;

function isSameSignature(left: MaybeSigned | undefined, right: MaybeSigned): boolean {
  if (left?.signed === undefined || right.signed === undefined) return false;
  return equalBytes(left.signed.signature, right.signed.signature);
}

export function notAllowed(entryKey: string): WriteRefusal {
  return { status: 403, detail: `you may not change ${entryKey}: sign in as an administrator` };
}

function invalid(
  entryKey: string,
  detail: string,
  known: Partial<InputMistake> = {},
): WriteRefusal {
  const place = [...entryKey.split("/"), ...(known.place ?? [])];
  return { status: 422, detail: `${entryKey}: ${detail}`, errors: [{ detail, ...known, place }] };
}

/** Whether a JSON value has at most `depth` levels, and only finite numbers. */
function isBounded(value: unknown, depth: number): boolean {
  if (typeof value === "number") return Number.isFinite(value);
  if (typeof value !== "object" || value === null) return true;
  return depth > 0 && Object.values(value).every((inner) => isBounded(inner, depth - 1));
}
