// The shares of a Pi's entries that each link, and all visitors together, may fill. Only the Pi
// that takes a request checks them, so they never decide whether a stored change counts.

import type { SignedChange } from "#base/change";
import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { fault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { SECOND_MS } from "#base/time/time";
import { Refused } from "#feature/operation";
import {
  administrator,
  administratorsTable,
  isRemovedKey,
  isRevokedLink,
  linkTable,
  owner,
} from "#feature/writers";
import type { NodeContext } from "#mesh/node-context";
import type { Entry } from "#mesh/protocol/replica/entry";
import {
  ENTRIES_PER_ORIGIN_MAX,
  ORIGIN_BYTES_MAX,
  SHARES,
} from "#mesh/protocol/replica/origin-limits";
import { ONLY } from "#mesh/tables/keys";
import { decodeWrite, encodeSigned } from "#mesh/tables/register-write";

/** Rows of one link: a target for each room of a large office. */
export const LINK_ROWS_MAX = 256;
/** Rows of all visitors: years of phones that change their addresses. */
export const VISITOR_ROWS_MAX = 2_048;
/** A longer value counts as several rows. */
const ROW_BYTES = 512;
/** One removal of a person, a Pi or a link has at most this many changes that take back. */
const ONE_REMOVAL_MAX = 3;
/** More than an entry needs besides its value: its key, its numbers and its signature. */
const ENTRY_BYTES = 384;
/** The pause between two looks for revoked keys. */
export const SWEEP_MS = 30 * SECOND_MS;

/** The key that signed a row, or "visitors". */
type Holder = NodeId | "visitors";

const holderOf = oncePer((entry: Entry): { readonly holder: Holder } => ({
  holder: decodeWrite(entry)?.signed?.signer ?? "visitors",
}));

/** Throws `Refused` if the holder would exceed its share. A write that adds nothing passes. */
export function checkShare(
  context: NodeContext,
  holder: Holder,
  writes: readonly { readonly key: string; readonly bytes: number }[],
): void {
  const sizes = new Map<string, number>();
  for (const entry of ownRows(context)) {
    if (holderOf(entry).holder === holder) sizes.set(entry.key, entry.value?.length ?? 0);
  }
  const count = () => [...sizes.values()].reduce((sum, one) => sum + rowsFor(one), 0);
  const before = count();
  for (const { key, bytes } of writes) sizes.set(key, bytes);

  const isLink = holder !== "visitors";
  if (count() <= Math.max(before, isLink ? LINK_ROWS_MAX : VISITOR_ROWS_MAX)) return;

  context.counters.reached(fault(isLink ? "link-share-full" : "visitor-share-full"));
  const who = isLink ? "this link has" : "visitors have";
  throw new Refused(507, `${who} stored as much on this Pi as allowed: ask an administrator`);
}

/**
 * Throws `Refused` if changes would take the last space of this Pi, unless they are one removal by
 * the owner. Nobody can delete a removal, so an administrator could otherwise prevent her own.
 */
export function checkReserve(context: NodeContext, changes: readonly SignedChange[]): void {
  const { mesh, replica, self } = context;
  const taking = changes.filter(({ key }) => mesh.tables.takesBack(key));
  const isOwners = taking.every(({ signer }) => owner(replica, signer) !== undefined);
  if (isOwners && taking.length <= ONE_REMOVAL_MAX) return;

  const bytes = taking.reduce(
    (sum, one) => sum + ENTRY_BYTES + (encodeSigned(one)?.length ?? 0),
    0,
  );
  const more = Math.max(taking.length / ENTRIES_PER_ORIGIN_MAX, bytes / ORIGIN_BYTES_MAX);
  if ((replica.state(self)?.filled ?? 0) + more <= SHARES.removals) return;
  throw new Refused(507, "this Pi stores as much as it may: use another Pi, or ask the owner");
}

/** Deletes this Pi's rows of former links and administrators that no reader applies. */
export class RevokedKeySweep implements Service {
  /** The owner's new signatures arrive in any order, so a key has to be gone at two looks. */
  private goneBefore: ReadonlySet<Holder> = new Set();

  constructor(private readonly context: NodeContext) {}

  start(): void {
    this.context.mesh.every(SWEEP_MS, () => this.look());
  }

  private look(): void {
    const { mesh, replica } = this.context;
    const isRemoved = (holder: Holder) =>
      holder !== "visitors" && isRemovedKey(replica, holder) && !administrator(replica, holder);
    // An administrator can make a link with any key. Links write only where visitors may.
    const isOpen = ({ key }: Entry) => mesh.tables.registerOf(key)?.writers.visitor !== undefined;
    const rows = ownRows(this.context).filter(
      (entry) => isOpen(entry) || isRemoved(holderOf(entry).holder),
    );
    const holders = new Set(rows.map((entry) => holderOf(entry).holder));
    const gone = new Set([...holders].filter((one) => isRemoved(one) || this.isFormerLink(one)));
    const due = new Set([...gone].filter((holder) => this.goneBefore.has(holder)));
    this.goneBefore = gone;
    if (due.size === 0) return;

    mesh.writeTogether(() => {
      for (const { key } of rows.filter((entry) => due.has(holderOf(entry).holder))) {
        mesh.tables.registerOf(key)?.discard(this.context, key);
      }
    });
  }

  private isFormerLink(holder: Holder): boolean {
    const { replica } = this.context;
    if (holder === "visitors" || administrator(replica, holder)) return false;

    if (isRevokedLink(replica, holder)) return true;

    const isStored = (key: string) => [...replica.origins()].some(({ held }) => held.has(key));
    // A new owner has not yet signed what the former one had signed.
    const list = administratorsTable.entryKey(ONLY);
    if (isStored(list) && administratorsTable.winner(replica, list) === undefined) return false;

    return isStored(linkTable.entryKey(holder)) && linkTable.get(replica, holder) === undefined;
  }
}

function rowsFor(bytes: number): number {
  return Math.max(1, Math.ceil(bytes / ROW_BYTES));
}

/** The entries of this Pi that hold a person's change. */
function ownRows({ mesh, replica, self }: NodeContext): readonly Entry[] {
  const held = [...(replica.state(self)?.held.values() ?? [])].map(({ entry }) => entry);
  return held.filter(({ key, value }) => value !== undefined && mesh.tables.registerOf(key));
}
