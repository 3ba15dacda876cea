// Converts the data of earlier versions, so that the rest of the code only knows today's format.
// `docs/internals/older-data.md` explains the rules for a step.
//
// The steps run before any other feature starts. The Pi's row in `nodeTable` therefore still names the
// version that last used the folder, and is only replaced after the steps have finished. A Pi saves
// its entries in the order of writing, so after a power cut, it either has the whole result or runs
// the steps again.

import { compareVersions } from "#base/text/version";
import { withCurrentKeys } from "#config/renamed-keys";
import type { Feature, FeatureContext } from "#feature/feature";
import { records } from "#feature/reference";
import { ONLY } from "#mesh/tables/keys";
import { nodeTable } from "#office/nodes/tables";
import {
  chosenSensorTable,
  convertExportedChoices,
  convertStoredChoices,
} from "./sensor-choices.ts";
import type { Writes } from "./step.ts";
import {
  convertExportedEvents,
  convertKeptAccess,
  convertModes,
  convertStoredEvents,
  modesConvertedTable,
  outdatedModeChanges,
} from "./version-0.5.0.ts";
import { convertSilences } from "./version-0.6.0.ts";
import { announcedTable, convertNotifications } from "./version-0.7.0.ts";
import { convertExportedMeasurements, convertMeasurements } from "./version-0.8.0.ts";

/**
 * The steps, in the order in which they run. `before` is the first version whose folders don't need
 * the step. A version that read an older format without converting it still needs the step.
 */
const STEPS: readonly { before: string; run(context: FeatureContext): Writes }[] = [
  { before: "0.6.0", run: convertStoredChoices },
  { before: "0.6.0", run: convertStoredEvents },
  { before: "0.6.0", run: convertModes },
  { before: "0.8.0", run: convertKeptAccess },
  { before: "0.8.0", run: convertSilences },
  { before: "0.8.0", run: convertNotifications },
  { before: "0.9.0", run: convertMeasurements },
];

export const conversionFeature: Feature<FeatureContext> = {
  // Only earlier versions write these tables. A Pi would report an unknown table as newer data.
  tables: [chosenSensorTable, modesConvertedTable, announcedTable],
  references: records(["room", "device", "measurement"], chosenSensorTable),
  impliedChanges: (changes, { replica }) => outdatedModeChanges(changes, replica),
  convertOfficeFile(original, keptDevices, context) {
    const file = convertExportedEvents(withCurrentKeys(original));
    return convertExportedMeasurements(convertExportedChoices(context, file, keptDevices));
  },
  create(context) {
    const version = nodeTable.get(context.replica, context.self, ONLY)?.version;
    if (version !== undefined && version !== context.version) scheduleConversion(context, version);
    return context;
  },
};

/**
 * Converts the data at the first moment at which this Pi can write. That is when the starting mesh
 * announces this Pi's entries: no other Pi is connected yet, and the history, which listens from
 * before that moment, hasn't yet noted which sensors count.
 */
function scheduleConversion(context: FeatureContext, version: string): void {
  let state: "waiting" | "started" = "waiting";
  const convertOnce = () => {
    if (state === "started") return;

    state = "started";
    unsubscribe();
    convertData(context, version);
  };
  const unsubscribe = context.mesh.onEntries(convertOnce);
  // In a simulated office, the mesh is already running when the features are created.
  context.run({ start: convertOnce });
}

/** Runs the steps that the data of `version` needs, and saves their writes in one transaction. */
function convertData(context: FeatureContext, version: string): void {
  const { mesh, log } = context;
  const steps = STEPS.filter(({ before }) => compareVersions(version, before) < 0);
  if (steps.length === 0) return;

  // On a full disk, the writes still take effect, and are saved together with the new version.
  mesh.writeTogether(() => {
    for (const result of steps.flatMap(({ run }) => [...run(context)])) {
      if (result.ok) continue;
      log.write("error", "Couldn't convert an older setting.", { reason: result.error.detail });
    }
  });
  log.write("info", `Converted the data of version ${version}.`);
}
