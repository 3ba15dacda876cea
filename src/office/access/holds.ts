// While a person or a link is removed, the Pi that is asked takes no new changes of that key. They
// could replace a value that was just signed again, and it would fall back to a default.
//
// A hold is in this Pi's memory only. If it ends before the removal, all Pis agree again.

import type { NodeId } from "#base/id";
import type { Service } from "#base/service";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { Refused } from "#feature/operation";
import { administrator, linkTable, ownerTable } from "#feature/writers";
import type { NodeContext } from "#mesh/node-context";
import { ONLY } from "#mesh/tables/keys";
import { heldSigners, type RegisterWrite } from "#mesh/tables/register";
import { decodeWrite, encodeSigned } from "#mesh/tables/register-write";

/** The holds end this long after the owner's last step. */
export const HOLD_MS = 2 * MINUTE_MS;
/** By then, the other Pis have heard of a removal. */
const SPREAD_MS = 30 * SECOND_MS;

/** The keys whose new changes do not count on this Pi. All holds end together. */
export class Holds implements Service {
  private cancelEnd: (() => void) | undefined;
  private cancelResend: (() => void) | undefined;
  /** Unlike a signed write, a visitor's is gone when its Pi carries a later one. */
  private readonly ofVisitors = new Map<string, RegisterWrite<unknown, unknown>>();

  constructor(private readonly context: NodeContext) {}

  stop(): void {
    this.cancelEnd?.();
    this.cancelResend?.();
  }

  /** From now on, only those changes of these keys count here that are in force now. */
  begin(signers: readonly NodeId[]): void {
    const { mesh, replica } = this.context;
    mesh.mergeFormerIncarnation();
    const held = heldSigners(replica);
    const added = new Map(
      signers.filter((one) => !held.has(one)).map((one) => [one, new Map<string, Uint8Array>()]),
    );
    for (const table of mesh.tables.registers) {
      for (const write of table.winners(replica)) {
        const key = table.entryKey(write.key);
        if (write.signed) added.get(write.signed.signer)?.set(key, write.signed.signature);
        else if (!this.ofVisitors.has(key)) this.ofVisitors.set(key, write);
      }
    }

    for (const [signer, signatures] of added) held.set(signer, signatures);
    this.extend();
  }

  extend(): void {
    this.cancelEnd?.();
    this.cancelEnd = this.context.timers.set(HOLD_MS, () => this.giveUp());
  }

  /** Throws `Refused` if a key is not held: this Pi has restarted, or it is another one. */
  check(signer: NodeId | undefined): void {
    if (signer === undefined || heldSigners(this.context.replica).has(signer)) return;
    throw new Refused(409, "this was interrupted, and the person still has access: do it again");
  }

  /** Ends the holds of the keys that count for nothing now, and repairs what they replaced. */
  finish(): void {
    const { mesh, replica, timers } = this.context;
    const held = heldSigners(replica);
    const ended = [...held.keys()].filter(
      (key) => !administrator(replica, key) && !linkTable.get(replica, key),
    );
    if (ended.length === 0) return;

    for (const signer of ended) held.delete(signer);
    mesh.writeCopies(mesh.tables.registers.flatMap((table) => table.orphans(replica)));
    this.restoreVisitors(ended);
    if (held.size === 0) this.ofVisitors.clear();

    this.resendPrivate(ended);
    this.cancelResend = timers.set(SPREAD_MS, () => this.resendPrivate(ended));
  }

  private restoreVisitors(signers: readonly NodeId[]): void {
    const { context } = this;
    for (const key of this.keysWrittenBy(signers)) {
      const before = this.ofVisitors.get(key);
      const table = context.mesh.tables.registerOf(key);
      if (before?.value === undefined || table === undefined) continue;

      const winner = table.winner(context.replica, key);
      if (winner && winner.wallMs > before.wallMs) continue;
      table.setAsVisitor(context, before.key, before.value, before.who);
    }
  }

  /** Another Pi drops a private value that a late change replaced, while that counts there. */
  private resendPrivate(signers: readonly NodeId[]): void {
    const { mesh, replica } = this.context;
    const copies = [...this.keysWrittenBy(signers)].flatMap((key) => {
      const table = mesh.tables.registerOf(key);
      const signed = table?.isPrivate(key) ? table.winner(replica, key)?.signed : undefined;
      const value = signed && encodeSigned(signed);
      return value ? { key, value } : [];
    });
    mesh.writeCopies(copies);
  }

  /** The removal was interrupted, so the changes that were held back count. */
  private giveUp(): void {
    const { mesh, replica } = this.context;
    const keys = this.keysWrittenBy([...heldSigners(replica).keys()]);
    heldSigners(replica).clear();
    this.ofVisitors.clear();
    for (const key of keys) replica.notifyKey(key);

    // All registers depend on the owner's row, so a copy of it makes their readers look again.
    const owner = ownerTable.row(replica, ONLY)?.signed;
    const value = owner && encodeSigned(owner);
    if (value && keys.size > 0) mesh.writeCopies([{ key: owner.key, value }]);
  }

  private keysWrittenBy(signers: readonly NodeId[]): Set<string> {
    const { mesh, replica } = this.context;
    const entries = mesh.tables.registers.flatMap(({ name }) => [...replica.live(`${name}/`)]);
    const hers = entries.filter(({ entry }) => {
      const signer = decodeWrite(entry)?.signed?.signer;
      return signer !== undefined && signers.includes(signer);
    });
    return new Set(hers.map(({ entry }) => entry.key));
  }
}
