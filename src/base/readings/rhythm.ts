// Learns how often a sensor sends one of its values, so that `validity.ts` can tell when the value
// is stale or overdue. It uses these terms:
// - A "pause" is the time between two readings.
// - A "burst" is a group of readings in quick succession, which counts as a single reading.
// - The "beat" is the regular interval of a sender that runs on a timer.
// - A "gap" is an interruption: a pause of more than twice the usual length.
// - A "rest" is a gap that is long enough to be a night or a weekend.

import { DAY_MS, HOUR_MS, type Millis, SECOND_MS } from "../time/time.ts";

/** The recent timing of one value. It is replicated with the value, so any Pi can continue it. */
export interface Rhythm {
  /** The latest pauses between two readings, oldest first. At most `PAUSES_MAX`. */
  readonly pausesMs: readonly Millis[];
  /** The time since the last of these pauses ended. It is shorter than `BURST_MS`. */
  readonly burstMs: Millis;
  /** The number of pauses so far, up to `PAUSES_UNTIL_ESTABLISHED`. */
  readonly count: number;
  /** 1 once the same value has arrived twice in a row. Otherwise 0. */
  readonly repeats: number;
  /** The evidence that the beat comes from a timer, from 0 to `BEATS_UNTIL_REGULAR`. */
  readonly beats?: number | undefined;
  /** The longest recent interruption, up to `REST_MS`. 0 if there was none. */
  readonly gapMs: Millis;
  /** The time since that interruption. It is forgotten after a day. */
  readonly sinceGapMs: Millis;
}

export const NO_RHYTHM: Rhythm = {
  pausesMs: [],
  burstMs: 0,
  count: 0,
  repeats: 0,
  gapMs: 0,
  sinceGapMs: 0,
};

export const PAUSES_MAX = 8;
/** After this many pauses, the sender must be a program. Nobody types so many readings by hand. */
export const PAUSES_UNTIL_ESTABLISHED = 30;
/**
 * A sensor that only sends changes also has a beat while a room warms up, but not for this many
 * readings in a row.
 */
export const BEATS_UNTIL_REGULAR = 100;
/** An interruption of this length is assumed to be a night or a weekend. */
export const REST_MS = 4 * HOUR_MS;
/** Readings within this time count as one. It deliberately isn't a multiple of a usual interval. */
const BURST_MS = 13 * SECOND_MS;
/** A beat needs this many pauses, of which this share must be close to the median. */
const BEAT = { pausesMin: 5, shareMin: 0.75 };
/** A pause is close to the median if it differs by at most this share of it, plus `extraMs`. */
const TOLERANCE = { share: 0.25, extraMs: 2 * SECOND_MS };

/**
 * Returns the rhythm after another reading, which arrived `pauseMs` after the previous one. If the
 * reading keeps the beat, `evidence` is added to `beats`.
 */
export function withPause(rhythm: Rhythm, pauseMs: Millis, evidence: number): Rhythm {
  const totalMs = rhythm.burstMs + Math.max(0, Math.round(pauseMs));
  if (totalMs < BURST_MS) return { ...rhythm, burstMs: totalMs };

  const pausesMs = [...rhythm.pausesMs, totalMs].slice(-PAUSES_MAX);
  const beatMs = detectBeat(pausesMs);
  const beats = (rhythm.beats ?? 0) + (beatMs && totalMs <= beatMs ? evidence : 0);
  return {
    pausesMs,
    beats: beatMs === undefined ? 0 : Math.min(beats, BEATS_UNTIL_REGULAR),
    burstMs: 0,
    count: Math.min(rhythm.count + 1, PAUSES_UNTIL_ESTABLISHED),
    repeats: rhythm.repeats,
    ...updateGap(rhythm, totalMs),
  };
}

/** Returns a regular sender's interval, or undefined if its pauses are too few or too uneven. */
export function detectBeat(pausesMs: readonly Millis[]): Millis | undefined {
  if (pausesMs.length < BEAT.pausesMin) return undefined;

  const medianMs = medianOf(pausesMs);
  const toleranceMs = TOLERANCE.share * medianMs + TOLERANCE.extraMs;
  const close = pausesMs.filter((ms) => Math.abs(ms - medianMs) <= toleranceMs);
  return close.length >= BEAT.shareMin * pausesMs.length ? Math.max(...close) : undefined;
}

/** Remembers the longest gap for a day. A new gap of at least half its length restarts that day. */
function updateGap(rhythm: Rhythm, pauseMs: Millis): Pick<Rhythm, "gapMs" | "sinceGapMs"> {
  const isGap = pauseMs > 2 * medianOf(rhythm.pausesMs) + BURST_MS;
  const gapMs = Math.min(pauseMs, REST_MS);
  if (isGap && 2 * gapMs >= rhythm.gapMs) {
    return { gapMs: Math.max(gapMs, rhythm.gapMs), sinceGapMs: 0 };
  }

  const sinceGapMs = rhythm.sinceGapMs + pauseMs;
  if (rhythm.gapMs === 0 || sinceGapMs > DAY_MS) return { gapMs: 0, sinceGapMs: 0 };
  return { gapMs: rhythm.gapMs, sinceGapMs };
}

/** Returns the median, or Infinity for an empty list. */
function medianOf(pausesMs: readonly Millis[]): Millis {
  const sorted = [...pausesMs].sort((left, right) => left - right);
  return sorted[Math.floor(sorted.length / 2)] ?? Infinity;
}
