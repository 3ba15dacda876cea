// Converts temperatures between Celsius and Fahrenheit.

/** The unit in which temperatures are displayed. The API and the store always use °C. */
export type Degrees = "C" | "F";

const SCALES = { C: { factor: 1, freezing: 0 }, F: { factor: 1.8, freezing: 32 } } as const;

export function fromCelsius(degC: number, degrees: Degrees): number {
  return differenceIn(degC, degrees) + SCALES[degrees].freezing;
}

/** Converts to °C with four decimals. With only two, 71 °F would convert back to 71.01 °F. */
export function toCelsius(value: number, degrees: Degrees): number {
  return differenceToCelsius(value - SCALES[degrees].freezing, degrees);
}

/** The inverse of `differenceIn`, with four decimals. */
export function differenceToCelsius(difference: number, degrees: Degrees): number {
  return Number((difference / SCALES[degrees].factor).toFixed(4));
}

/** Converts a temperature difference from °C. For example, 1 °C warmer is 1.8 °F warmer. */
export function differenceIn(degC: number, degrees: Degrees): number {
  return degC * SCALES[degrees].factor;
}
