import type { CliDeps } from "./deps.ts";

/** One value for each step; undefined for steps without readings. */
export type TerminalSeries = readonly (number | undefined)[];

/** Cells filled from below in eighths: the block elements U+2581 to U+2588. */
const EIGHTHS = " ▁▂▃▄▅▆▇█";
/** The height of the lowest value, so that it is visible. */
const FOOT_CELLS = 1 / 8;

/** Marks steps without readings, which differ from zero. */
const GAP = "·";

/**
 * Draws one column for each step, top row first. Equal values are drawn at half height, steps
 * without readings as dots at the bottom.
 */
export function blocks(series: TerminalSeries, rows: number): string[] {
  const { min, max } = boundsOf(series);
  const full = EIGHTHS.length - 1;
  const height = (value: number) =>
    max === min ? rows / 2 : FOOT_CELLS + ((value - min) / (max - min)) * (rows - FOOT_CELLS);
  const lines: string[] = [];
  for (let row = rows - 1; row >= 0; row--) {
    const cells = series.map((value) => {
      if (value === undefined) return row > 0 ? " " : GAP;
      const filled = Math.min(1, Math.max(0, height(value) - row));
      // A cell that is not empty shows at least the lowest level.
      return EIGHTHS[filled === 0 ? 0 : Math.max(1, Math.round(filled * full))] ?? " ";
    });
    lines.push(cells.join("").trimEnd());
  }
  return lines;
}

function boundsOf(series: TerminalSeries): { readonly min: number; readonly max: number } {
  const values = series.filter((value) => value !== undefined);
  return { min: Math.min(...values), max: Math.max(...values) };
}

/** Merges steps into their mean if there are more steps than columns. */
export function squeezed(series: TerminalSeries, columns: number): TerminalSeries {
  if (series.length <= columns) return series;
  const per = Math.ceil(series.length / columns);
  return Array.from({ length: Math.ceil(series.length / per) }, (_, at) => {
    const part = series.slice(at * per, (at + 1) * per).filter((value) => value !== undefined);
    if (part.length === 0) return undefined;
    return part.reduce((sum, value) => sum + value, 0) / part.length;
  });
}

/** The width of a chart in a file or pipe. */
const COLUMNS_DEFAULT = 80;
const COLUMNS_MIN = 20;
/** A line below the chart can have the label "on". */
const LABEL_COLUMNS_MIN = 2;

/** The columns that a chart and its labels may fill. */
export function chartWidth({ isTty, columns }: CliDeps): number {
  return Math.max(COLUMNS_MIN, isTty && columns > 0 ? columns : COLUMNS_DEFAULT);
}

/** The lines of a chart with its highest and lowest value on the left, `margin` columns wide. */
export function labelledChart(
  series: TerminalSeries,
  { rows, text }: { readonly rows: number; text(value: number): string },
  cli: CliDeps,
) {
  const { min, max } = boundsOf(series);
  const top = text(max);
  const bottom = text(min);
  const margin = Math.max(top.length, bottom.length, LABEL_COLUMNS_MIN) + 1;
  const shown = squeezed(series, chartWidth(cli) - margin);
  // A flat line is drawn at half height.
  const labels = min === max ? { [Math.floor(rows / 2)]: top } : { 0: top, [rows - 1]: bottom };
  const lines = blocks(shown, rows).map((line, row) =>
    `${(labels[row] ?? "").padStart(margin - 1)} ${line}`.trimEnd(),
  );
  return { lines, margin, columns: shown.length };
}
