import type { Millis } from "#base/time/time";
import { whyUnsettled } from "../checks.ts";
import type { SimHost } from "../host.ts";
import { Violation } from "../violation.ts";
import { World, type WorldOptions } from "../world.ts";

/** Measurements of a scenario. The names contain the units. */
export type Figures = Readonly<Record<string, number | string>>;

/** A fixed sequence of events with checks. It throws a Violation if a check fails. */
export interface Scenario {
  readonly name: string;
  /** The fault, and the property that must still hold. */
  readonly about: string;
  run(options: WorldOptions): Figures;
}

/** Throws unless `holds` is true. */
export function expect(holds: unknown, what: string): void {
  if (holds !== true) throw new Violation("scenario check", what);
}

/** Runs until a condition holds, and throws at the limit. Returns the virtual time it took. */
export function within(world: World, limitMs: Millis, what: string, holds: () => boolean): Millis {
  const tookMs = world.runUntil(holds, limitMs, 50);
  if (tookMs === undefined) {
    throw new Violation("scenario check", `not reached within ${limitMs} ms: ${what}`);
  }
  return Math.round(tookMs);
}

/** Runs until these hosts are one mesh with equal states. Returns the virtual time it took. */
export function whole(world: World, limitMs: Millis, hosts = world.members()): Millis {
  const tookMs = world.runUntil(() => whyUnsettled(hosts) === undefined, limitMs, 50);
  if (tookMs !== undefined) return Math.round(tookMs);
  throw new Violation("the mesh settles", `after ${limitMs} ms: ${whyUnsettled(hosts)}`);
}

/** A mesh of `count` hosts that has settled. */
export function settledOffice(
  options: WorldOptions,
  count: number,
): { world: World; hosts: readonly SimHost[] } {
  const world = new World(options);
  const hosts = world.startHosts(count);
  whole(world, 60_000);
  return { world, hosts };
}

/** The host at a position that must exist. */
export function at(hosts: readonly SimHost[], place: number): SimHost {
  const host = hosts[place];
  if (host === undefined) throw new RangeError(`no host ${place}`);
  return host;
}

/** The active view of a host. */
export function neighbours(host: SimHost): readonly string[] {
  return [...(host.process?.overlay.membership.views.active.keys() ?? [])];
}
