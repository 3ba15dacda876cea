// Finds the alerts that say why a rule, a destination or a device can't work, because it refers to
// something that the office doesn't have.

import { isOfType } from "#base/problems/fault";
import { mappingOf, type Values } from "#base/settings/values";
import { deviceOfSensor } from "#office/devices/shared/device-id";
import type { ProblemList } from "../problems/reader-problems.ts";
import type { Locale } from "../texts/locale.ts";

/** `user` says what has the reference, as in `rule/stuffy`. */
export function findBrokenReferences(
  problems: ProblemList,
  user: `${"rule" | "destination" | "device"}/${string}`,
): ProblemList {
  return problems.filter(
    (problem) => isOfType(problem, "reference-broken") && problem.figures.user === user,
  );
}

/** Returns the IDs and the names of the removed devices of these rules, which only the alerts know. */
export function nameRemovedDevices(
  rules: Values,
  problems: ProblemList,
  t: Locale["t"],
): readonly (readonly [id: string, name: string])[] {
  return Object.entries(rules).flatMap(([id, rule]) => {
    const { sensor, switch: actuator } = mappingOf(rule);
    const device = deviceOfSensor(String(sensor ?? actuator));
    return findBrokenReferences(problems, `rule/${id}`)
      .filter(({ figures }) => figures.why === "no-device")
      .map(({ figures }) => [device, t("missing", { name: String(figures.device_name) })] as const);
  });
}
