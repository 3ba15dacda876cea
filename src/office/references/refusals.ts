// Refuses to remove a measurement that is in use, and says what uses it.

import type { Change } from "#base/change";
import { nameDependent } from "#base/problems/dependent-name";
import { refusal } from "#base/problems/refusals";
import type { FeatureContext } from "#feature/feature";
import { listRemovedMeasurements, refuseMeasurement } from "../devices/measurements.ts";
import { settingsFeature } from "../settings/feature.ts";
import { settingsTable } from "../settings/tables.ts";
import { listUsers } from "./declared.ts";

/** The number of users that a refusal names. */
const NAMED_MAX = 10;

/** Throws `Refused` with 422 if the changes remove a measurement, but not all of its users. */
export function checkMeasurementsUnused(changes: readonly Change[], context: FeatureContext): void {
  const removed = listRemovedMeasurements(changes, context.replica);
  if (removed.length === 0) return;

  // The users that the request writes have already been checked against the new list.
  const written = new Set(changes.map(({ key }) => key));
  const unchanged = listUsers(context, "all").filter(({ row }) => !written.has(row));
  const language = context.use(settingsFeature).now.office.language ?? "en";

  for (const { kind, name } of removed) {
    const names = unchanged
      .filter(({ needs }) =>
        needs.some((need) => need.type === "measurement" && need.kind === kind),
      )
      .map((user) => nameDependent(user, language));
    if (names.length === 0) continue;

    const named = names.length > NAMED_MAX ? [...names.slice(0, NAMED_MAX), "…"] : names;
    const why = refusal("measurement-in-use", { text: name, names: named.join(", ") });
    refuseMeasurement([settingsTable.name, "measurements"], why);
  }
}
