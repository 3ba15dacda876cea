// The log of who changed what through which Pi. A row holds the signed change, which readers check.
// So a hacked Pi can leave out what came through it, but can't invent an administrator's change.

import { equalBytes } from "#base/bytes/bytes";
import {
  bytesToSign,
  linkRevocation,
  SALT_BYTES,
  type SignedChange,
  valueHash,
} from "#base/change";
import { type NodeId, nodeIdOfKey } from "#base/id";
import type { Stamp } from "#base/time/hlc";
import { instant } from "#feature/fields";
import { administrator, linkTable } from "#feature/writers";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { AnyRegister } from "#mesh/tables/register";
import {
  decodeWrite,
  encodeSigned,
  type StoredWrite,
  writeRecord,
} from "#mesh/tables/register-write";
import { ownersByMac } from "../network/owners.ts";
import { nodeName } from "../nodes/nodes.ts";
import { BY_MQTT } from "../people/phones.ts";
import { isIpAddress } from "../people/shared/visitor-address.ts";
import { isLost } from "./lost-changes.ts";
import type { LogDocument } from "./schemas.ts";
import { LOG_SLOTS, logTable } from "./tables.ts";

/** The newest rows that one answer has. Each costs the check of a signature. */
const SHOWN_MAX = 500;
/** The rows in one ring of all Pis together. Full logs must not fill a replica (`capacity.ts`). */
const OFFICE_ROWS_MAX = 2_000;
/** Takes the place of the hash in a visitor's change, which has no signature. */
const NO_HASH = Uint8Array.of(0);
const UNNAMED: LoggedAuthor = { kind: "former", who: null };

/** Whether the log keeps the values of a key. It never keeps a private one. */
export function logsValue(table: AnyRegister, key: string): boolean {
  return table.log === "with value" && !table.isPrivate(key);
}

/** Logs the writes of keys that this Pi has just stored. A full disk only costs their rows. */
export function logWrites(context: NodeContext, keys: readonly string[]): void {
  // The rows are saved at once, because one can be the only trace of a lost change.
  if (keys.length > 0) context.mesh.writeTogether(() => writeRows(context, keys));
}

function writeRows(context: NodeContext, keys: readonly string[]): void {
  const { mesh, replica, self } = context;
  for (const key of keys.slice(-LOG_SLOTS)) {
    const table = mesh.tables.registerOf(key);
    const entry = replica.get(self, key)?.entry;
    const stored = entry && decodeWrite(entry);
    const fields = stored && writeRecord.decode(stored.bytes);
    if (stored === undefined || !fields?.ok || !table || table.log === "never") continue;
    const { signed } = stored;
    const of = signed && administrator(replica, signed.signer) ? "administrators" : "others";
    const own = logTable.rowsIn(replica.state(self)).filter((row) => row.key.of === of);
    const count = Math.max(0, ...own.map(({ value }) => value.count)) + 1;
    const slot = { of, slot: freeSlot(context, own) } as const;
    const name = (signed && holderOf(signed.signer, replica)?.who) ?? undefined;
    if (logsValue(table, key) || stored.value === undefined) {
      logTable.set(context, slot, { count, key, write: stored.bytes, name });
      continue;
    }
    const unsalted = signed && { ...signed, salt: new Uint8Array(SALT_BYTES) };
    const write = writeRecord.encode({ ...fields.value, json: undefined, signed: unsalted });
    const hash = signed ? valueHash(signed, replica.ports.hash) : NO_HASH;
    logTable.set(context, slot, { count, key, write, hash, name });
  }
}

/** The rows that each of so many Pis keeps in one ring. Every Pi stores the rings of all. */
export function ringSize(pis: number): number {
  return Math.min(LOG_SLOTS, Math.ceil(OFFICE_ROWS_MAX / pis));
}

/** The slot for a new row. In a full ring it is that of the oldest row that still fits. */
function freeSlot(context: NodeContext, ring: ReturnType<typeof logTable.rowsIn>): number {
  const size = ringSize([...context.replica.origins()].length);
  const newestFirst = ring.toSorted((left, right) => right.value.count - left.value.count);
  for (const { key } of newestFirst.slice(size)) logTable.delete(context, key);

  const oldest = newestFirst[size - 1];
  if (oldest !== undefined) return oldest.key.slot;

  const taken = new Set(ring.map(({ key }) => key.slot));
  let slot = 0;
  while (taken.has(slot)) slot += 1;
  return slot;
}

interface Logged {
  readonly table: AnyRegister;
  readonly key: string;
  readonly write: StoredWrite;
  readonly hash?: Uint8Array | undefined;
  /** The signer, as the row's Pi knew her. */
  readonly author: LoggedAuthor;
}

