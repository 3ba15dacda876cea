import { oncePer } from "../../base/once-per.ts";
import { hoursOf, type Week } from "../../base/time/week.ts";
import type { OfficeSettings } from "../../config/office-schema.ts";
import type { Replica } from "../../mesh/protocol/replica/replica.ts";
import { currentSettings } from "./tables.ts";

const weekOf = oncePer(({ office, week }: OfficeSettings): Week => {
  return { zone: office.time_zone ?? "UTC", hours: hoursOf(week), holidays: week.holidays };
});

/** The office's time zone, working hours and holidays. The same object until they may differ. */
export function officeWeek(replica: Replica): Week {
  return weekOf(currentSettings(replica).settings);
}
