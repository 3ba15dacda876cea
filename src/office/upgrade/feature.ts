// Marks the data as being newer than version 0.5.0. `daemon/data-version.ts` looks for this mark.
//
// Version 0.6.0 looks for it too, after a rollback. Without the mark, it would convert the data as
// if it were from 0.5.0, and turn on every thermostat that has a target but no mode.

import { record, uint } from "#base/bytes/tlv";
import type { Feature } from "#feature/feature";
import { ONLY, singleKey } from "#mesh/tables/keys";
import { singleWriterTable } from "#mesh/tables/single-writer-table";

/** `count` is the number of thermostat modes that version 0.6.0 converted on this Pi. */
export const modesConvertedTable = singleWriterTable({
  name: "modes-converted",
  key: singleKey,
  record: record({ count: uint(1) }),
});

export const upgradeFeature: Feature = {
  tables: [modesConvertedTable],
  create(context) {
    context.run({
      start() {
        if (modesConvertedTable.get(context.replica, context.self, ONLY)) return;
        modesConvertedTable.set(context, ONLY, { count: 0 });
      },
    });
    return context;
  },
};
