// The shares of a Pi's entries that each link, and all visitors together, may fill. Only the Pi
// that takes a request checks them, so they never decide whether a stored change counts.

import type { NodeId } from "../../base/id.ts";
import { oncePer } from "../../base/once-per.ts";
import { fault } from "../../base/problems/fault.ts";
import type { Service } from "../../base/service.ts";
import { SECOND_MS } from "../../base/time/time.ts";
import { Refused } from "../../feature/operation.ts";
import { administrator, administratorsTable, linkTable } from "../../feature/writers.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import type { Entry } from "../../mesh/protocol/replica/entry.ts";
import { ONLY } from "../../mesh/tables/keys.ts";
import { decodeWrite } from "../../mesh/tables/register-write.ts";

/** Rows of one link: a target for each room of a large office. A guess. */
export const LINK_ROWS_MAX = 256;
/** Rows of all visitors: years of phones that change their addresses. A guess. */
export const VISITOR_ROWS_MAX = 2_048;
/** A longer value counts as several rows. */
const ROW_BYTES = 512;
/** The pause between two looks for revoked links. */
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

/** Deletes this Pi's rows of links that count no more. No reader applies those rows. */
export class RevokedLinkSweep implements Service {
  /** The owner's new signatures arrive in any order, so a link has to be gone at two looks. */
  private goneBefore: ReadonlySet<Holder> = new Set();

  constructor(private readonly context: NodeContext) {}

  start(): void {
    this.context.mesh.every(SWEEP_MS, () => this.look());
  }

  private look(): void {
    const { mesh } = this.context;
    // An administrator can make a link with any key. Links write only where visitors may.
    const isOpen = ({ key }: Entry) => mesh.tables.registerOf(key)?.writers.visitor !== undefined;
    const rows = ownRows(this.context).filter(isOpen);
    const holders = new Set(rows.map((entry) => holderOf(entry).holder));
    const gone = new Set([...holders].filter((holder) => this.isFormerLink(holder)));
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
