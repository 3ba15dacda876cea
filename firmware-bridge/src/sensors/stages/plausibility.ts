// Refuses values that a working sensor can't have measured.

import { diagnose } from "#base/problems/diagnoses";
import type { CodedDiagnosis } from "#base/problems/diagnosis";
import { fitToRange, type Kind, propertiesOf, unitSymbol } from "#base/readings/kind";
import type { CreateStage } from "../channel.ts";
import { calibrated } from "../filters/filters.ts";

/**
 * Checks the calibrated value, because a filter such as `multiply` may convert its unit. A value just
 * beyond its range passes unchanged, and the last stage limits it once all offsets have been added.
 */
export const refuseImpossible: CreateStage = (channel, next) => ({
  take(reading) {
    const { kind, filters } = channel;
    const value = calibrated(filters, reading.value);
    if (fitToRange(kind, value) !== undefined) return next(reading);

    const reason = reading.unreadable ?? diagnoseImpossible("value-impossible", kind, value);
    channel.countBadValue(`implausible ${kind}`, reason);
    return reason;
  },
});

/** A wireless device reports the failure of its sensor as NaN, and may only do so once. */
export const refuseReportedFailure: CreateStage = (channel, next) => ({
  take(reading) {
    if (!Number.isNaN(reading.value) || reading.unreadable !== undefined) return next(reading);

    const reason = diagnose("value-failed", { kind: channel.kind });
    channel.device.countRefusal(`implausible ${channel.kind}`);
    channel.failBecause(reason);
    return reason;
  },
});

/** Returns an explanation if a value is impossible, or undefined if it can be used. */
export function whyImpossible(kind: Kind, value: number): CodedDiagnosis | undefined {
  if (fitToRange(kind, value) !== undefined) return undefined;
  return diagnoseImpossible("value-sent-impossible", kind, value);
}

/** Explains that a value, which a sensor measured or someone sent, is outside its kind's range. */
function diagnoseImpossible(
  code: "value-impossible" | "value-sent-impossible",
  kind: Kind,
  value: number,
): CodedDiagnosis {
  const { min, max, unit } = propertiesOf(kind);
  const withUnit = (amount: number) =>
    `${Number(amount.toPrecision(6))} ${unitSymbol(unit)}`.trim();
  return diagnose(code, { kind, value: withUnit(value), min, max: withUnit(max) });
}
