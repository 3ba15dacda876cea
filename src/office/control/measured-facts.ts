import type { Kind } from "../../base/readings/kind.ts";
import type { OccupancyView, RoomReadingView, TargetView } from "../rooms/views.ts";
import type { OutputPolicy } from "./decide.ts";
import type { MeasuredFacts } from "./own-output.ts";
import { needsTime, type RuleTime } from "./rules.ts";

type MeasuredReading = Pick<
  RoomReadingView,
  "kind" | "value" | "sensor" | "ageMs" | "stale" | "simulated"
>;

/** The part of a `RoomView` that control depends on. */
export interface MeasuredRoom {
  readonly readings: readonly MeasuredReading[];
  readonly targets: readonly Pick<TargetView, "kind" | "value">[];
  readonly occupancy?: Pick<OccupancyView, "state">;
}

export interface MeasuringOutput {
  /** Only a simulated output obeys simulated sensors. */
  readonly isSimulated: boolean;
  /** It is asked only if a rule depends on it. */
  readonly time: () => RuleTime | undefined;
}

/** The facts about a room that the rules of an output depend on, and no others. */
export function measuredFacts(
  room: MeasuredRoom | undefined,
  { rules }: OutputPolicy,
  output: MeasuringOutput,
): MeasuredFacts {
  const isNeeded = (kind: Kind) => rules.some((rule) => rule.kind === kind);
  const needsPeople = rules.some((rule) => rule.while !== undefined);
  const state = room?.occupancy?.state;
  return {
    readings: (room?.readings ?? [])
      .filter(({ kind }) => isNeeded(kind))
      .map((reading) => readingFact(reading, output)),
    targets: (room?.targets ?? [])
      .filter(({ kind }) => isNeeded(kind))
      .map(({ kind, value }) => ({ kind, value })),
    occupancy: needsPeople && state !== undefined ? { state } : undefined,
    time: rules.some(needsTime) ? output.time() : undefined,
  };
}

export function readingFact(
  reading: MeasuredReading,
  output: Pick<MeasuringOutput, "isSimulated">,
): MeasuredFacts["readings"][number] {
  const { kind, value, sensor, stale } = reading;
  const ageMs = Math.max(0, Math.round(reading.ageMs));
  const isDoubtful = reading.simulated && !output.isSimulated;
  // No spread: it takes most of the time of a check.
  if (!isDoubtful) return { kind, value, sensor, ageMs, stale };
  return { kind, value, sensor, ageMs, stale, doubt: "simulated" };
}
