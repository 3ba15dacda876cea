// Remembers when each host was first seen. By default, the MAC-to-IP map forgets a host after a
// day, so this longer memory is needed to tell a new host from a returning one.
//
// Two Pis, called the keepers, each write a full copy, so that it survives the removal of either.
// They read the shared map, so it doesn't matter which Pi scans. When a keeper goes offline,
// another Pi takes its place.
//
// A record holds the time when a host or subnet was first seen, and the last day on which it was in
// the map (`lastDay`). The records are divided into groups, and each group is stored as the
// `sightings` of one row.

import type { NodeId } from "#base/id";
import type { Service } from "#base/service";
import { CLOCK_SET_S, DAY_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { officeWallMs } from "../nodes/office-clock.ts";
import { settingsFeature } from "../settings/feature.ts";
import { Coverage } from "./coverage.ts";
import { firstSeenById } from "./first-seen.ts";
import type { Network } from "./network.ts";
import { registeredMacs } from "./reports.ts";
import {
  FIRST_SEEN_GROUPS,
  FIRST_SEEN_PER_GROUP_MAX,
  type FirstSeenRecord,
  firstSeenTable,
} from "./tables.ts";

const KEEPERS = 2;
/** How long an absent host is remembered. This is longer than a summer holiday. */
const KEPT_DAYS = 90;
/**
 * A host counts as regular if it was still in the map this many days after it was first seen. By
 * default, a host that came only once has left the map by then.
 */
const VISIT_DAYS = 2;

/** Writes this Pi's rows of `firstSeenTable`, while it is a keeper. */
export class HostMemory implements Service {
  private updateCount = 0;
  private readonly context: FeatureContext;
  private readonly network: Network;

  constructor(context: FeatureContext, network: Network) {
    this.context = context;
    this.network = network;
  }

  start(): void {
    this.context.mesh.every(MINUTE_MS, () => this.update());
  }

  /**
   * Deletes the hosts that the privacy setting `neighbours.record` doesn't allow, and wipes them
   * from the database files.
   */
  wipeForbidden(): void {
    const { replica, self, mesh } = this.context;
    const rows = firstSeenTable
      .rowsIn(replica.state(self))
      .filter(({ value }) => !value.sightings.every(this.mayKeep));

    for (const { key, value } of rows) this.write(key, value.sightings.filter(this.mayKeep));
    if (rows.length > 0) mesh.erase("file");
  }

  private update(): void {
    const { replica, self } = this.context;
    this.wipeForbidden();

    // Every reachable Pi that has rows is a keeper. This Pi only joins them if there are too few.
    const coverage = new Coverage(this.context);
    const writers = new Set(firstSeenTable.rows(replica).map(({ origin }) => origin));
    const keepers = [...writers].filter((pi) => pi === self || coverage.isInContact(pi)).sort();
    if (keepers.length >= KEEPERS && !writers.has(self)) return;

    // If there are too many keepers, those with the lowest IDs stay. The others delete each of
    // their rows once a remaining keeper has the same records.
    const keepersReplacingSelf = keepers.indexOf(self) >= KEEPERS ? keepers.slice(0, KEEPERS) : [];
    const groups = Map.groupBy(this.collectRecords(), groupOf);

    // At midnight, `lastDay` changes in every group. To avoid a burst of writes, only one group per
    // update is rewritten for that reason.
    this.updateCount += 1;
    const groupToRefresh = FIRST_SEEN_GROUPS[this.updateCount % FIRST_SEEN_GROUPS.length];

    for (const group of FIRST_SEEN_GROUPS) {
      const wanted = limitGroup(groups.get(group) ?? []);
      const comparedText = group === groupToRefresh ? textWithDays : textWithoutDays;
      const isStoredBy = (pi: NodeId) =>
        comparedText(firstSeenTable.get(replica, pi, group)?.sightings ?? []) ===
        comparedText(wanted);

      if (keepersReplacingSelf.some(isStoredBy)) this.write(group, []);
      else if (!isStoredBy(self)) this.write(group, wanted);
    }
  }

  /** Returns the records of all Pis, updated with the current hosts and scanned subnets. */
  private collectRecords(): readonly FirstSeenRecord[] {
    const wallMs = Math.floor(officeWallMs(this.context));
    const today = Math.floor(wallMs / DAY_MS);
    const byId = new Map(firstSeenById(this.context.replica));

    const markSeenToday = (id: string, sinceWallMs: Millis) => {
      // Ignore times from a clock that has not been set yet.
      if (Math.min(sinceWallMs, wallMs) < CLOCK_SET_S * SECOND_MS) return;
      const known = byId.get(id);
      // A time in the future came from a wrong clock.
      const isKnown = known !== undefined && known.firstWallMs <= wallMs;
      const firstWallMs = isKnown ? known.firstWallMs : sinceWallMs;
      byId.set(id, { id, firstWallMs, lastDay: today });
    };
    for (const { mac, stay } of this.network.views()) {
      if (stay !== undefined) markSeenToday(mac, stay.sinceWallMs);
    }
    for (const { subnet, scanned_by } of this.network.subnets()) {
      if (scanned_by !== null) markSeenToday(subnet, wallMs);
    }

    return [...byId.values()].filter(
      (record) => today - record.lastDay <= KEPT_DAYS && this.mayKeep(record),
    );
  }

  /**
   * Whether `neighbours.record` allows a record. Subnets are only kept with `all`, so that
   * returning to that setting starts a new period of learning the regular hosts.
   */
  private readonly mayKeep = ({ id }: FirstSeenRecord): boolean => {
    const { replica, use } = this.context;
    const { record } = use(settingsFeature).now.neighbours;
    return record === "all" || (record === "registered" && registeredMacs(replica).has(id));
  };

  private write(group: string, sightings: readonly FirstSeenRecord[]): void {
    if (sightings.length === 0) firstSeenTable.delete(this.context, group);
    else firstSeenTable.set(this.context, group, { sightings });
  }
}

/** Subnets such as `10.0.0.0/24` share one group. Hosts are grouped by their last hex digit. */
function groupOf({ id }: FirstSeenRecord): string {
  return id.includes("/") ? "subnets" : id.slice(-1);
}

/**
 * Limits a group to the records that fit into a row. Regular hosts are the last to be dropped, so
 * that a flood of made-up addresses can't push them out.
 */
function limitGroup(records: readonly FirstSeenRecord[]): readonly FirstSeenRecord[] {
  const isRegular = (record: FirstSeenRecord) =>
    record.lastDay - record.firstWallMs / DAY_MS > VISIT_DAYS;
  const byId = (left: FirstSeenRecord, right: FirstSeenRecord) => compareTexts(left.id, right.id);
  const byPriority = (left: FirstSeenRecord, right: FirstSeenRecord) =>
    Number(isRegular(right)) - Number(isRegular(left)) ||
    right.lastDay - left.lastDay ||
    left.firstWallMs - right.firstWallMs ||
    byId(left, right);
  return records.toSorted(byPriority).slice(0, FIRST_SEEN_PER_GROUP_MAX).sort(byId);
}

/** Serialises records for a comparison that ignores `lastDay`. */
function textWithoutDays(records: readonly FirstSeenRecord[]): string {
  return records.map(({ id, firstWallMs }) => `${id} ${firstWallMs}`).join();
}

function textWithDays(records: readonly FirstSeenRecord[]): string {
  return `${textWithoutDays(records)} ${records.map(({ lastDay }) => lastDay)}`;
}
