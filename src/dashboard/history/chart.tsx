import { useEffect, useMemo, useRef } from "preact/hooks";
import type uPlot from "uplot";
import { isBooleanKind } from "#base/readings/kind";
import type { ActivityDocument } from "#office/report/schemas";
import { Shared, useShared } from "../browser/shared.ts";
import type { LocaleFormat, ReadingKind } from "../texts/format.ts";
import { type Locale, useLocale, useTexts } from "../texts/locale.ts";
import {
  backdropOf,
  type Canvas,
  comfortText,
  drawBackdrop,
  drawComfortLabel,
  TARGET_DASH,
} from "./backdrop.ts";
import type { RoomSeries } from "./history.ts";
import { type ChartSpan, DAY_S, labelStep, roundTimes } from "./office-time.ts";

const DARK_SYSTEM = matchMedia("(prefers-color-scheme: dark)");

/** A canvas keeps its colours, so a chart is drawn again when this changes. */
const isSystemDark = new Shared(DARK_SYSTEM.matches);
DARK_SYSTEM.addEventListener("change", ({ matches }) => isSystemDark.set(matches));

/** Red and blue are left out, because they mean too warm and too cold. The dashes differ too. */
const STROKES = [
  { stroke: "--accent", dash: [] },
  { stroke: "#a468c9", dash: [] },
  { stroke: "--text", dash: [2, 3] },
  { stroke: "#8f8a1e", dash: [12, 4, 2, 4] },
] as const;

export const LINES_MAX = STROKES.length;

const HEIGHT = 280;
/** The width of the value axis, and the space after the plot. chart.css has the same. */
const AXIS_PX = 44;
const END_PX = 20;
/** The width that a label of the time axis needs. */
const LABEL_PX = { short: 50, long: 66 };
/** A shorter drag is a click. */
const DRAG_PX_MIN = 8;
const BAND_ALPHA = "30";
/** The space above and below the values, as a share of their range. */
const MARGIN = 0.08;

export interface ChartLine {
  readonly name: string;
  readonly series: RoomSeries;
}

interface Props {
  readonly kind: ReadingKind;
  readonly lines: readonly ChartLine[];
  readonly span: ChartSpan;
  /** For a room: its past targets and its comfort range. */
  readonly activity: ActivityDocument | undefined;
  /** Called with the time that somebody has dragged over. */
  zoom(span: ChartSpan): void;
}

/** A line for the average of each series. A single line also shows its lowest and highest. */
export function Chart({ kind, lines, span, activity, zoom }: Props) {
  const locale = useLocale();
  const { format } = locale;
  const t = useTexts("chart");
  const isDark = useShared(isSystemDark);
  const container = useRef<HTMLDivElement>(null);
  const backdrop = useMemo(
    () => backdropOf(activity, { kind, span, format }),
    [activity, kind, span, format],
  );

  useEffect(() => {
    const element = container.current;
    if (element === null) return;

    let plot: uPlot | undefined;
    let unmounted = false;
    // If the library can't be loaded, the page offers a reload: see `isFileMissing`.
    const loading = import("uplot").catch(() => undefined);
    void loading.then((library) => {
      if (unmounted || library === undefined) return;

      const Plot = library.default;
      const style = getComputedStyle(element);
      const colour = (name: string) => style.getPropertyValue(name).trim() || name;
      const canvas = { backdrop, kind, span, format, t, colour, font: style.fontFamily };
      const bars = isBooleanKind(kind) ? Plot.paths.bars?.({ size: [1], align: 1 }) : undefined;
      const { data, ...drawn } = chartSeries(lines, canvas, locale, bars);
      const options = { ...drawn, ...chartFrame(canvas, Plot, zoom), width: element.clientWidth };
      plot = new Plot(options, data as uPlot.AlignedData, element);
    });

    const observer = new ResizeObserver(() =>
      plot?.setSize({ width: element.clientWidth, height: HEIGHT }),
    );
    observer.observe(element);
    return () => {
      unmounted = true;
      observer.disconnect();
      plot?.destroy();
    };
  }, [lines, backdrop, locale, isDark]);

  return (
    <>
      <div class="chart" ref={container} />
      <p class="visually-hidden">{comfortText({ backdrop, kind, format, t })}</p>
    </>
  );
}

