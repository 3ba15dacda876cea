// The generated tables of docs/internals/scale.md. Each one stands between the comments
// "NAME:start" and "NAME:end".
import { inRepository } from "#test/support/repository";
import { comparison, type Results, table } from "../report.ts";
import type { ScaleResults } from "./results.ts";

export const PAGE = inRepository("docs/internals/scale.md");

const formatShare = (share = Number.NaN) => `${(100 * share).toFixed(1)} %`;

/** Returns the page with all of its generated tables replaced. */
export function fillTables(page: string, results: ScaleResults): string {
  const tables: Readonly<Record<string, string>> = {
    hyparview: formatGraphs(results),
    plumtree: formatTrees(results),
    growth: formatBenchmark(results.growth),
    "real-nodes": formatBenchmark(results["real-nodes"]),
    "home-assistant": formatBenchmark(putOursFirst(results["home-assistant"])),
    gossipsub: formatBenchmark(results.gossipsub),
  };

  return page.replace(/<!-- ([\w-]+):start -->.*?<!-- \1:end -->/gs, (_, name: string) => {
    return `<!-- ${name}:start -->\n\n${tables[name]}\n\n<!-- ${name}:end -->`;
  });
}

/** The published values are from table 1 and figure 5 of the HyParView report. */
function formatGraphs({ hyparview }: ScaleResults): string {
  const trials = hyparview.filter(({ failed }) => failed === 0.8);
  const graphs = trials.map(({ graph }) => graph);

  return table([
    ["10,000 simulated nodes", "Paper", ...trials.map(({ seed }) => `Seed ${seed}`)],
    ["Clustering coefficient", "0.00092", ...graphs.map(({ clustering }) => clustering.toFixed(5))],
    ["Average shortest path", "6.39", ...graphs.map(({ shortestPath }) => shortestPath.toFixed(2))],
    ["Last delivery hop of a flood", "9.0", ...graphs.map(({ lastHop }) => lastHop.toFixed(1))],
    [
      "Nodes with five neighbours",
      "Almost all",
      ...graphs.map(({ fullViews }) => formatShare(fullViews)),
    ],
    [
      "Reached in the first 5 s after 80 % fail",
      "-",
      ...trials.map(({ reachedAtFirst }) => formatShare(reachedAtFirst)),
    ],
    ["Reached 20 s after 80 % fail", "-", ...trials.map(({ healing }) => formatShare(healing[20]))],
  ]);
}

function formatTrees({ plumtree }: ScaleResults): string {
  const rows = plumtree
    .toSorted((left, right) => left.nodes - right.nodes)
    .map(({ nodes, senders, redundancy, lastHop, reached }) => [
      nodes.toLocaleString("en"),
      senders,
      redundancy.toFixed(3),
      lastHop.toFixed(1),
      formatShare(reached),
    ]);

  return table([
    ["Simulated nodes", "Senders", "Redundancy", "Last delivery hop", "Reached"],
    ...rows,
  ]);
}

/** The systems run side by side, so their cells are saved in no particular order. */
function putOursFirst(results: Results): Results {
  const ours = results.cells.filter(({ column }) => column.startsWith("Watercooler"));
  return { ...results, cells: [...new Set([...ours, ...results.cells])] };
}

function formatBenchmark({ cells, date, machine, node }: Results): string {
  const titles = [...new Set(cells.map((cell) => cell.table))];
  const tables = titles.map((title) =>
    comparison(
      cells.filter((cell) => cell.table === title),
      title,
    ),
  );

  return [...tables, `Measured on ${date} with Node.js ${node}, on ${machine}.`].join("\n\n");
}
