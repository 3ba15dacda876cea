import { isOfType } from "#base/problems/fault";
import type { Problem } from "#base/problems/problem";

/** Picks the alerts that rules have raised in a room. Two that read the same are listed once. */
export function findRuleAlerts<T extends Problem>(alerts: readonly T[], room: string): T[] {
  const found = alerts.filter((alert) => alert.room === room && isOfType(alert, "rule"));
  return found.filter(({ text }, at) => found.findIndex((one) => one.text === text) === at);
}
