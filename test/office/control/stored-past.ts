import assert from "node:assert/strict";
import { groupBy } from "#base/group-by";
import type { Kind } from "#base/readings/kind";
import { DAY_MS, MINUTE_MS, type Millis } from "#base/time/time";
import { historyFeature } from "#office/history/feature";
import { bucketOf, rollUp, toSteps } from "#office/history/storage/bucket";
import type { HistoryBatch, NumberedSeries } from "#office/history/storage/file-port";
import { encodeSegment } from "#office/history/storage/segment";
import { spanStart } from "#office/history/storage/tiers";
import type { MemoryPi } from "../../support/memory-office.ts";

/** A reading every five minutes, as of a sensor with the default deadband. */
const HOLD_MS = 5 * MINUTE_MS;

export interface PastSensor {
  readonly sensor: string;
  readonly kind: Kind;
  valueAt(wallMs: Millis): number;
}

/** Stores readings of a Pi's room until now: the means of hours and of minutes, for some days. */
export function storePast(
  { context, host }: MemoryPi,
  days: { readonly hour: number; readonly minute: number },
  sensors: readonly PastSensor[],
): void {
  const history = context.use(historyFeature);
  // Both are private. Recording weeks of readings through the Pi would take minutes.
  const file = Reflect.get(history, "file");
  const { index } = Reflect.get(history, "recorder");
  const span = { ...days, untilMs: context.clock.wallMs() };
  for (const [at, { sensor, kind, valueAt }] of sensors.entries()) {
    const name = { origin: host.id, sensor, kind, room: context.config.node.room };
    assert.ok(
      file.commit(pastSeries({ number: 1_000 + at, name }, valueAt, span, context.hash)).ok,
    );
  }
  index.load(file);
}

/** The segments of a series, for some days of hours and some days of minutes. */
export function pastSeries(
  { number, name }: NumberedSeries,
  valueAt: PastSensor["valueAt"],
  days: { readonly hour: number; readonly minute: number; readonly untilMs: Millis },
  hash: (bytes: Uint8Array) => Uint8Array,
): HistoryBatch {
  const nowMs = Math.floor(days.untilMs / HOLD_MS) * HOLD_MS;
  const put = (["hour", "minute"] as const).flatMap((tier) => {
    const fromMs = spanStart("minute", nowMs - days[tier] * DAY_MS);
    const readings = Array.from({ length: (nowMs - fromMs) / HOLD_MS }, (_, step) => {
      const atMs = fromMs + step * HOLD_MS;
      return bucketOf(atMs, toSteps(name.kind, valueAt(atMs)));
    });
    const spans = groupBy(rollUp(readings, tier), ({ atMs }) => spanStart(tier, atMs));
    return [...spans].map(([startMs, buckets]) => {
      const body = encodeSegment({ series: name, tier, startMs, holdMs: HOLD_MS, buckets });
      return { series: number, tier, startMs, seal: "sealed" as const, hash: hash(body), body };
    });
  });
  return { series: [{ number, name }], put };
}
