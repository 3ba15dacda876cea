import { hoursOf, type Week } from "#base/time/week";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { currentSettings, settingsTable, zoneTable } from "./tables.ts";

/** Another Pi may know more zones than this one, but must not put any text in front of people. */
const ZONE_PATTERN = /^[\w+/-]+$/;

/** The zone without the setting: that of the oldest Pi that is not on UTC. */
export function defaultZone(replica: Replica): string {
  const [oldest] = zoneTable
    .rows(replica)
    .filter(({ value }) => ZONE_PATTERN.test(value.zone))
    .toSorted(
      (one, other) => one.value.rank - other.value.rank || compareTexts(one.origin, other.origin),
    );
  return oldest?.value.zone ?? "UTC";
}

/** The office's time zone, working hours and holidays. The same object until they may differ. */
export const officeWeek = ofTables([settingsTable, zoneTable], (replica): Week => {
  const { office, week } = currentSettings(replica).settings;
  const zone = office.time_zone ?? defaultZone(replica);
  return { zone, hours: hoursOf(week), holidays: week.holidays };
});
