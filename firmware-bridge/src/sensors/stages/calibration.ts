// Adds the user's calibration offset. As the last stage, it also reports its last value again when
// the offset changes, or when the value becomes stale.

import { propertiesOf } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import { type Channel, type CreateStage, keyOf } from "../channel.ts";
import { humidityAt } from "../filters/dew-point.ts";
import { rounded } from "../filters/filter-stages.ts";
import { calibrated } from "../filters/filters.ts";

/** Values are rounded to remove the floating-point noise from adding an offset. */
const DECIMALS = 9;

export const calibrate: CreateStage = (channel, next) => {
  const { sensor, kind, device } = channel;
  let last: { readonly reading: Reading; readonly measuredMs: Millis } | undefined;
  let reportedValue: number | undefined;

  const report = () => {
    if (last === undefined) return;

    reportedValue = addOffset(channel, last.reading.value);
    const ageMs = Math.round(channel.nowMs() - last.measuredMs);
    const calibration = offsetOf(channel) !== 0 && {
      uncorrected: findUncorrected(channel, last.reading.value),
    };
    // We use `Object.assign`, because a spread that adds a field can be slow.
    next(Object.assign({}, last.reading, { value: reportedValue, ageMs }, calibration));
  };

  return {
    take(reading) {
      const isFirst = last === undefined;
      // A value that a filter has delayed keeps the time of its measurement.
      last = { reading, measuredMs: channel.accepted?.measuredMs ?? channel.nowMs() };
      report();

      // The humidity is corrected using the temperature, but some chips report the humidity first.
      if (isFirst && kind === "temperature")
        device.channels.get(keyOf({ sensor, kind: "humidity" }))?.recalibrate();
      return undefined;
    },
    onStale: report,
    recalibrate() {
      if (last && addOffset(channel, last.reading.value) !== reportedValue) report();
    },
  };
};

/** Adds the offset, and clamps the result to the kind's range, so that 99% plus 3 gives 100%. */
function addOffset(channel: Channel, filtered: number): number {
  const { min, max } = propertiesOf(channel.kind);
  const sum = rounded(findUncorrected(channel, filtered) + offsetOf(channel), DECIMALS);

  // `|| 0` turns -0 into 0.
  return Math.min(max, Math.max(min, sum)) || 0;
}

/** Returns the value to which a channel's own offset is added. */
function findUncorrected(channel: Channel, filtered: number): number {
  return channel.kind === "humidity" ? convertHumidity(channel, filtered) : filtered;
}

/**
 * Converts a humidity from the temperature at the sensor to the temperature of the room. Only the
 * calibration offset says that the two differ, because a filter may merely convert a unit.
 */
function convertHumidity({ sensor, device }: Channel, humidity: number): number {
  const thermometer = device.channels.get(keyOf({ sensor, kind: "temperature" }));
  if (thermometer?.accepted === undefined) return humidity;

  const measured = calibrated(thermometer.filters, thermometer.accepted.value);
  return humidityAt(humidity, measured, measured + offsetOf(thermometer));
}

function offsetOf(channel: Channel): number {
  return channel.device.offsets.get(keyOf(channel)) ?? 0;
}
