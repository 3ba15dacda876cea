// Upgrade: converts the data of earlier versions, so that other features only know today's format.
//
// The steps run whenever a Pi starts, before `control` can switch anything. Each step removes what
// it has converted or records that it has run, so it finds nothing to do the next time.
// `old-file.ts` converts exported files.
//
// If a Pi dies during a step, or can't write to its disk, it repeats the step at its next start.

import type { Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import type { Feature, FeatureContext } from "#feature/feature";
import { convertStoredEvents } from "./destination-events.ts";
import { convertStoredChoices } from "./sensor-choices.ts";
import { chosenSensorTable, modesConvertedTable } from "./tables.ts";
import { findImplicitModes, outdatedModeChanges, storeImplicitModes } from "./thermostat-modes.ts";

/** A step must be safe to repeat, and to run on several Pis at once. */
type UpgradeStep = (context: FeatureContext) => Result<void, WriteRefusal>;

export const upgradeFeature: Feature<FeatureContext> = {
  tables: [chosenSensorTable, modesConvertedTable],
  // When a room gets a new thermostat, it must not inherit a mode that was converted for an old
  // one.
  impliedChanges: (changes, { replica }) => outdatedModeChanges(changes, replica),
  create(context) {
    // In 0.5.0, a thermostat could be on without a stored mode. Find these thermostats now, before
    // the mesh starts and brings in newer data, in which a missing mode means off.
    const modes = findImplicitModes(context.replica);
    const steps = [
      convertStoredChoices,
      convertStoredEvents,
      () => storeImplicitModes(context, modes),
    ];
    context.run({ start: () => runSteps(context, steps) });
    return context;
  },
};

function runSteps(context: FeatureContext, steps: readonly UpgradeStep[]): void {
  for (const step of steps) {
    const result = step(context);
    if (result.ok) continue;

    context.log.write("error", "couldn't convert old settings", { reason: result.error.detail });
  }
}
