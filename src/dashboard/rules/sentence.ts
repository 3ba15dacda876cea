// Describes an alert or automation rule in a sentence, using the user's language and temperature
// unit, and the current names of rooms and devices.

import { describeRule, type WrittenRule } from "#office/settings/shared/rule-sentence";
import type { LiveOffice } from "../connection/office.ts";
import { roomName } from "../texts/format.ts";
import type { Locale } from "../texts/locale.ts";
import type { RuleSensor } from "./sensors.ts";

export function ruleSentence(
  rule: WrittenRule,
  { actuators }: LiveOffice,
  { format, settings }: Locale,
  sensors: readonly Pick<RuleSensor, "key" | "name">[] = [],
): string {
  return describeRule(rule, {
    formats: format.formats,
    degrees: settings.degrees,
    room: roomName,
    sensor: (wanted) => sensors.find(({ key }) => key === wanted)?.name,
    actuator: (id) => actuators.get(id)?.name,
  });
}
