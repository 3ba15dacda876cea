// Report: use, air, heating and energy of the rooms in a week or month.
//
// Each Pi computes reports from the history, and keeps each day as a few runs of minutes for each
// room. One Pi notes the changes of the settings that count, so that a finished day stays as it is.
//
// When a Pi dies, its rooms have a gap from then on. Any other Pi gives the same report.

import type { Feature } from "#feature/feature";
import { reportOperations } from "./operations.ts";
import { Reports } from "./reports.ts";
import * as schemas from "./schemas.ts";
import { termsTable } from "./tables.ts";

export const reportFeature: Feature<Reports> = {
  tag: "History and reports",
  tables: [termsTable],
  schemas,
  operations: reportOperations,
  create: (context) => context.run(new Reports(context)),
};
