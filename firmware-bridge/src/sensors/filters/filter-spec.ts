// The schema for the filters in a sensor's settings, such as
// `temperature: { filters: [{ median: 5 }] }`. `filters.ts` turns the validated settings, or
// "specs", into running filters.

import * as v from "valibot";
import type { Kind } from "#base/readings/kind";
import { HEARTBEAT_MS } from "#base/readings/validity";
import { suchAs } from "#base/settings/mistake";
import {
  durationText,
  flag,
  list,
  mapping,
  number,
  toMillis,
  whole,
} from "#base/settings/schema-values";
import { nearest } from "#base/text/nearest";
import type { Millis } from "#base/time/time";

/** A threshold as a fraction of the last value (0.05 is 5%), which is at least `min_value`. */
export interface DeltaShare {
  readonly share: number;
  readonly min_value?: number;
}

/** The largest window for a median, which holds an hour of values at one per second. */
const WINDOW_COUNT_MAX = 3_600;

const SHARE_ALLOWED = suchAs("a number, or a percentage of the last value", "5%");
const share = v.pipe(
  v.string(),
  v.regex(/^\d{1,3}(?:\.\d{1,6})?%$/, SHARE_ALLOWED),
  v.transform((text): DeltaShare => ({ share: Number(text.slice(0, -1)) / 100 })),
);

const DATAPOINT_PATTERN = /^\s*(-?\d{1,9}(?:\.\d{1,9})?)\s*->\s*(-?\d{1,9}(?:\.\d{1,9})?)\s*$/;
const DATAPOINTS_ALLOWED =
  'at least two points such as "20.5 -> 19.0", each with a different measured value';
/** Parses a calibration point such as `20.5 -> 19.0` into the measured and the true value. */
const datapoint = v.pipe(
  v.string(DATAPOINTS_ALLOWED),
  v.regex(DATAPOINT_PATTERN, DATAPOINTS_ALLOWED),
  v.transform((text): readonly [from: number, to: number] => {
    const [, from, to] = DATAPOINT_PATTERN.exec(text) ?? [];
    return [Number(from), Number(to)];
  }),
);
const datapoints = v.pipe(
  list(datapoint),
  v.check((points) => {
    const measured = new Set(points.map(([from]) => from));
    return points.length >= 2 && measured.size === points.length;
  }, DATAPOINTS_ALLOWED),
  v.description(
    "Corrects readings using two or more calibration points. Write each point as the " +
      "measured value followed by the true value, such as `20.5 -> 19.0`.",
  ),
);

function delay(description: string) {
  return v.pipe(durationText("1ms", "24d"), v.description(description), toMillis);
}

/** The filters, with the names and the meaning that they have in ESPHome. */
const FILTERS = {
  offset: mapping({ offset: v.pipe(number, v.description("Adds this number to each reading.")) }),
  multiply: mapping({
    multiply: v.pipe(number, v.description("Multiplies each reading by this number.")),
  }),
  median: mapping({
    median: v.pipe(
      whole(1, WINDOW_COUNT_MAX),
      v.description("Reports the median of this many recent readings."),
    ),
  }),
  delta: mapping({
    delta: v.pipe(
      v.union([v.pipe(number, v.minValue(0, SHARE_ALLOWED)), share], SHARE_ALLOWED),
      v.description(
        "Only reports a reading if it has changed by at least this amount or percentage.",
      ),
    ),
  }),
  heartbeat: mapping({
    heartbeat: v.pipe(
      durationText("1s", "24d"),
      v.description("Reports a reading at this interval, even if it hasn't changed."),
      toMillis,
    ),
  }),
  round: mapping({
    round: v.pipe(whole(0, 9), v.description("Rounds to this many decimal places.")),
  }),
  calibrate_linear: mapping({ calibrate_linear: datapoints }),
  delayed_on: mapping({
    delayed_on: delay('Only reports "on" once the sensor has been on for this long.'),
  }),
  delayed_off: mapping({
    delayed_off: delay('Only reports "off" once the sensor has been off for this long.'),
  }),
  settle: mapping({
    settle: delay(
      "Reports a change immediately, then ignores further changes until the sensor has " +
        "been steady for this long.",
    ),
  }),
};
const FILTER_NAMES = Object.keys(FILTERS);

export const anyFilter = v.union(Object.values(FILTERS));

/** One filter. Times are in milliseconds. */
export type FilterSpec = v.InferOutput<typeof anyFilter>;

/** Filters by kind, as configured. A kind without filters has the default ones. */
export type FiltersByKind = { readonly [K in Kind]?: readonly FilterSpec[] };

/** Always fails with one helpful message, whereas `anyFilter` would give one for each filter. */
const unknownFilter = v.custom<never>(
  () => false,
  ({ input }) => {
    const [name] = Object.keys(Object(input));
    const near = name === undefined ? undefined : nearest(name, FILTER_NAMES);
    const guess = near === undefined ? "" : `; did you mean ${near}?`;
    return (
      "a single filter such as { offset: -1.2 }. The available filters are " +
      `${FILTER_NAMES.join(", ")}${guess}`
    );
  },
) as unknown as typeof anyFilter;

/** Checks a filter with a known name against its own schema, for an exact message. */
const filter = v.lazy((input): typeof anyFilter => {
  // The generator of the JSON Schema calls this without a value.
  if (input === undefined) return anyFilter;

  const [name, ...more] = input === null || typeof input !== "object" ? [] : Object.keys(input);
  const isKnown = name !== undefined && more.length === 0 && Object.hasOwn(FILTERS, name);
  if (!isKnown) return unknownFilter;
  return FILTERS[name as keyof typeof FILTERS] as unknown as typeof anyFilter;
});

const filterSettings = mapping({
  filters: v.exactOptional(
    v.pipe(list(filter), v.description("The filters to apply to each reading, in order.")),
  ),
});
const flagOrFilters = v.union([flag, filterSettings]);

/** The settings for one kind of a sensor's readings. `no` leaves the kind out. */
export const kindSettings = v.exactOptional({
  ...flagOrFilters,
  // `~run` is the method with which Valibot validates a value. We override it to choose the branch
  // ourselves, because the union's error wouldn't say where the mistake is.
  "~run": (...[dataset, config]: Parameters<(typeof flagOrFilters)["~run"]>) => {
    const chosen = v.is(flag, dataset.value) ? flag : filterSettings;
    return chosen["~run"](dataset, config);
  },
} as typeof flagOrFilters);

/**
 * Returns the interval at which an unchanged value is reported again. Every channel has such a
 * heartbeat, because a steady value would otherwise look like a dead sensor.
 */
export function heartbeatOf(specs: readonly FilterSpec[]): Millis {
  return specs.find((spec) => "heartbeat" in spec)?.heartbeat ?? HEARTBEAT_MS;
}
