// Tells when each host was first seen, and whether it counts as new. `host-memory.ts` writes the
// records that this is based on.
//
// When the Pis begin to scan a subnet, every host is unfamiliar. So there is a learning period
// first, and only hosts that appear after it count as new.

import { DAY_MS, type Millis } from "#base/time/time";
import { instant } from "#feature/fields";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import type { HostView } from "./mac-to-ip-map.ts";
import type { HostDocument } from "./schemas.ts";
import { type FirstSeenRecord, firstSeenTable } from "./tables.ts";

/** A host counts as new for this long. */
const NEW_MS = 7 * DAY_MS;
/** These days as `Date.getUTCDay` numbers them. */
const FRIDAY_TO_SUNDAY = [5, 6, 0];

/**
 * Merges the records of all Pis, keeping the earliest first sighting and the latest day seen. An ID
 * is either a host's MAC address, or a subnet, whose record says when scanning began there. The
 * result is cached until the table changes.
 */
export const firstSeenById = ofTables(
  [firstSeenTable],
  (replica): ReadonlyMap<string, FirstSeenRecord> => {
    const byId = new Map<string, FirstSeenRecord>();
    for (const record of firstSeenTable.rows(replica).flatMap(({ value }) => value.sightings)) {
      const other = byId.get(record.id) ?? record;
      byId.set(record.id, {
        id: record.id,
        firstWallMs: Math.min(record.firstWallMs, other.firstWallMs),
        lastDay: Math.max(record.lastDay, other.lastDay),
      });
    }
    return byId;
  },
);

/**
 * Returns a host's `first_seen` and `new` fields. `new` is left out until its subnet's learning
 * period has ended. `wallMs` is the office's current time.
 */
export function firstSeenOf(
  replica: Replica,
  { mac, subnet = "", stay }: HostView,
  wallMs: Millis,
): Pick<HostDocument, "first_seen" | "new"> {
  const records = firstSeenById(replica);
  // Without a record, fall back to the time at which the host last arrived.
  const firstWallMs = records.get(mac)?.firstWallMs ?? stay?.sinceWallMs;
  if (firstWallMs === undefined) return { first_seen: null };

  const subnetRecord = records.get(subnet);
  const learningEndsWallMs =
    subnetRecord === undefined ? Infinity : endOfLearning(subnetRecord.firstWallMs);
  const isNew = firstWallMs > learningEndsWallMs && wallMs - firstWallMs < NEW_MS;
  return { first_seen: instant(firstWallMs), ...(wallMs > learningEndsWallMs && { new: isNew }) };
}

/**
 * Returns the time from which an unfamiliar host counts as new. After scanning begins, the regular
 * hosts of a subnet need a whole working day to show up.
 */
function endOfLearning(beganWallMs: Millis): Millis {
  const includesWeekend = FRIDAY_TO_SUNDAY.includes(new Date(beganWallMs).getUTCDay());
  return beganWallMs + (includesWeekend ? 3 : 1) * DAY_MS;
}
