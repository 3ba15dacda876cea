import * as v from "valibot";
import { described, kind, list, nodeId, time, unit, word } from "../../feature/fields.ts";

/** One kind of reading of a room or a device over time. */
export const historySchema = v.object({
  room: v.optional(v.string()),
  device: v.optional(v.string()),
  kind,
  unit,
  from: time,
  to: time,
  step_s: v.pipe(v.number(), v.minValue(0.001)),
  points: described(
    list(v.tuple([time, v.number(), v.number(), v.number()])),
    "Start of the step, mean, minimum, maximum. Steps without readings are left out.",
  ),
});
export type HistoryDocument = v.InferOutput<typeof historySchema>;

/** A part of the stored readings of one sensor. */
export const segmentSchema = v.object({
  node: nodeId,
  sensor: v.string(),
  tier: word(["raw", "minute", "hour"]),
  start: time,
  sha256: described(v.string(), "The same on two Pis that have the same readings."),
  sealed: described(v.boolean(), "Complete: no reading can be added."),
});
export type SegmentDocument = v.InferOutput<typeof segmentSchema>;
