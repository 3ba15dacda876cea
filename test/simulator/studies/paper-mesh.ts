import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { DEFAULT_PARAMETERS, type OverlayParameters } from "#mesh/protocol/overlay/parameters";
import { type Broadcast, ScaleMesh } from "../scale/scale-mesh.ts";

/** A membership cycle of the paper: one shuffle per node. */
export const CYCLE_MS = 10 * SECOND_MS;
/** Nodes join one after the other. Each join ends before the next. */
export const JOIN_EVERY_MS = 10;
/** The paper waits 50 cycles. Here nothing changes after ten. */
const STABLE_CYCLES = 10;

/**
 * The daemon's parameters with fewer keep-alives and fewer remembered peers, since the paper has
 * neither.
 */
export const PAPER_PARAMETERS: OverlayParameters = {
  ...DEFAULT_PARAMETERS,
  shuffleMs: CYCLE_MS,
  pingMs: CYCLE_MS,
  silentMs: 3 * CYCLE_MS,
  maintenanceMs: 2 * SECOND_MS,
  addressBookMax: 64,
};

/** Sends every payload to all active neighbours, as in HyParView's own experiments. */
export const FLOOD: OverlayParameters = {
  ...PAPER_PARAMETERS,
  pruneAfter: Number.POSITIVE_INFINITY,
};

/** A mesh of `nodes` nodes that has settled. */
export function stableMesh(seed: number, nodes: number, parameters: OverlayParameters): ScaleMesh {
  const mesh = new ScaleMesh(seed, parameters, nodes);
  mesh.grow(JOIN_EVERY_MS);
  mesh.run(STABLE_CYCLES * CYCLE_MS);
  return mesh;
}

/** Sends `count` broadcasts, one every `everyMs`, and waits for the last. */
export function broadcasts(mesh: ScaleMesh, count: number, everyMs: number): readonly Broadcast[] {
  const first = mesh.broadcasts.length;
  for (let at = 0; at < count; at++) {
    mesh.broadcast();
    mesh.run(everyMs);
  }
  mesh.run(everyMs);
  return mesh.broadcasts.slice(first);
}

/** Share of the living nodes that these broadcasts reached, on average. */
export function reliability(sent: readonly Broadcast[], living: number): number {
  return mean(sent.map(({ reached }) => reached)) / living;
}

export function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / Math.max(1, values.length);
}

/** How long to wait until a mesh recovers. */
export const CYCLES_MAX = (5 * MINUTE_MS) / CYCLE_MS;
