// Decides how old an imported reading may be.

import type { FeatureContext } from "#feature/feature";
import { officeNowMs } from "../../access/credentials.ts";
import { settingsFeature } from "../../settings/feature.ts";
import type { Span } from "../charts.ts";

/** Returns the period that ends now and is as long as hourly history is kept (`history.hours`). */
export function findImportablePeriod(context: FeatureContext): Span {
  const nowMs = officeNowMs(context);
  return [Math.max(0, nowMs - context.use(settingsFeature).now.history.hoursMs), nowMs];
}
