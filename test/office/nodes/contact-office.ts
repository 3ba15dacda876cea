// A simulated office, and what its Pis say about each other.

import assert from "node:assert/strict";
import { type Millis, SECOND_MS } from "#base/time/time";
import { detectIsolation, offlineNodes } from "#office/nodes/contact";
import type { SimHost } from "../../simulator/host.ts";
import { NORMAL_CONDITIONS } from "../../simulator/network.ts";
import { settledOffice } from "../../simulator/scenarios/scenario.ts";
import type { World } from "../../simulator/world.ts";

export const KILLED_MS_MAX = 5 * SECOND_MS;
export const UNPLUGGED_MS_MAX = 15 * SECOND_MS;
export const WRONGLY_LOST_MS_MAX = 10 * SECOND_MS;

/** The arguments with which a running Pi asks about the others. */
export function viewOf({ process, id, parts }: SimHost) {
  assert.ok(process);
  return [process.replica, id, parts.clock.monotonicMs()] as const;
}

export const offlineAt = (host: SimHost) => offlineNodes(...viewOf(host));
export const cutOffAt = (host: SimHost) => detectIsolation(...viewOf(host));

/** An office whose connections have been quiet for a few seconds. */
export function quietOffice(count: number, seed = 1) {
  const office = settledOffice({ seed }, count);
  office.world.run(10 * SECOND_MS);
  for (const host of office.hosts) assert.deepEqual(offlineAt(host), []);
  return office;
}

/**
 * The time until all `witnesses` show the Pis in `gone` as offline. Fails if one of them shows
 * another witness as offline meanwhile.
 */
export function noticedAfterMs(
  world: World,
  witnesses: readonly SimHost[],
  gone: readonly SimHost[],
): Millis {
  const living = new Set(witnesses.map(({ id }) => id));
  const isNoticed = () =>
    witnesses.map(offlineAt).every((offline) => {
      assert.ok(!offline.some((id) => living.has(id)), "a living Pi is shown as offline");
      return gone.every(({ id }) => offline.includes(id));
    });
  return world.runUntil(isNoticed, 60 * SECOND_MS) ?? Number.POSITIVE_INFINITY;
}

/** Kills one Pi, then unplugs another one. Returns the times until all others have noticed. */
export function killAndUnplug(count: number, seed = 1) {
  const { world, hosts } = quietOffice(count, seed);
  const [killed, unplugged, ...rest] = hosts as [SimHost, SimHost, ...SimHost[]];
  killed.kill();
  const killedMs = noticedAfterMs(world, [unplugged, ...rest], [killed]);
  world.partition([unplugged], rest);
  return { killedMs, unpluggedMs: noticedAfterMs(world, rest, [unplugged]) };
}

/** The longest time for which any Pi shows a living one as offline. */
export function longestMistakeMs(world: World, hosts: readonly SimHost[], spanMs: Millis): Millis {
  const stepMs = 500;
  let longestMs = 0;
  let before = new Map<string, Millis>();
  for (let ranMs = 0; ranMs < spanMs; ranMs += stepMs) {
    world.run(stepMs);
    const pairs = hosts.flatMap((host) => offlineAt(host).map((id) => `${host.name} ${id}`));
    before = new Map(pairs.map((pair) => [pair, (before.get(pair) ?? 0) + stepMs]));
    longestMs = Math.max(longestMs, ...before.values());
  }
  return longestMs;
}

/** The same while a fifth of all frames is lost, and TCP repeats none of them. */
export function longestMistakeWithLossMs(count: number, spanMs: Millis): Millis {
  const { world, hosts } = quietOffice(count);
  world.network.conditions = { ...NORMAL_CONDITIONS, loss: 0.2 };
  return longestMistakeMs(world, hosts, spanMs);
}
