// Carries out the removal of a node from the mesh, once the replica has applied it. The other nodes
// copy the entries that must outlive the removed node (its "survivors"), and disconnect it. The
// removed node itself sends its last entries and leaves.

import type { Counters } from "#base/counters";
import type { NodeId } from "#base/id";
import type { Log } from "#base/log";
import { limitFault } from "#base/problems/fault";
import { type Clock, HOUR_MS, SECOND_MS } from "#base/time/time";
import type { PeerHello } from "./connections/port.ts";
import type { Message } from "./protocol/overlay/messages.ts";
import { compareDots, type Entry } from "./protocol/replica/entry.ts";
import type { AppliedRemovals, Replica } from "./protocol/replica/replica.ts";
import type { ToWrite, WriteContext } from "./tables/table.ts";
import type { TableSet } from "./tables/table-set.ts";

/**
 * How many of its newest entries a removed node sends before it leaves. This covers the changes
 * that accompany a removal, including the offsets for the Pi that replaces it.
 */
const PARTING_ENTRIES_MAX = 64;
/** How long we keep a removed node's connection open, so that it can learn of its removal. */
export const REMOVAL_NOTICE_MS = SECOND_MS;

export interface RemovalsParts {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly log: Log;
  readonly counters: Counters;
  /** The handshake message of each connected peer. */
  readonly hellos: ReadonlyMap<NodeId, PeerHello>;
  readonly mesh: Pick<WriteContext["mesh"], "write"> & {
    readonly tables: TableSet;
    readonly isForgotten: boolean;
    writeTogether(writeAll: () => void): unknown;
    leaveAsRemoved(): void;
    notifyOverlay(): void;
  };
  send(peer: NodeId, message: Message): void;
  /** Closes a peer's connection after `REMOVAL_NOTICE_MS`. */
  closeSoon(peer: NodeId): void;
}

export class Removals {
  private readonly parts: RemovalsParts;

  constructor(parts: RemovalsParts) {
    this.parts = parts;
  }

  /** Stores new removals and the data that must outlive the removed nodes, and disconnects them. */
  handle({ entries, survivors }: AppliedRemovals): void {
    const { self, log, replica, mesh, hellos, closeSoon } = this.parts;
    if (mesh.isForgotten) {
      this.sendPartingEntries(survivors.get(self) ?? []);
      return mesh.leaveAsRemoved();
    }

    mesh.writeTogether(() => {
      // If two nodes remove each other, some nodes refuse entries from the first and some from the
      // second. Every node therefore writes its own copy of each removal. The copies still reach
      // everyone, so both removals take effect.
      const missing = entries.filter(({ key }) => replica.get(self, key) === undefined);
      this.writeCopies(
        missing.flatMap((entry) => mesh.tables.lwwMapOf(entry.key)?.copyOf(entry, self) ?? []),
      );
      for (const kept of survivors.values()) this.keep(kept);
    });

    for (const node of survivors.keys()) {
      log.write("warn", "a Pi was removed from the office", { node });
    }
    for (const [peer, { credential }] of hellos) {
      if (replica.isRetired(peer) || !replica.ports.admit(peer, credential)) closeSoon(peer);
    }
    mesh.notifyOverlay();
  }

  /** Copies the entries that must outlive another node, unless some node already copied them. */
  keep(survivors: readonly Entry[]): void {
    const { self, replica, mesh, clock } = this.parts;
    mesh.writeTogether(() =>
      this.writeCopies(mesh.tables.kept(replica, self, survivors, clock.monotonicMs())),
    );
  }

  /**
   * Sends a removed node's newest entries to its peers. The node may have written its own removal,
   * and peers can't fetch that entry once the node has left.
   */
  private sendPartingEntries(survivors: readonly Entry[]): void {
    const { hellos, send } = this.parts;
    const oldestFirst = survivors.toSorted((left, right) => compareDots(left.dot, right.dot));
    for (const entry of oldestFirst.slice(-PARTING_ENTRIES_MAX)) {
      const broadcasts = [{ entry, round: 0 }];
      for (const peer of [...hellos.keys()]) send(peer, { type: "gossip", broadcasts });
    }
  }

  /** Writes the copies, with revocations first. Reports a problem if some of them don't fit. */
  private writeCopies(copies: readonly ToWrite[]): void {
    const { mesh, counters } = this.parts;
    const rank = ({ key }: ToWrite) => (mesh.tables.usesReserve(key) ? 0 : 1);
    let lost = 0;
    for (const { key, value } of copies.toSorted((left, right) => rank(left) - rank(right))) {
      if (!mesh.write(key, value, "durable").ok) lost += 1;
    }

    if (lost === 0) return;
    counters.reached(limitFault("settings-lost", { count: lost }), 24 * HOUR_MS);
  }
}
