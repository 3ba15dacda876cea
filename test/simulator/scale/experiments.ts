// The experiments of the HyParView and Plumtree papers, with the daemon's own
// protocols. Their results are shown in docs/internals/scale.md.
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { DEFAULT_PARAMETERS, type OverlayParameters } from "#mesh/protocol/overlay/parameters";
import { clustering, components, inDegrees, pathsFrom } from "../graph.ts";
import { type Broadcast, ScaleMesh } from "./scale-mesh.ts";

/** A membership cycle of the paper, in which each node shuffles once. */
const CYCLE_MS = 10 * SECOND_MS;
const JOIN_EVERY_MS = 10;
/** The paper waits for 50 cycles. Our active views no longer change after ten. */
const SETTLING_MS = 10 * CYCLE_MS;
/** The average shortest path is estimated from the paths that start at this many nodes. */
const PATH_STARTS = 100;
/** For this long after a failure, the survivors send 20 broadcasts a second, and then two. */
const FIRST_SECONDS = 5;
const HEALING_SECONDS = 30;
/** A Pi sends its readings this often. */
const READING_EVERY_MS = 10 * SECOND_MS;

/**
 * The daemon's parameters with fewer keep-alives and fewer remembered peers, because the paper has
 * neither. Broadcasts go to all neighbours, as in HyParView's own experiments.
 */
const PAPER_PARAMETERS: OverlayParameters = {
  ...DEFAULT_PARAMETERS,
  shuffleMs: CYCLE_MS,
  pingMs: CYCLE_MS,
  silentMs: 3 * CYCLE_MS,
  maintenanceMs: 2 * SECOND_MS,
  addressBookMax: 64,
  pruneAfter: Number.POSITIVE_INFINITY,
};

export interface FailureTrial {
  readonly seed: number;
  readonly nodes: number;
  /** The share of the nodes that crash at the same moment, from 0 to 1. */
  readonly failed: number;
}

export interface TreeTrial {
  readonly seed: number;
  readonly nodes: number;
  readonly senders: "one" | "all";
}

/**
 * Builds an overlay, describes its graph, and lets a share of its nodes crash. `healing` has the
 * share of the survivors (0 to 1) that the broadcasts of each following second reached, and
 * `reachedAtFirst` is the mean of the first five seconds.
 */
export function measureFailure(trial: FailureTrial) {
  const mesh = buildMesh(trial, PAPER_PARAMETERS);
  const graph = describeGraph(mesh);

  mesh.crash(trial.failed);
  const survivors = mesh.living().length;
  const seconds = Array.from({ length: HEALING_SECONDS }, (_, second) => {
    const count = second < FIRST_SECONDS ? 20 : 2;
    return sendBroadcasts(mesh, count, SECOND_MS / count);
  });

  const healing = seconds.map((sent) => mean(sent.map(({ reached }) => reached)) / survivors);
  return { ...trial, graph, reachedAtFirst: mean(healing.slice(0, FIRST_SECONDS)), healing };
}

/**
 * Measures Plumtree with the daemon's parameters, after a minute in which the tree has formed. One
 * node sends every second, or each node sends every 10 s. `redundancy` is the paper's relative
 * message redundancy, which is 0 for a perfect tree, and `lastHop` is its last delivery hop.
 */
export function measureTree(trial: TreeTrial) {
  const mesh = buildMesh(trial, DEFAULT_PARAMETERS);
  const senders = trial.senders === "one" ? mesh.nodes.slice(0, 1) : mesh.nodes;
  const everyMs = trial.senders === "one" ? SECOND_MS : READING_EVERY_MS / trial.nodes;
  const perMinute = Math.round(MINUTE_MS / everyMs);

  for (let count = 0; count < 1.5 * perMinute; count++) {
    mesh.broadcast(senders[count % senders.length]);
    mesh.run(everyMs);
  }
  mesh.run(CYCLE_MS);

  const sent = mesh.broadcasts.slice(perMinute);
  const reached = mean(sent.map((broadcast) => broadcast.reached));
  return {
    ...trial,
    redundancy: mean(sent.map(({ payloads }) => payloads)) / (reached - 1) - 1,
    lastHop: mean(sent.map(({ lastHop }) => lastHop)),
    reached: reached / trial.nodes,
  };
}

function buildMesh({ seed, nodes }: FailureTrial | TreeTrial, parameters: OverlayParameters) {
  const mesh = new ScaleMesh(seed, parameters, nodes);
  mesh.grow(JOIN_EVERY_MS);
  mesh.run(SETTLING_MS);
  return mesh;
}

function describeGraph(mesh: ScaleMesh) {
  const graph = mesh.graph();
  // The oldest nodes could be more central than the others, so the sample has nodes of all ages.
  const step = Math.ceil(graph.size / PATH_STARTS);
  const starts = [...graph.keys()].filter((_, index) => index % step === 0);

  return {
    components: components(graph).length,
    clustering: clustering(graph),
    shortestPath: pathsFrom(graph, starts).average,
    fullViews: (inDegrees(graph).get(PAPER_PARAMETERS.activeMax) ?? 0) / graph.size,
    lastHop: mean(sendBroadcasts(mesh, 5, 100).map(({ lastHop }) => lastHop)),
  };
}

/** Sends `count` broadcasts from random nodes, and lets `everyMs` pass after each. */
function sendBroadcasts(mesh: ScaleMesh, count: number, everyMs: number): readonly Broadcast[] {
  for (let sent = 0; sent < count; sent++) {
    mesh.broadcast();
    mesh.run(everyMs);
  }
  return mesh.broadcasts.slice(-count);
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}
