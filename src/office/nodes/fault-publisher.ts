// Collects the faults of this Pi's services and publishes them, so that every Pi can show the
// problems of the whole office.

import { type Fault, fault, limitFault } from "#base/problems/fault";
import { SEVERITIES } from "#base/problems/order";
import { rulesOf } from "#base/problems/problem-types";
import type { Service } from "#base/service";
import { SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { VALUE_BYTES_MAX } from "#mesh/protocol/replica/entry";
import { INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import { ONLY } from "#mesh/tables/keys";
import { offlineNodes } from "./contact.ts";
import { type FaultRecord, isNews, recordOfFault } from "./fault-record.ts";
import { nodeName } from "./node-views.ts";
import { FAULTS_MAX, faultsTable } from "./tables.ts";

/** How often faults are collected. Shorter-lived faults aren't worth a message to all Pis. */
const CHECK_MS = 15 * SECOND_MS;
/**
 * After a change of the settings, we wait this long for any resulting fault to appear, as when a
 * broker refuses a new password.
 */
const AFTER_CHANGE_MS = 2 * SECOND_MS;

export class FaultPublisher implements Service {
  /** The faults at the last poll. A Pi that can't write its row still shows them itself. */
  faultsFound: readonly Fault[] = [];
  private writtenMs = Number.NEGATIVE_INFINITY;
  private readonly context: FeatureContext;

  constructor(context: FeatureContext) {
    this.context = context;
  }

  start(): void {
    this.context.mesh.every(CHECK_MS, () => this.poll());
  }

  /** Polls for faults sooner than usual, after a change of the settings. */
  pollSoon(): void {
    this.context.mesh.every(AFTER_CHANGE_MS, () => {
      this.poll();
      return "stop";
    });
  }

  /** Polls for faults now, and publishes them if they have changed. */
  poll(): void {
    const { context } = this;
    const rankOf = ({ type }: Fault) => SEVERITIES.indexOf(rulesOf(type).severity);
    const collected = [...context.faults(), ...this.findUnknownData()];
    this.faultsFound = collected.sort((left, right) => rankOf(left) - rankOf(right));

    const faults = limitFaults(this.faultsFound).map(recordOfFault);
    // Each Pi has a single row, whose key is `ONLY`.
    const written = faultsTable.get(context.replica, context.self, ONLY)?.faults ?? [];
    const nowMs = context.clock.monotonicMs();
    // A change in the types of fault is written at once. If only their details have changed, the
    // write waits until the row is old enough.
    if (!isNews(written, faults, nowMs - this.writtenMs)) return;

    this.writtenMs = nowMs;
    if (faults.length === 0) faultsTable.delete(context, ONLY);
    else faultsTable.set(context, ONLY, { faults: fitIntoEntry(faults) });
  }

  /**
   * Reports a fault if an online Pi writes tables that this build doesn't know. Comparing version
   * numbers isn't enough, because two builds can have the same number.
   */
  private findUnknownData(): readonly Fault[] {
    const { replica, self, mesh, clock } = this.context;
    const ignored = [self, ...offlineNodes(replica, self, clock.monotonicMs())];
    // Every Pi writes an entry under `INCARNATION_KEY` when it starts. That entry belongs to no
    // table.
    const isUnknown = (table: string) => table !== INCARNATION_KEY && !mesh.tables.of(table);
    const newer = [...replica.origins()].find(
      ({ origin, keys }) => !ignored.includes(origin) && keys.names().some(isUnknown),
    );
    return newer ? [fault("data-unreadable", { node_name: nodeName(replica, newer.origin) })] : [];
  }
}

/** Replaces the faults that don't fit into a row with a single fault that counts them. */
function limitFaults(faults: readonly Fault[]): readonly Fault[] {
  if (faults.length <= FAULTS_MAX) return faults;
  const kept = faults.slice(0, FAULTS_MAX - 1);
  return [...kept, limitFault("too-many-problems", { count: faults.length - kept.length })];
}

/**
 * If the faults are too large for one entry, drops the codes for translating them (`diagnosis`),
 * and keeps their English texts.
 */
function fitIntoEntry(faults: readonly FaultRecord[]): readonly FaultRecord[] {
  if (faultsTable.encode({ faults }).length <= VALUE_BYTES_MAX) return faults;
  return faults.map((record) => ({ ...record, diagnosis: undefined }));
}
