// The report feature summarises the use, air quality, heating and energy of the rooms over a week
// or a month.
//
// Each Pi computes reports from the history, and saves a compact summary of each room's day. One Pi
// records when the relevant settings change, so that a later change doesn't alter a finished day.
//
// When a Pi fails, its rooms have a gap from then on. Any other Pi produces the same report.

import type { Feature } from "#feature/feature";
import { records } from "#feature/reference";
import { chartOperations } from "../history/operations.ts";
import { reportOperations } from "./operations.ts";
import { Reports } from "./reports.ts";
import * as schemas from "./schemas.ts";
import { settingHistoryTable } from "./tables.ts";

export const reportFeature: Feature<Reports> = {
  tag: "History and reports",
  tables: [settingHistoryTable],
  references: records(["device", "room", "floor", "pi"], settingHistoryTable),
  schemas,
  operations: [...chartOperations, ...reportOperations],
  create: (context) => context.run(new Reports(context)),
};
