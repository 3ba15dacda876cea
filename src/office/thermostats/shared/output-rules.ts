import type { OutputKind } from "#base/readings/output";
import type { AdviceRule } from "#config/shared/advice-rule";

/** A fan without a rule follows the targets of its room. The differences are guesses. */
const VENTILATION: readonly AdviceRule[] = [
  { kind: "co2", aboveTarget: 0, forMs: 0, hysteresis: 100 },
  { kind: "humidity", aboveTarget: 0, forMs: 0, hysteresis: 5 },
];

/** The rules for an output: those that name it or its kind. Heating and cooling have none. */
export function rulesFor(
  output: { readonly name: string; readonly kind: OutputKind; readonly room: string },
  all: readonly AdviceRule[],
): readonly AdviceRule[] {
  if (output.kind === "heating" || output.kind === "cooling") return [];
  const own = all.filter(
    ({ switch: wanted, room }) =>
      (wanted === output.name || wanted === output.kind) &&
      (room === undefined || room === output.room),
  );
  return own.length === 0 && output.kind === "ventilation" ? VENTILATION : own;
}
