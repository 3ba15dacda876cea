/** The unit of temperatures for people. The API and the store always use °C. */
export type Degrees = "C" | "F";

const SCALES = { C: { factor: 1, freezing: 0 }, F: { factor: 1.8, freezing: 32 } } as const;

export function fromCelsius(degC: number, degrees: Degrees): number {
  return differenceIn(degC, degrees) + SCALES[degrees].freezing;
}

export function toCelsius(value: number, degrees: Degrees): number {
  return (value - SCALES[degrees].freezing) / SCALES[degrees].factor;
}

/** The distance between two temperatures: 1 °C warmer is 1.8 °F warmer. */
export function differenceIn(degC: number, degrees: Degrees): number {
  return degC * SCALES[degrees].factor;
}
