import type { AdviceRule } from "../../base/readings/advice-rule.ts";
import type { Kind } from "../../base/readings/kind.ts";
import { READY_RULES } from "../../base/settings/ready-rules.ts";
import type { ReportLimits } from "./schemas.ts";

/** Without advice, a room is fine this far from its target: 19 to 25 °C around 21 °C. Guesses. */
const WARMER_DEGC = 4;
const COLDER_DEGC = 2;

interface Aims {
  readonly temperature: number;
  readonly co2?: number | undefined;
}

/** The limits of the strictest advice among `rules`. Where none gives one, the targets decide. */
export function limitsOf(rules: readonly AdviceRule[], targets: Aims): ReportLimits {
  const advised = (kind: Kind & keyof Aims, side: "above" | "below") => {
    const target = targets[kind];
    const limits = rules.flatMap((rule) => {
      if (rule.kind !== kind || rule.say === undefined) return [];
      const distance = side === "above" ? rule.aboveTarget : rule.belowTarget;
      if (distance === undefined || target === undefined) return rule[side] ?? [];
      return [rule[side] ?? [], side === "above" ? target + distance : target - distance].flat();
    });
    if (limits.length === 0) return undefined;
    return side === "above" ? Math.min(...limits) : Math.max(...limits);
  };

  const warm = advised("temperature", "above") ?? targets.temperature + WARMER_DEGC;
  const cold = advised("temperature", "below") ?? targets.temperature - COLDER_DEGC;
  return {
    co2_ppm: advised("co2", "above") ?? targets.co2 ?? READY_RULES.stuffy.above,
    too_warm_degc: +warm.toFixed(2),
    too_cold_degc: +cold.toFixed(2),
  };
}
