// The periods that a chart can show.

/**
 * Each period's length (`spanS`) and the usual time between two of its points (`stepS`), in
 * seconds. The shortest period comes first.
 */
export const PERIODS = {
  hour: { spanS: 3_600, stepS: 60 },
  day: { spanS: 86_400, stepS: 600 },
  week: { spanS: 7 * 86_400, stepS: 3_600 },
  month: { spanS: 30 * 86_400, stepS: 14_400 },
  year: { spanS: 365 * 86_400, stepS: 86_400 },
} as const;