/** `bars` is for motion and contacts, whose averages are shares of the time. */
function chartSeries(
  lines: readonly ChartLine[],
  canvas: Canvas,
  { t }: Locale,
  bars: uPlot.Series.PathBuilder | undefined,
) {
  const { kind, format, backdrop, colour } = canvas;
  const text = (raw?: number | null) => (typeof raw === "number" ? format.mean(kind, raw) : "–");
  const value = (_: uPlot, raw: number | null) => text(raw);
  // While nobody points at the chart, these are the extremes of the whole period.
  const extreme = (pick: typeof Math.min) => (plot: uPlot, raw: number | null, at: number) => {
    const all = [...(plot.data[at] ?? [])].flatMap((one) => one ?? []);
    return text(isPointedAt(plot) || all.length === 0 ? raw : pick(...all));
  };
  const time = (_: uPlot, atS?: number | null) =>
    atS ? format.dateTime(new Date(atS * 1_000).toISOString()) : "–";
  const noPoints = { points: { show: false } };

  const [times = [], ...columns] = chartColumns(lines, (one) => format.toUserUnit(kind, one));
  const data = [times];
  const series: uPlot.Series[] = [{ label: t("time"), value: time, class: "unmarked" }];
  const bands: uPlot.Band[] = [];
  for (const [index, { name }] of lines.entries()) {
    const { stroke, dash } = STROKES[index % STROKES.length] ?? STROKES[0];
    const line = { label: name, stroke: colour(stroke), value };
    const [means = [], lowest = [], highest = []] = columns.slice(3 * index);
    data.push(means);
    if (bars !== undefined) {
      series.push({ ...line, ...noPoints, fill: line.stroke, width: 0, paths: bars });
      continue;
    }

    series.push({ ...line, width: 2, dash: [...dash] });
    if (lines.length > 1) continue;

    const edge = { ...noPoints, width: 0, class: "unmarked" };
    data.push(lowest, highest);
    series.push({ ...edge, label: t("lowest"), value: extreme(Math.min) });
    series.push({ ...edge, label: t("highest"), value: extreme(Math.max) });
    bands.push({ series: [3, 2], fill: `${line.stroke}${BAND_ALPHA}` });
  }

  if (backdrop.targets.length > 0) {
    // This series is only for the legend. The backdrop draws the target to the minute.
    const look = { stroke: colour("--warm"), dash: TARGET_DASH, paths: () => null };
    const targetAt = (atS: number) =>
      backdrop.targets.find(({ fromS, toS }) => fromS <= atS && atS <= toS)?.value ?? null;
    const stepS = lines[0]?.series.stepS ?? 0;
    const lastS = backdrop.targets.at(-1)?.toS ?? 0;
    // Each step has the target at its end, so that the last step has the present one.
    const endOf = (atS: number) => Math.max(atS, Math.min(atS + stepS - 1, lastS));
    data.push(times.map((atS) => targetAt(endOf(atS ?? 0))));
    series.push({ ...look, ...noPoints, label: canvas.t("target"), value });
  }
  return { data, series, bands };
}

