// The one place that converts the data of versions 0.7.0 and 0.8.0. The rest of the code only
// knows today's format. `check.ts` refuses anything older.

import { record } from "#base/bytes/tlv";
import type { Feature, FeatureContext } from "#feature/feature";
import { ONLY, singleKey } from "#mesh/tables/keys";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import { settingsTable } from "#office/settings/tables";
import { convertExportedMeasurements, convertMeasurements } from "./measurements.ts";
import { announcedTable, convertNotifications } from "./notifications.ts";

/**
 * Version 0.7.0 writes this row when it starts, also after a rollback. A Pi that has the row
 * therefore still has to convert its data.
 */
const previousVersionTable = singleWriterTable({
  name: "modes-converted",
  key: singleKey,
  record: record({}),
});

export const conversionFeature: Feature = {
  // List the tables that only 0.7.0 writes here. A Pi reports an unknown table as newer data.
  tables: [previousVersionTable, announcedTable],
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

  // The old records stay until a later start, because other Pis or a rollback may still need them.
  if (previousVersionTable.rows(context.replica).length === 0) {
    const ownRows = announcedTable.rowsIn(context.replica.state(context.self));
    for (const { key } of ownRows) announcedTable.delete(context, key);
  }
  if (!previousVersionTable.get(context.replica, context.self, ONLY)) return;

  // Conversions go here, before the row is deleted. They run again after a power cut or a rollback,
  // and version 0.7.0 must still work with their result.
  convertNotifications(context);
  previousVersionTable.delete(context, ONLY);
}
