// The plots of docs/internals/scale.md, as Vega-Lite specifications.
import type { ScaleResults } from "./results.ts";

interface Point {
  readonly series: string;
  readonly x: number;
  readonly y: number;
}

/** Okabe and Ito's colours, which people with colour blindness can tell apart. */
const COLOURS = ["#0072b2", "#e69f00", "#009e73", "#cc79a7", "#d55e00"];
const WIDTH = 560;
const STYLE = {
  background: "white",
  padding: 16,
  config: {
    font: "Helvetica, Arial, sans-serif",
    title: { anchor: "start", fontSize: 16, subtitleFontSize: 13, offset: 16 },
    axis: { labelFontSize: 12, titleFontSize: 12, titleFontWeight: "normal", gridColor: "#eee" },
    legend: { orient: "bottom", labelFontSize: 12, labelLimit: 0 },
    view: { stroke: null },
  },
};
const REACHED = { title: "Survivors reached", axis: { format: ".0%" } };

/** These values were read off figure 2 of the HyParView report. */
const PUBLISHED_RELIABILITY = [
  { x: 0.1, y: 1 },
  { x: 0.9, y: 1 },
  { x: 0.95, y: 0.91 },
];

/** Returns the specification of each plot, by the name of its file. */
export function describePlots(results: ScaleResults): Readonly<Record<string, object>> {
  return {
    reliability: { ...STYLE, ...plotReliability(results) },
    healing: { ...STYLE, ...plotHealing(results) },
    tree: { ...STYLE, ...plotTree(results) },
    growth: { ...STYLE, ...plotGrowth(results) },
  };
}

function plotLines(points: readonly Point[], x: object, y: object) {
  const domain = [...new Set(points.map(({ series }) => series))];
  const legend = domain.length > 1 ? { title: null } : null;

  return {
    width: WIDTH,
    height: 240,
    data: { values: points },
    mark: { type: "line", point: { size: 20 } },
    encoding: {
      x: { field: "x", type: "quantitative", ...x },
      y: { field: "y", type: "quantitative", ...y },
      color: { field: "series", type: "nominal", scale: { domain, range: COLOURS }, legend },
    },
  };
}

function describeSizeAxis(title: string, points: readonly Point[]) {
  const values = [...new Set(points.map(({ x }) => x))];
  return { title, scale: { type: "log", nice: false, padding: 12 }, axis: { values } };
}

function listFailures({ hyparview }: ScaleResults) {
  return hyparview
    .filter(({ seed }) => seed === 1)
    .sort((left, right) => left.failed - right.failed);
}

function plotReliability(results: ScaleResults) {
  const ours = listFailures(results).flatMap(({ failed, reachedAtFirst, healing }) => [
    { series: "Watercooler, after 20 s", x: failed, y: healing[20] ?? 0 },
    { series: "Watercooler, first 5 s", x: failed, y: reachedAtFirst },
  ]);
  const series = "Paper";
  const published = PUBLISHED_RELIABILITY.map((point) => ({ ...point, series }));
  const x = { title: "Nodes that fail at the same moment", axis: { format: ".0%", tickCount: 10 } };

  return {
    title: { text: "Reliability after a mass failure", subtitle: "10,000 simulated nodes" },
    ...plotLines([...ours, ...published], x, REACHED),
  };
}

function plotHealing(results: ScaleResults) {
  const points = listFailures(results)
    .filter(({ failed }) => failed >= 0.5)
    .flatMap(({ failed, healing }) =>
      healing.map((y, second) => ({ series: `${100 * failed}% fail`, x: second, y })),
    );

  return {
    title: { text: "The mesh heals itself", subtitle: "10,000 simulated nodes" },
    ...plotLines(points, { title: "Seconds since the failure" }, REACHED),
  };
}

function plotTree({ plumtree }: ScaleResults) {
  const labels = { one: "One sender", all: "All nodes send" };
  const points = plumtree.map(({ senders, nodes, lastHop }) => {
    return { series: labels[senders], x: nodes, y: lastHop };
  });

  return {
    title: { text: "The depth of the broadcast tree", subtitle: "Simulated nodes" },
    ...plotLines(points, describeSizeAxis("Nodes", points), { title: "Last delivery hop" }),
  };
}

function plotGrowth({ growth }: ScaleResults) {
  const rows = ["% of a core", "MiB of memory", "kB a second of mesh traffic"];
  const panels = rows.map((title) => {
    const points = growth.cells
      .filter(({ row }) => row === title)
      .map(({ column, value }) => ({
        series: "Pi",
        x: Number.parseInt(column, 10),
        y: Number(value),
      }));
    const lines = plotLines(points, describeSizeAxis("Pis in the office", points), { title });
    return { ...lines, width: WIDTH / 3.7, height: 180 };
  });

  return {
    title: { text: "The cost for one Pi", subtitle: "One real node among imitated ones" },
    hconcat: panels,
  };
}
