// The one place that converts the data of version 0.8.0. The rest of the code only knows today's
// format. `check.ts` refuses anything older.

import { record, uint } from "#base/bytes/tlv";
import type { Feature, FeatureContext } from "#feature/feature";
import { singleKey, textKey } from "#mesh/tables/keys";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import { settingsTable } from "#office/settings/tables";
import { convertExportedMeasurements, convertMeasurements } from "./measurements.ts";

/**
 * Nothing reads or writes these tables, but an office that began with version 0.7.0 can still hold
 * their rows. They are listed because a Pi reports an unknown table as newer data.
 */
const RETIRED_TABLES = [
  singleWriterTable({ name: "modes-converted", key: singleKey, record: record({}) }),
  singleWriterTable({
    name: "announced",
    key: textKey((key) => key !== ""),
    record: record({ id: uint(1) }),
  }),
];

export const conversionFeature: Feature = {
  tables: RETIRED_TABLES,
  convertOfficeFile: convertExportedMeasurements,
  create(context) {
    context.run({ start: () => convertData(context) });
    return context;
  },
};

/** Converts this Pi's entries before the other features start. */
function convertData(context: FeatureContext): void {
  // A Pi that hasn't been updated yet can still add measurements.
  convertMeasurements(context);
  context.mesh.onEntries((entries) => {
    if (entries.some(({ key }) => settingsTable.has(key)))
      context.timers.set(0, () => convertMeasurements(context));
  });
}
