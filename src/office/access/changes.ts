// Stores the changes that people ask this Pi for. Each function throws `Refused`.

import { equalBytes } from "#base/bytes/bytes";
import {
  AHEAD_MS_MAX,
  bytesToSign,
  type Change,
  SALT_BYTES,
  type SignedChange,
  type Signer,
  valueHash,
  withRevocations,
} from "#base/change";
import { groupBy } from "#base/group-by";
import type { NodeId } from "#base/id";
import { err } from "#base/result";
import { CLOCK_SET_S, SECOND_MS } from "#base/time/time";
import type { CallingHost } from "#feature/caller";
import type { ChangeAsker, FeatureContext } from "#feature/feature";
import { orRefuse, Refused } from "#feature/operation";
import { administrator, linkTable } from "#feature/writers";
import { type AnyRegister, heldSigners, notAllowed } from "#mesh/tables/register";
import { encodeSigned } from "#mesh/tables/register-write";
import { explainWriteFailure } from "#mesh/tables/table";
import { wallMsForEnds } from "../nodes/office-clock.ts";
import { visitorAddress } from "../people/phones.ts";
import { logWrites } from "./log.ts";
import { checkReserve, checkShare } from "./stored-shares.ts";

export const LINK_ENDED = "this link has ended, or no Pi knows the time: ask an administrator";

/** Checks all changes, and then stores them in their order. */
export function carryChanges(
  context: FeatureContext,
  changes: readonly SignedChange[],
  host?: CallingHost,
): void {
  if (changes.some(({ version }) => version > context.clock.wallMs() + AHEAD_MS_MAX)) {
    throw new Refused(422, "the version of a change is far in the future: check your clock");
  }
  const writes = checked(context, changes);
  checkReserve(context, changes);
  const values = writes.map(({ value }, at) => ({ key: changes[at]?.key ?? "", value }));
  askFeatures(context, values, { author: writes[0]?.author, host });
  // A change that is played again is no news.
  const before = changes.map(({ key }) => context.replica.get(context.self, key)?.entry);
  store(context, withinShares(context, changes));
  const keys = changes.map(({ key }) => key);
  logWrites(
    context,
    keys.filter((key, at) => context.replica.get(context.self, key)?.entry !== before[at]),
  );
}

/** A new signature for the change of a key that has the version `was`. */
type NewSignature = Pick<SignedChange, "key" | "version" | "signer" | "signature"> & {
  readonly was: number;
};

/**
 * Stores the changes that are in force for these keys once more, with another signature. It skips
 * keys that somebody else changed meanwhile. Returns the keys for which this Pi has no room: to
 * refuse those would let an administrator prevent her removal by filling the Pis.
 */
export function carryAgain(context: FeatureContext, again: readonly NewSignature[]): string[] {
  const { mesh, replica, self } = context;
  mesh.mergeFormerIncarnation();
  const copies = again.flatMap(({ was, ...one }) => {
    const table = registerOf(context, one.key);
    const signed = table.winner(replica, one.key)?.signed;
    if (signed?.version !== was) return [];

    const change = { ...signed, ...one };
    const checked = table.check(context, change);
    // A version that is too far ahead gets a lower one. It wins once the held one stops counting.
    const mayLose = one.version < was && heldSigners(replica).has(signed.signer);
    if (!checked.ok && !(checked.error.status === 409 && mayLose)) orRefuse(checked);
    const value = encodeSigned(change);
    return value ? { key: one.key, value, former: signed } : [];
  });

  for (const { key, former } of copies) heldSigners(replica).get(former.signer)?.delete(key);
  const saved = mesh.writeTogether(() => mesh.writeCopies(copies));
  if (!saved.ok) orRefuse(err(explainWriteFailure(saved.error)));
  const stored = (key: string) => replica.get(self, key)?.entry.value ?? new Uint8Array();
  const lost = copies.filter(({ key, value }) => !equalBytes(stored(key), value));

  // These go on counting until the removal, so that a second attempt finds them too.
  for (const { key, former } of lost)
    heldSigners(replica).get(former.signer)?.set(key, former.signature);
  return lost.map(({ key }) => key);
}

/** Signs changes with a key that this Pi has: the recovery key, or the secret of a script. */
export function signHere(
  context: FeatureContext,
  signer: Signer,
  changes: readonly Change[],
): SignedChange[] {
  const { meshId, hash, clock } = context;
  return withRevocations(changes, signer.id).map(({ key, value }) => {
    const { after, order } = registerOf(context, key).nextOrder(context, key);
    const version = Math.max(after + 1, Math.floor(clock.wallMs()));
    // Without the private key, nobody can guess a signature that is never shown.
    const secret = signer.sign(bytesToSign(meshId, { key: `salt ${key}`, version, order }, order));
    const salt = hash(secret).slice(0, SALT_BYTES);
    const unsigned = { key, json: jsonOf(value), salt, version, order };
    const signature = signer.sign(bytesToSign(meshId, unsigned, valueHash(unsigned, hash)));
    return { ...unsigned, signer: signer.id, signature };
  });
}

