// Computes days and hours in the office's time zone, for charts. All times are in Unix seconds.

export const HOUR_S = 3_600;
export const DAY_S = 86_400;

/** A start and an end. The end is exclusive. */
export type ChartSpan = readonly [fromS: number, toS: number];

interface Clock {
  /** Takes Unix milliseconds. The UTC fields of the result show the office's clock. */
  inOffice(atMs: number): Date;
}

/** "Last night" means the time between these hours. */
const NIGHT = { from: 22, to: 6 };
/** The longest time since last night can have started, allowing for daylight saving time. */
export const NIGHT_AGO_S_MAX = 33 * HOUR_S;

/** The possible distances between two labels of a time axis. */
const STEPS_S = [
  ...[1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * 60),
  ...[1, 2, 7, 14, 28, 56, 112].map((days) => days * DAY_S),
];
/** Steps count from the first Monday of 1970, so that weekly labels fall on Mondays. */
const FIRST_MONDAY_S = 4 * DAY_S;

/** Converts an instant to the time that the office's clocks show, counted as if it were UTC. */
function toLocalTime(atS: number, { inOffice }: Clock): number {
  // `inOffice` drops the seconds, so add them back.
  return inOffice(atS * 1_000).getTime() / 1_000 + (atS % 60);
}

/** The inverse of `toLocalTime`. The second pass corrects the result near a clock change. */
function toInstant(localS: number, clock: Clock): number {
  const guessedOffsetS = toLocalTime(localS, clock) - localS;
  const guessS = localS - guessedOffsetS;
  const offsetS = toLocalTime(guessS, clock) - guessS;
  return localS - offsetS;
}

/**
 * Moves a time forwards or backwards by the length of a period. Whole days are counted on the
 * office's clocks, so a week that ends at midnight also begins at midnight when the clocks change.
 */
export function addLength(atS: number, lengthS: number, clock: Clock): number {
  if (lengthS % DAY_S !== 0) return atS + lengthS;
  return toInstant(toLocalTime(atS, clock) + lengthS, clock);
}

/** Returns the instants in a span at which the office's clocks show a multiple of `stepS`. */
export function roundTimes([fromS, toS]: ChartSpan, stepS: number, clock: Clock): number[] {
  const first = Math.ceil((toLocalTime(fromS, clock) - FIRST_MONDAY_S) / stepS);
  const last = Math.floor((toLocalTime(toS, clock) - FIRST_MONDAY_S) / stepS);
  const times = Array.from({ length: Math.max(0, last - first + 1) }, (_, index) =>
    toInstant(FIRST_MONDAY_S + (first + index) * stepS, clock),
  );
  return [...new Set(times)].sort((left, right) => left - right);
}

/** Returns the shortest round step, in seconds, that gives a span at most `count` labels. */
export function labelStep([fromS, toS]: ChartSpan, count: number): number {
  return STEPS_S.find((stepS) => (toS - fromS) / stepS <= count) ?? toS - fromS;
}

/** Returns the last complete night or, between midnight and morning, the current night so far. */
export function lastNight(nowS: number, clock: Clock): ChartSpan {
  const midnightS = Math.floor(toLocalTime(nowS, clock) / DAY_S) * DAY_S;
  const fromS = toInstant(midnightS - DAY_S + NIGHT.from * HOUR_S, clock);
  return [fromS, Math.min(nowS, toInstant(midnightS + NIGHT.to * HOUR_S, clock))];
}
