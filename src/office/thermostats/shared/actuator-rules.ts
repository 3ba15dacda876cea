import type { ActuatorKind } from "#base/readings/actuator";
import type { Rule } from "#config/shared/rule";

/** A fan without a rule follows the targets of its room. The differences are guesses. */
const VENTILATION: readonly Rule[] = [
  { kind: "co2", aboveTarget: 0, forMs: 0, hysteresis: 100 },
  { kind: "humidity", aboveTarget: 0, forMs: 0, hysteresis: 5 },
];

/** The rules for an actuator: those that name it or its kind. Heating and cooling have none. */
export function rulesFor(
  actuator: { readonly name: string; readonly kind: ActuatorKind; readonly room: string },
  all: readonly Rule[],
): readonly Rule[] {
  if (actuator.kind === "heating" || actuator.kind === "cooling") return [];
  const own = all.filter(
    ({ switch: wanted, room }) =>
      (wanted === actuator.name || wanted === actuator.kind) &&
      (room === undefined || room === actuator.room),
  );
  return own.length === 0 && actuator.kind === "ventilation" ? VENTILATION : own;
}