/** Checks all changes of a visitor, and then stores them in this Pi's name. */
export function vouchFor(
  context: FeatureContext,
  changes: readonly Change[],
  { host, ip }: { readonly host: CallingHost | undefined; readonly ip: string },
): void {
  context.mesh.mergeFormerIncarnation();
  const writes = changes.map(({ key, value }) => {
    if (registerOf(context, key).writers.visitor) return parsedChange(context, { key, value });
    throw new Refused(401, notAllowed(key).detail);
  });
  const who = visitorAddress(host, ip);
  askFeatures(context, writes, { author: undefined, host, who });
  for (const { table, key, written } of writes) {
    if (table.writers.visitor?.(context.replica, written)) continue;
    throw new Refused(401, notAllowed(key).detail);
  }
  const sizes = writes.flatMap(({ key, value }) =>
    value === undefined ? [] : { key, bytes: JSON.stringify(value).length },
  );
  checkShare(context, "visitors", sizes);
  for (const { table, key, written } of writes) {
    const before = context.replica.get(context.self, key)?.entry;
    if (written.value === undefined) orRefuse(table.deleteAsVisitor(context, written.key, who));
    else orRefuse(table.setAsVisitor(context, written.key, written.value, who));
    if (context.replica.get(context.self, key)?.entry !== before) logWrites(context, [key]);
  }
}

/** Checks changes without storing them. Returns the keys that have another value now. */
export function keysToChange(context: FeatureContext, changes: readonly Change[]): string[] {
  const writes = changes.map((change) => parsedChange(context, change));
  // With an author, a feature may prepare for the write.
  askFeatures(context, writes, { author: undefined, host: undefined });
  return writes.flatMap(({ table, key, value }) =>
    jsonOf(table.winner(context.replica, key)?.value) === jsonOf(value) ? [] : key,
  );
}

function parsedChange(context: FeatureContext, { key, value }: Change) {
  const table = registerOf(context, key);
  const written = orRefuse(table.parse(key, jsonOf(value)));
  return { table, key, value: written.value, written };
}

/** Whether a key is that of a link that has ended. Without a set clock, every end has passed. */
export function hasEnded(context: FeatureContext, key: NodeId): boolean {
  const endsMs = linkTable.get(context.replica, key)?.endsMs ?? null;
  // Any administrator can make a link with any key, also with that of the owner.
  if (endsMs === null || administrator(context.replica, key)) return false;
  const nowMs = wallMsForEnds(context);
  return nowMs >= endsMs || nowMs < CLOCK_SET_S * SECOND_MS;
}

export function registerOf({ mesh }: FeatureContext, key: string): AnyRegister {
  const table = mesh.tables.registerOf(key);
  if (table === undefined) throw new Refused(422, `${key} is nothing that people can change`);
  return table;
}

function checked(context: FeatureContext, changes: readonly SignedChange[]) {
  context.mesh.mergeFormerIncarnation();
  return changes.map((change) => {
    if (hasEnded(context, change.signer)) throw new Refused(403, LINK_ENDED);
    return orRefuse(registerOf(context, change.key).check(context, change));
  });
}

/** Leaves out a link's deletions of nothing, and refuses more than its share. */
function withinShares(context: FeatureContext, changes: readonly SignedChange[]): SignedChange[] {
  const { replica } = context;
  const isOfLink = ({ signer }: SignedChange) => administrator(replica, signer) === undefined;
  const written = new Set(changes.flatMap(({ key, json }) => (json === undefined ? [] : key)));
  const hasValue = (key: string) =>
    written.has(key) || registerOf(context, key).winner(replica, key)?.value !== undefined;
  const kept = changes.filter((one) => !isOfLink(one) || hasValue(one.key));

  for (const [link, own] of groupBy(kept.filter(isOfLink), ({ signer }) => signer)) {
    const sizes = own.map((one) => ({ key: one.key, bytes: encodeSigned(one)?.length ?? 0 }));
    checkShare(context, link, sizes);
  }
  return kept;
}

/** The first change finds out whether the disk works. The others share one write to it. */
function store(context: FeatureContext, [first, ...rest]: readonly SignedChange[]): void {
  const carry = (change: SignedChange) =>
    orRefuse(registerOf(context, change.key).carry(context, change));
  if (first !== undefined) carry(first);
  if (rest.length === 0) return;
  const saved = context.mesh.writeTogether(() => rest.forEach(carry));
  if (!saved.ok) orRefuse(err(explainWriteFailure(saved.error)));
}

function askFeatures(
  { features }: FeatureContext,
  changes: readonly Change[],
  asker: ChangeAsker,
): void {
  for (const [declared, feature] of features) declared.checkChanges?.(changes, feature, asker);
}

function jsonOf(value: unknown): string | undefined {
  return value === undefined ? undefined : JSON.stringify(value);
}
