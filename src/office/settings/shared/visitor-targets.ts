// The limits on the targets that visitors can set without signing in.

import { isKind, type Kind } from "#base/readings/kind";

/**
 * The ranges that anyone on the office network may choose from, because they can do no harm. Other
 * values need an API token or an administrator.
 */
export const VISITOR_TARGETS: Readonly<Partial<Record<Kind, [min: number, max: number]>>> = {
  temperature: [15, 28],
  humidity: [30, 70],
  co2: [400, 2_000],
  light: [0, 1_000],
};

/** Whether a visitor may set this target. Null clears it. */
export function isVisitorTarget(kind: string, value: unknown): boolean {
  const [min, max] = (isKind(kind) && VISITOR_TARGETS[kind]) || [];
  if (min === undefined || max === undefined) return false;
  return value === null || (typeof value === "number" && value >= min && value <= max);
}
