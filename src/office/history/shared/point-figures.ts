// Summarises the points of a chart, in the form in which the API returns them.

type Point = readonly [time: string, mean: number, min: number, max: number];

/** Returns the lowest, average and highest value. There must be at least one point. */
export function summarisePoints(points: readonly Point[]) {
  return {
    lowest: Math.min(...points.map(([, , min]) => min)),
    average: points.reduce((sum, [, mean]) => sum + mean, 0) / points.length,
    highest: Math.max(...points.map(([, , , max]) => max)),
  };
}
