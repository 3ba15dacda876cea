/** The unit of temperatures for people. The API and the store always use °C. */
export type Degrees = "C" | "F";

const SCALES = { C: { factor: 1, freezing: 0 }, F: { factor: 1.8, freezing: 32 } } as const;

export function fromCelsius(degC: number, degrees: Degrees): number {
  return differenceIn(degC, degrees) + SCALES[degrees].freezing;
}

/** It has four decimals. With two, 71 °F would come back as 71.01 °F. */
export function toCelsius(value: number, degrees: Degrees): number {
  return differenceToCelsius(value - SCALES[degrees].freezing, degrees);
}

/** The inverse of `differenceIn`, with four decimals. */
export function differenceToCelsius(difference: number, degrees: Degrees): number {
  return Number((difference / SCALES[degrees].factor).toFixed(4));
}

/** The distance between two temperatures: 1 °C warmer is 1.8 °F warmer. */
export function differenceIn(degC: number, degrees: Degrees): number {
  return degC * SCALES[degrees].factor;
}
