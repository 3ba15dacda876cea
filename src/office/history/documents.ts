import { unitOf } from "#base/readings/kind";
import { SECOND_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import { Encoded } from "#feature/operation";
import type { ChartPoint, HistoryQuery } from "./charts.ts";
import type { HistoryDocument } from "./schemas.ts";

/** The fields that the history of one room and that of all rooms share. */
export function axisDocument({ kind, fromMs, toMs, stepMs }: HistoryQuery) {
  return {
    kind,
    unit: unitOf(kind),
    from: instant(fromMs),
    to: instant(toMs),
    step_s: stepMs / SECOND_MS,
  };
}

export function pointDocument({
  atMs,
  mean,
  min,
  max,
}: ChartPoint): HistoryDocument["points"][number] {
  // Sensors do not resolve more digits.
  return [instant(atMs), +mean.toFixed(4), min, max];
}

/** A download. `name` has no ending. */
export function csvFile(name: string, text: string): Encoded {
  const file = name.replace(/[^\w.-]/g, "_");
  const headers = { "Content-Disposition": `attachment; filename="${file}.csv"` };
  return new Encoded("text/csv; charset=utf-8; header=present", text, { headers });
}
