// Units of time, and the `Clock` interface through which code reads the current time.

/** A duration or a point in time. The name of a variable says which clock it belongs to. */
export type Millis = number;

export const SECOND_MS = 1_000;
export const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

/**
 * Timers and ages use `monotonicMs`. `wallMs` is only for display and for time stamps: a Pi has no
 * battery clock, so its wall clock can be wrong by years and can jump at any moment.
 */
export interface Clock {
  /** Milliseconds since 1970. Can be wrong, and can jump. */
  wallMs(): Millis;
  /** Milliseconds since an arbitrary point in time. Never goes back. */
  monotonicMs(): Millis;
}

/** 2025-01-01 in Unix seconds. If a Pi's clock shows an earlier time, it hasn't been set yet. */
export const CLOCK_SET_S = 1_735_689_600;
/** The last time that a `Date` can show with a year of four digits. */
export const WALL_MS_MAX = 253_402_300_799_999;
