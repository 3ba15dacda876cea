import type { OverlayParameters } from "#mesh/protocol/overlay/parameters";
import type { Broadcast, ScaleMesh } from "../scale/scale-mesh.ts";
import { CYCLE_MS, mean, PAPER_PARAMETERS, reliability, stableMesh } from "./paper-mesh.ts";
import { markdown, percent, type Study } from "./study.ts";

const NODES = 10_000;
const SENT = 50;
const SENT_EVERY_MS = 1_000;
const RATES = [0, 0.2, 0.4, 0.6, 0.8] as const;

/** The paper prunes at once, at the first duplicate. */
const PAPER: OverlayParameters = { ...PAPER_PARAMETERS, pruneAfter: 1, pruneMs: 0 };

interface TreeRow {
  readonly pruning: string;
  readonly rate: number;
  /** Relative message redundancy: m / (n - 1) - 1. A perfect tree has 0. */
  readonly redundancy: number;
  readonly announcements: number;
  readonly lastHop: number;
  readonly reached: number;
}

/**
 * The experiments of Plumtree (Leitao, Pereira, Rodrigues: SRDS 2007, section 5): relative message
 * redundancy and last delivery hop with one sender, before and after crashes, with the paper's
 * pruning and with ours.
 */
export const plumtreeStudy: Study = {
  name: "plumtree",
  about: "the Plumtree paper's experiments: redundancy and last hop, before and after crashes",
  run: (options, ports) => {
    const nodes = options.nodes ?? NODES;
    const rows: TreeRow[] = [];
    for (const [pruning, parameters] of [
      ["ours", PAPER_PARAMETERS],
      ["the paper's pruning", PAPER],
    ] as const) {
      for (const rate of RATES) {
        rows.push(treeRow(pruning, options.seed, nodes, rate, parameters));
        if (options.output === "text") ports.stderr(`${pruning}, ${percent(rate)} crashed\n`);
      }
    }
    if (options.output === "json") ports.stdout(`${JSON.stringify({ nodes, rows })}\n`);
    else ports.stdout(tableOf(nodes, rows));
    return rows.every(({ reached }) => reached > 0.99) ? 0 : 1;
  },
};

function treeRow(
  pruning: string,
  seed: number,
  nodes: number,
  rate: number,
  parameters: OverlayParameters,
): TreeRow {
  const mesh = stableMesh(seed, nodes, parameters);
  fromOne(mesh, SENT);
  if (rate > 0) {
    mesh.crash(rate);
    mesh.run(2 * CYCLE_MS);
    fromOne(mesh, SENT);
  }
  const living = mesh.living().length;
  const sent = fromOne(mesh, SENT);
  const payloads = mean(sent.map((one) => one.payloads));
  const reached = mean(sent.map((one) => one.reached));
  return {
    pruning,
    rate,
    redundancy: payloads / (reached - 1) - 1,
    announcements: mean(sent.map((one) => one.announcements)) / (reached - 1),
    lastHop: mean(sent.map(({ lastHop }) => lastHop)),
    reached: reliability(sent, living),
  };
}

/** Broadcasts from one node, as in the paper's main experiment. */
function fromOne(mesh: ScaleMesh, count: number): readonly Broadcast[] {
  const first = mesh.broadcasts.length;
  const [sender] = mesh.living();
  for (let at = 0; at < count; at++) {
    mesh.broadcast(sender);
    mesh.run(SENT_EVERY_MS);
  }
  return mesh.broadcasts.slice(first);
}

function tableOf(nodes: number, rows: readonly TreeRow[]): string {
  const head = [
    "pruning",
    "crashed",
    "redundancy (RMR)",
    "IHAVEs per node",
    "last hop (LDH)",
    "reached",
  ];
  const table = rows.map(({ pruning, rate, redundancy, announcements, lastHop, reached }) => [
    pruning,
    percent(rate),
    redundancy.toFixed(4),
    announcements.toFixed(2),
    lastHop.toFixed(1),
    percent(reached),
  ]);
  const title = `${nodes} nodes, one sender, after ${SENT} broadcasts\n\n`;
  const published = "\nPublished, one sender: RMR near 0 before crashes and after recovery.\n";
  return title + markdown(head, table) + published;
}
