type Point = readonly [time: string, mean: number, min: number, max: number];

/** The lowest, mean and highest value of a chart with at least one point. */
export function figuresOfPoints(points: readonly Point[]) {
  return {
    lowest: Math.min(...points.map(([, , min]) => min)),
    average: points.reduce((sum, [, mean]) => sum + mean, 0) / points.length,
    highest: Math.max(...points.map(([, , , max]) => max)),
  };
}