/** Newest first. A signed change that is in force is there even if its Pi's rows are gone. */
export function readLog(context: NodeContext): LogDocument[] {
  const { mesh, replica } = context;
  const logged = logTable.rows(replica).map(({ origin, key, value }) => {
    const kind = key.of === "administrators" ? "administrator" : "link";
    const author: LoggedAuthor = value.name === undefined ? UNNAMED : { kind, who: value.name };
    return { origin, ...value, author };
  });
  const inForce = mesh.tables.registers.flatMap((table) =>
    table.winners(replica).flatMap(({ signed, by }) => {
      if (signed === undefined) return [];
      return {
        origin: by,
        key: signed.key,
        write: encodeSigned(signed),
        hash: undefined,
        author: UNNAMED,
      };
    }),
  );
  const byPi = (left: { origin: NodeId }, right: { origin: NodeId }) =>
    left.origin.localeCompare(right.origin);
  const all = [...logged.sort(byPi), ...inForce].flatMap((row): Logged | [] => {
    const table = mesh.tables.registerOf(row.key);
    const write = decodeWrite({ origin: row.origin, key: row.key, value: row.write });
    if (table === undefined || table.log === "never" || write === undefined) return [];
    const one = { table, key: row.key, write, hash: row.hash, author: row.author };
    return isToldByRevocation(one, context) ? [] : one;
  });
  all.sort((left, right) => right.write.stamp.wallMs - left.write.stamp.wallMs);
  const checked = new Map<string, Checked>();
  for (const one of all) {
    // A change that was signed again keeps its time.
    const id = idOf(one.key, one.write.stamp, one.write.signed ? "signed" : one.write.origin);
    const row = checked.has(id) ? undefined : check(one, replica);
    if (row !== undefined) checked.set(id, row);
    if (checked.size === SHOWN_MAX) break;
  }
  return [...checked.values()].map((row) => documentOf(row, beforeOf(row, checked), replica));
}

/** Revoking a link also deletes it. The log has one row for both. */
function isToldByRevocation(row: Logged, { mesh, replica }: NodeContext): boolean {
  const { signed } = row.write;
  if (row.table !== linkTable || !isDeletion(row) || signed === undefined) return false;

  const { key } = linkRevocation(linkTable.keyOf(row.key) ?? "", signed.signer);
  return mesh.tables.registerOf(key)?.winner(replica, key) !== undefined;
}

function idOf(key: string, { wallMs, counter }: Stamp, from: NodeId | "signed"): string {
  return `${wallMs} ${counter} ${key} ${from}`;
}

interface Checked extends Logged {
  /** Undefined for a deletion, and if the log may not show it. */
  readonly value: unknown;
  /** Whether somebody signed it who may make this change. */
  readonly isVerified: boolean;
}

/** Undefined for a row that no honest Pi writes. */
function check(row: Logged, replica: Replica): Checked | undefined {
  const { table, key, write, hash } = row;
  const { signed } = write;
  const parsed = table.parse(key, hash === undefined ? write.value : undefined);
  const isPossible = signed ? isSigned(signed, hash, replica) : table.writers.visitor !== undefined;
  if (!parsed.ok || !isPossible) return undefined;

  const author = signed && table.writers.author(replica, signed.signer, parsed.value);
  const value = logsValue(table, key) ? parsed.value.value : valueInForce(row, replica);
  // A row without its value is judged like a deletion, and nobody may delete a removal.
  const counting = table.winner(replica, key)?.signed;
  const isInForce = signed && counting && equalBytes(signed.signature, counting.signature);
  return { ...row, value, isVerified: author !== undefined || isInForce === true };
}

/** The value of a row whose change is still in force, for the tables that allow that. */
function valueInForce({ table, key, write, hash }: Logged, replica: Replica): unknown {
  const winner = table.log === "while in force" ? table.winner(replica, key) : undefined;
  if (winner?.signed === undefined || write.signed === undefined) return undefined;

  const logged = hash ?? valueHash(write.signed, replica.ports.hash);
  const isSame = equalBytes(logged, valueHash(winner.signed, replica.ports.hash));
  return isSame ? winner.value : undefined;
}

/**
 * The value that a change replaced. Null: there was none. Undefined: unknown. A change names the
 * write before it, under its signature, so a Pi can't offer another row as the old value.
 */
function beforeOf({ key, write }: Checked, all: ReadonlyMap<string, Checked>): unknown {
  const [last] = write.seen.toSorted((left, right) => right.version - left.version);
  if (last === undefined) return null;

  const signed = all.get(idOf(key, last, "signed"));
  const row = signed?.isVerified ? signed : all.get(idOf(key, last, nodeIdOfKey(last.origin)));
  return row && isDeletion(row) ? null : row?.value;
}

function isDeletion({ hash, write }: Logged): boolean {
  return hash === undefined && write.value === undefined;
}

function documentOf(row: Checked, before: unknown, replica: Replica): LogDocument {
  const { signed, stamp, by, who } = row.write;
  return {
    time: instant(stamp.wallMs),
    ...(signed ? (holderOf(signed.signer, replica) ?? row.author) : visitorOf(who, replica)),
    is_verified: row.isVerified,
    ...(isLost(row, replica) && { is_lost: true }),
    pi: by,
    pi_name: nodeName(replica, by),
    key: row.key,
    deleted: isDeletion(row),
    ...(row.value !== undefined && { value: row.value }),
    ...(before !== undefined && { before }),
  };
}

function isSigned(change: SignedChange, hashed: Uint8Array | undefined, { ports }: Replica) {
  const { signatures, hash } = ports;
  const signed =
    signatures && bytesToSign(signatures.office, change, hashed ?? valueHash(change, hash));
  return signed !== undefined && signatures?.verify(change.signer, signed, change.signature);
}

type LoggedAuthor = Pick<LogDocument, "kind" | "who">;

function holderOf(key: NodeId, replica: Replica): LoggedAuthor | undefined {
  if (key === replica.ports.signatures?.office) return { kind: "recovery-key", who: null };
  const person = administrator(replica, key);
  if (person !== undefined) return { kind: "administrator", who: person.name };
  const link = linkTable.get(replica, key);
  return link && { kind: "link", who: link.name };
}

function visitorOf(claimed: string | undefined, replica: Replica): LoggedAuthor {
  const who = claimed ?? "";
  const owner = ownersByMac(replica).get(who);
  if (owner !== undefined) return { kind: "phone", who: owner };
  if (who === BY_MQTT) return { kind: "mqtt", who: null };
  return { kind: "visitor", who: isIpAddress(who) ? who : null };
}
