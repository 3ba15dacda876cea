// Control: switches heaters by thermostats and fans and lights by rules, and gives advice.
//
// The Pi that serves an output decides alone, from its own replica. It writes the wanted, sent and
// confirmed state of the output, and a receipt for each change. Somebody who switches by hand
// signs a request, which any Pi carries. Advice is computed on each Pi and never written.
//
// When a Pi dies, its relays fall to their safe state. Another Pi continues its plugs from its last
// rows, before their own timers end. Outputs that may still be on are named in the list of nodes.

import type { Change } from "../../base/change.ts";
import { type AdviceRule, USE_THERMOSTAT } from "../../base/readings/advice-rule.ts";
import { type Check, healthCheck } from "../../base/service.ts";
import { mappingOf } from "../../base/settings/values.ts";
import type { Feature, FeatureContext } from "../../feature/feature.ts";
import { liveList } from "../../feature/live-list.ts";
import { Refused } from "../../feature/operation.ts";
import { officeDevices } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { nodeRoom } from "../nodes/nodes.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { settingsFeature } from "../settings/feature.ts";
import { settingsTable } from "../settings/tables.ts";
import { thermostatsFeature } from "../thermostats/feature.ts";
import { Advice } from "./advice.ts";
import { controlOperations } from "./operations.ts";
import { leftOn, outputDocument } from "./output-views.ts";
import { Outputs } from "./outputs.ts";
import { plugAddress } from "./plug-address.ts";
import { ruleTime } from "./rules.ts";
import * as schemas from "./schemas.ts";
import { ServedOutputs } from "./served-outputs.ts";
import { CONTROL_TABLES, outputTable } from "./tables.ts";
import { isRunning, presentRow } from "./thermostat-facts.ts";

export interface Control {
  readonly outputs: Outputs;
  readonly advice: Advice;
}

export const controlFeature: Feature<Control> = {
  tables: CONTROL_TABLES,
  schemas,
  operations: controlOperations,
  live: [
    liveList({
      name: "outputs",
      schema: schemas.outputSchema,
      read: ({ outputs }: Control) => outputs.all().map(outputDocument),
      keyOf: ({ output }) => output,
      restless: ["since"],
    }),
  ],
  checkChanges(changes, { outputs }) {
    outputs.checkChanges(changes);
    checkRules(changes, outputs.context);
  },
  create(context) {
    const { mesh, clock, use } = context;
    const [settings, rooms] = [use(settingsFeature), use(roomsFeature)];
    const [thermostats, devices] = [use(thermostatsFeature), use(devicesFeature)];
    const timeIn = (room: string) => ruleTime(thermostats.weekOf(room), thermostats.nowMs());
    const advice = new Advice(() => settings.now.advice, clock, timeIn);
    context.run({ start: () => advice.follow(mesh, devices, () => rooms.withoutAdvice()) });
    context.run({ checks: () => [rulesCheck(settings.now.advice, context)] });
    rooms.withAdvice = (all) => advice.addTo(all);
    devices.addressOf = (mac, config) => plugAddress(context, config, mac);
    showOutputs(context);
    thermostats.isRunning = (device) => isRunning(presentRow(context, device));
    context.run(new ServedOutputs(context));
    return { outputs: new Outputs(context), advice };
  },
};

/** Fails if a rule is to switch a device or a kind that is missing, or that has a thermostat. */
function rulesCheck(rules: readonly AdviceRule[], { replica }: FeatureContext): Check {
  const outputs = [...officeDevices(replica).values()].filter((one) => one.role === "output");
  const problems = rules.flatMap(({ switch: wanted, room }) => {
    const isMeant = (one: (typeof outputs)[number]) =>
      (wanted === one.id || wanted === one.config.kind) &&
      (room === undefined || room === (one.room ?? nodeRoom(replica, one.pi)));
    if (wanted === undefined) return [];
    if (hasThermostat(replica, wanted))
      return `a rule for "${wanted}" is ignored: ${USE_THERMOSTAT}`;
    if (outputs.some(isMeant)) return [];
    const problem = `a rule switches "${wanted}", but ${room ?? "the office"} has no such device`;
    return `${problem}: give the rule its id or kind in the office settings`;
  });
  return healthCheck("rules", problems[0], "");
}

function hasThermostat(replica: FeatureContext["replica"], id: string): boolean {
  const device = officeDevices(replica).get(id);
  return device?.role === "output" && ["heating", "cooling"].includes(device.config.kind);
}

/** Throws `Refused` for a rule that names a heater or a cooler by its id. */
function checkRules(changes: readonly Change[], { replica }: FeatureContext): void {
  for (const { key, value } of settingsTable.writtenBy(changes)) {
    const id = mappingOf(value?.value).switch;
    if (typeof id === "string" && hasThermostat(replica, id)) {
      throw new Refused(422, `${key}.switch: "${id}" is not allowed: ${USE_THERMOSTAT}`);
    }
  }
}

/** Adds the rooms that only have outputs, and says what an offline Pi may have left on. */
function showOutputs({ use, replica }: FeatureContext): void {
  use(roomsFeature).current.moreRooms.push((node) =>
    outputTable.rowsIn(node).flatMap(({ key }) => officeDevices(replica).get(key)?.room ?? []),
  );
  use(nodesFeature).offlineNotes.push((node) => {
    const on = leftOn(node, use(devicesFeature)).join(", ");
    return on === "" ? [] : [{ about: "outputs", detail: `may still be on: ${on}` }];
  });
}
