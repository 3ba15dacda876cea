// Works out the office's time zone, working hours and holidays from its settings.

import { hoursOf, type Week } from "#base/time/week";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { currentSettings, settingsTable, zoneTable } from "./tables.ts";

/**
 * Only the form of a zone's name is checked. Another Pi may know more zones than this one, but it
 * must not be able to show arbitrary text to people.
 */
const ZONE_PATTERN = /^[\w+/-]+$/;

/**
 * Returns the zone to use if none is set, which is that of the oldest Pi that isn't on UTC. Pis on
 * UTC have no row in `zoneTable`, and `rank` is the order in which the Pis joined.
 */
export function defaultZone(replica: Replica): string {
  const [oldest] = zoneTable
    .rows(replica)
    .filter(({ value }) => ZONE_PATTERN.test(value.zone))
    .toSorted(
      (left, right) =>
        left.value.rank - right.value.rank || compareTexts(left.origin, right.origin),
    );
  return oldest?.value.zone ?? "UTC";
}

/** Returns the office's week. The object is reused until a setting or a Pi's zone changes. */
export const officeWeek = ofTables([settingsTable, zoneTable], (replica): Week => {
  const { office, week } = currentSettings(replica).settings;
  const zone = office.time_zone ?? defaultZone(replica);
  return { zone, hours: hoursOf(week), holidays: week.holidays };
});
