import type { Kind } from "../../base/readings/kind.ts";
import { localMinute } from "../../base/time/local-minute.ts";
import { CLOCK_SET_S, type Millis, SECOND_MS } from "../../base/time/time.ts";
import type { OccupancyView, RoomReadingView, TargetView } from "../rooms/views.ts";
import type { OutputPolicy } from "./decide.ts";
import type { MeasuredFacts } from "./own-output.ts";

type MeasuredReading = Pick<
  RoomReadingView,
  "kind" | "value" | "sensor" | "ageMs" | "stale" | "isPausing" | "simulated"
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
  /** The time of the office. It takes a look at all entries, so it is asked only if it matters. */
  readonly wallMs: () => Millis;
}

/** The facts about a room that the rules of an output depend on, and no others. */
export function measuredFacts(
  room: MeasuredRoom | undefined,
  { rules }: OutputPolicy,
  output: MeasuringOutput,
): MeasuredFacts {
  const isNeeded = (kind: Kind) => rules.some((rule) => rule.kind === kind);
  const needsHour = rules.some(({ hours, quiet }) => (hours ?? quiet) !== undefined);
  const needsPeople = rules.some((rule) => rule.while !== undefined);
  const state = room?.occupancy?.state;
  const nowMs = needsHour ? output.wallMs() : 0;
  return {
    readings: (room?.readings ?? [])
      .filter(({ kind }) => isNeeded(kind))
      .map((reading) => readingFact(reading, output)),
    targets: (room?.targets ?? [])
      .filter(({ kind }) => isNeeded(kind))
      .map(({ kind, value }) => ({ kind, value })),
    occupancy: needsPeople && state !== undefined ? { state } : undefined,
    minuteOfDay:
      nowMs >= CLOCK_SET_S * SECOND_MS ? localMinute({ wallMs: () => nowMs }) : undefined,
  };
}

export function readingFact(
  reading: MeasuredReading,
  output: Pick<MeasuringOutput, "isSimulated">,
): MeasuredFacts["readings"][number] {
  const { kind, value, sensor } = reading;
  const ageMs = Math.max(0, Math.round(reading.ageMs));
  const stale = reading.stale;
  const isDoubtful = reading.simulated && !output.isSimulated;
  // No spread: it takes most of the time of a check.
  if (!isDoubtful) return { kind, value, sensor, ageMs, stale };
  return { kind, value, sensor, ageMs, stale, doubt: "simulated" };
}