/** The axes, the scales and the legend. */
function chartFrame(canvas: Canvas, Plot: typeof uPlot, zoom: Props["zoom"]) {
  const { kind, span, format, backdrop, colour } = canvas;
  const { formats } = format;
  const isShare = isBooleanKind(kind);
  const axis = { stroke: colour("--muted"), font: `12px ${canvas.font}`, ticks: { show: false } };

  const labelPx = LABEL_PX[formats.has12Hours || span[1] - span[0] > DAY_S ? "long" : "short"];
  const stepIn = (plot: uPlot) => labelStep(span, (plot.width - AXIS_PX - END_PX) / labelPx);
  const timeAxis: uPlot.Axis = {
    ...axis,
    size: 26,
    grid: { show: false },
    splits: (plot) => roundTimes(span, stepIn(plot), format),
    values: (plot, times) => times.map((atS) => timeLabel(atS, stepIn(plot), format)),
  };

  const sign = kind === "temperature" ? "°" : "";
  const valueAxis: uPlot.Axis = {
    ...axis,
    size: AXIS_PX,
    space: 36,
    grid: { stroke: colour("--border"), width: 1 },
    values: (_, all) =>
      all.map((one) => (isShare ? format.mean(kind, one) : formats.number(one, 3) + sign)),
  };

  const marks = [
    ...backdrop.comfort.flatMap(({ low, high }) => [low ?? high, high]),
    ...backdrop.targets.map(({ value }) => value),
  ];
  const range = (_: uPlot, min: number | null, max: number | null): uPlot.Range.MinMax => {
    const all = [...marks, min ?? [], max ?? []].flat();
    const low = Math.min(...all);
    const high = Math.max(...all);
    if (isShare || all.length === 0) return [0, 1];
    if (marks.length === 0 || low === high) return Plot.rangeNum(low, high, MARGIN, true);
    return [low - MARGIN * (high - low), high + (MARGIN / 2) * (high - low)];
  };

  return {
    height: HEIGHT,
    padding: [10, END_PX, 0, 0],
    axes: [timeAxis, valueAxis],
    scales: { x: { time: false, range: [...span] }, y: { range } },
    // uPlot's own zoom would leave out the bands below the plot.
    cursor: { y: false, drag: { setScale: false } },
    legend: { markers: { width: 0, fill: lineSample } },
    hooks: {
      ready: [showLatest],
      setCursor: [showLatest],
      setSelect: [
        ({ select: { left, width }, posToVal }) => {
          if (width >= DRAG_PX_MIN) zoom([posToVal(left, "x"), posToVal(left + width, "x")]);
        },
      ],
      drawAxes: [(plot) => drawBackdrop(plot, canvas)],
      draw: [(plot) => drawComfortLabel(plot, canvas)],
    },
  } satisfies Omit<uPlot.Options, "width" | "series">;
}

/** The CSS background of a line's sample in the legend, with the line's colour and dashes. */
function lineSample(plot: uPlot, at: number): string {
  const { stroke, dash: [on = 1, off = 0] = [] } = plot.series[at] ?? {};
  const colour = typeof stroke === "function" ? stroke(plot, at) : stroke;
  return `repeating-linear-gradient(90deg, ${colour} 0 ${on}px, transparent 0 ${on + off}px)`;
}

/** Midnight has the name of the day that begins, such as "Wed 30". */
function timeLabel(atS: number, stepS: number, { formats, inOffice }: LocaleFormat): string {
  const local = inOffice(atS * 1_000);
  if (stepS > DAY_S) return formats.date(local);
  if (local.getTime() % (DAY_S * 1_000) !== 0) return formats.time(local);
  return `${formats.weekday((local.getUTCDay() + 6) % 7, "short")} ${local.getUTCDate()}`;
}

/** While nobody points at the chart, its legend has the latest values. */
function showLatest(plot: uPlot): void {
  if (!isPointedAt(plot)) plot.setLegend({ idx: plot.data[0].length - 1 }, false);
}

function isPointedAt(plot: uPlot): boolean {
  return (plot.cursor.left ?? -1) >= 0;
}

type Column = (number | null)[];

/** The times, then the average, lowest and highest values of each line. Null means a gap. */
function chartColumns(lines: readonly ChartLine[], convert: (value: number) => number): Column[] {
  const times = [...new Set(lines.flatMap(({ series }) => series.points.map(([at]) => at)))];
  times.sort((left, right) => left - right);
  const rows = new Map(times.map((at, row) => [at, row]));
  const columns: Column[] = [times];
  for (const { series } of lines) {
    const values: Column[] = [1, 2, 3].map(() => new Array<number | null>(times.length).fill(null));
    for (const [at, ...point] of series.points) {
      const row = rows.get(at);
      if (row === undefined) continue;
      for (const [index, value] of point.entries()) {
        const column = values[index];
        if (column !== undefined && value !== null) column[row] = convert(value);
      }
    }
    columns.push(...values);
  }
  return columns;
}
