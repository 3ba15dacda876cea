// Converts version 0.8.0's list of measurements, such as ["Tank level (L)"], into one setting for
// each. The keys stay the same, so readings, rules and devices need no conversion.

import { isCalculatedKind } from "#base/readings/calculated-kinds";
import { isCustomKind, readKey, splitMeasurement } from "#base/readings/custom-kind";
import { mappingOf, type Values, withValue } from "#base/settings/values";
import type { FeatureContext } from "#feature/feature";
import { newCustomKind } from "#office/settings/measurement-keys";
import { RETIRED_SETTING } from "#office/settings/resolve";
import { settingsTable } from "#office/settings/tables";
import type { Writes } from "./step.ts";

/** Stores each listed measurement that has no setting yet. The list stays, for a rollback. */
export function* convertMeasurements(context: FeatureContext): Writes {
  const list = settingsTable.get(context.replica, RETIRED_SETTING)?.value;
  for (const [kind, value] of Object.entries(readList(list))) {
    const key = `measurements.${kind}`;
    // A removed measurement keeps a row with the value null, so it isn't added again.
    if (settingsTable.get(context.replica, key) !== undefined) continue;

    // With its value as the defaults, this write edits no field. It therefore can't undo a rename
    // or a removal that this Pi hasn't heard of yet.
    yield settingsTable.set(context, key, { value }, undefined, { value });
  }
}

/** Converts the list in a file that `watercooler settings export` has written. */
export function convertExportedMeasurements(file: Values): Values {
  const list = mappingOf(file.office).measurements;
  if (list === undefined) return file;

  const measurements = { ...readList(list), ...mappingOf(file.measurements) };
  return { ...withValue(file, RETIRED_SETTING.split("."), undefined), measurements };
}

/** Returns the settings of a list's measurements, by their keys. */
function readList(list: unknown): Values {
  const entries = [list ?? []].flat().map((item) => {
    const text = String(item);
    const kind = isCustomKind(text) ? text : newCustomKind(splitMeasurement(text));
    const { name } = text === kind ? readKey(kind) : splitMeasurement(text);
    const { unit } = readKey(kind);

    // A name such as "Consumption" was allowed, but hid behind the calculated kind of that name.
    const isTaken = isCalculatedKind(name.toLowerCase().replaceAll(" ", "_"));
    return [kind, isTaken ? { name: `Own ${name}`, unit, aliases: [name] } : { name, unit }];
  });
  return Object.fromEntries(entries);
}
