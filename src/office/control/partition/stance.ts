// Classifies how firmly a Pi should hold a decision during a network partition. A competing
// controller may have readings that this Pi is missing, and it is then better to give way to it.

import type { Switched } from "#base/readings/actuator";
import type { Decision } from "../decide.ts";
import type { ControlFacts } from "../inputs.ts";

export interface Stance {
  /** The state that this Pi wants, once any minimum run time or minimum off time is over. */
  readonly desired: Switched;
  /**
   * The basis of the decision.
   *
   * - "binding": a manual override, a trip, the maximum run time or an opposite device, so no other
   *   Pi can know better.
   * - "informed": fresh readings.
   * - "lacking": a reading of the room is missing or stale.
   * - "stale": a stale reading is the only reason for the safe state.
   */
  readonly basis: "binding" | "informed" | "lacking" | "stale";
}

export function decideStance(facts: ControlFacts, { state, reason }: Decision): Stance {
  const isDelayed = reason.type === "min-run-time" || reason.type === "min-off-time";
  const other = state === "on" ? "off" : "on";
  const desired = isDelayed ? other : state;

  const isOverridden = facts.request !== undefined || facts.tripped !== undefined;
  const isBound = reason.type === "max-run-time" || facts.opposite?.mayRun === true;
  if (isOverridden || isBound) return { desired, basis: "binding" };

  if (reason.type === "stale") return { desired, basis: "stale" };

  const { readings, thermostat } = facts;
  const isUnmeasured = thermostat !== undefined && readings.length === 0;
  const isLacking = isUnmeasured || readings.some(({ stale }) => stale);
  return { desired, basis: isLacking ? "lacking" : "informed" };
}
