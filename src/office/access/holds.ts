// While the owner removes somebody, her Pi takes no new changes of that person. Otherwise that
// person could replace what the owner has just signed again, and it would fall back to a default.
//
// A hold is in this Pi's memory only. If it ends before the removal, all Pis agree again.

import type { NodeId } from "../../base/id.ts";
import type { Service } from "../../base/service.ts";
import { MINUTE_MS, SECOND_MS } from "../../base/time/time.ts";
import { Refused } from "../../feature/operation.ts";
import { administrator, linkTable, ownerTable } from "../../feature/writers.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import { ONLY } from "../../mesh/tables/keys.ts";
import { heldSigners } from "../../mesh/tables/register.ts";
import { decodeWrite, encodeSigned } from "../../mesh/tables/register-write.ts";

/** A hold ends this long after the last request that named it. A guess. */
export const HOLD_MS = 2 * MINUTE_MS;
/** By then, the other Pis have heard of a removal. A guess. */
const SPREAD_MS = 30 * SECOND_MS;

/** The keys whose new changes do not count on this Pi. */
export class Holds implements Service {
  private readonly cancels = new Map<NodeId, () => void>();

  constructor(private readonly context: NodeContext) {}

  stop(): void {
    for (const cancel of this.cancels.values()) cancel();
  }

  /** From now on, only those changes of these keys count here that are in force now. */
  begin(signers: readonly NodeId[]): void {
    const { mesh, replica, timers } = this.context;
    mesh.mergeFormerIncarnation();
    const held = heldSigners(replica);
    const winners = mesh.tables.registers.flatMap((table) => table.winners(replica));
    const added = new Map(
      signers.filter((one) => !held.has(one)).map((one) => [one, new Map<string, Uint8Array>()]),
    );
    for (const { signed } of winners) {
      if (signed) added.get(signed.signer)?.set(signed.key, signed.signature);
    }

    for (const [signer, signatures] of added) held.set(signer, signatures);
    for (const signer of signers) {
      this.cancels.get(signer)?.();
      const cancel = timers.set(HOLD_MS, () => this.giveUp(signer));
      this.cancels.set(signer, cancel);
    }
  }

  /** Throws `Refused` if a key is not held: this Pi has restarted, or it is another one. */
  check(signers: readonly NodeId[]): void {
    if (signers.every((one) => heldSigners(this.context.replica).has(one))) return;
    throw new Refused(409, "this was interrupted, and the person still has access: do it again");
  }

  /** Ends the holds of the keys that count for nothing now. */
  finish(): void {
    const { mesh, replica, timers } = this.context;
    const ended = [...heldSigners(replica).keys()].filter(
      (key) => !administrator(replica, key) && !linkTable.get(replica, key),
    );
    if (ended.length === 0) return;

    for (const signer of ended) this.release(signer);
    mesh.writeCopies(mesh.tables.registers.flatMap((table) => table.orphans(replica)));
    this.resendPrivate(ended);
    timers.set(SPREAD_MS, () => this.resendPrivate(ended));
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
  private giveUp(signer: NodeId): void {
    const { mesh, replica } = this.context;
    this.release(signer);
    const keys = this.keysWrittenBy([signer]);
    for (const key of keys) replica.notifyKey(key);

    // All registers depend on the owner's row, so a copy of it makes their readers look again.
    const owner = ownerTable.row(replica, ONLY)?.signed;
    const value = owner && encodeSigned(owner);
    if (value && keys.size > 0) mesh.writeCopies([{ key: owner.key, value }]);
  }

  private release(signer: NodeId): void {
    this.cancels.get(signer)?.();
    this.cancels.delete(signer);
    heldSigners(this.context.replica).delete(signer);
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
