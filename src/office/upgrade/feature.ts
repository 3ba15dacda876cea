// Upgrade: converts the data of earlier versions, so that other features only know today's format.
//
// The steps run whenever a Pi starts, before `control` can switch anything. Each step removes what
// it has converted, so it finds nothing to do the next time. `old-file.ts` converts exported files.
//
// If a Pi dies during a step, or can't write to its disk, it repeats the step at its next start.

import type { Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import type { Feature, FeatureContext } from "#feature/feature";
import { convertStoredChoices } from "./sensor-choices.ts";
import { chosenSensorTable } from "./tables.ts";

/** A step must be safe to repeat, and to run on several Pis at once. */
type UpgradeStep = (context: FeatureContext) => Result<void, WriteRefusal>;

const STEPS: readonly UpgradeStep[] = [convertStoredChoices];

export const upgradeFeature: Feature<object> = {
  tables: [chosenSensorTable],
  create: (context) => context.run({ start: () => runSteps(context) }),
};

function runSteps(context: FeatureContext): void {
  for (const step of STEPS) {
    const result = step(context);
    if (result.ok) continue;

    context.log.write("error", "couldn't convert old settings", { reason: result.error.detail });
  }
}
