import { equalBytes } from "#base/bytes/bytes";
import { MINUTE_MS, type Millis } from "#base/time/time";
import { INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import { Replica } from "#mesh/protocol/replica/replica";
import { DELETED_KEYS_MAX } from "#mesh/protocol/replica/writer";
import { whyUnsettled } from "./checks.ts";
import { STARTED_WALL_MS } from "./clock.ts";
import { entryCodec } from "./frames.ts";
import type { SimHost } from "./host.ts";
import { simTrust } from "./trust.ts";
import { Violation } from "./violation.ts";
import type { World } from "./world.ts";

/** A peer that failed often is dialled again after a minute. This allows two such rounds. */
export const SETTLE_MS_MAX = 3 * MINUTE_MS;
/** How many hosts' states are joined with each other. */
const JOINED = 3;
/** Keys that a node writes about itself. */
const OWN_KEYS_MAX = 8;

/**
 * Waits until a world without faults has settled, then checks everything that must hold.
 * Returns the virtual time it took.
 */
export function settle(world: World, hosts: readonly SimHost[], limitMs = SETTLE_MS_MAX): Millis {
  const tookMs = world.runUntil(() => whyUnsettled(hosts) === undefined, limitMs, 500);
  if (tookMs === undefined) {
    throw new Violation(
      "all nodes agree in the end",
      whyUnsettled(hosts) ?? "they agreed just after the limit",
    );
  }
  checkContents(hosts);
  remembered(world, hosts);
  bounded(world, hosts);
  return tookMs;
}

/**
 * Joins the states of some hosts forwards, backwards and twice. The result must be the same each
 * time.
 */
export function checkJoins(hosts: readonly SimHost[]): void {
  const entries = hosts
    .slice(0, JOINED)
    .flatMap(({ process }) => [...(process?.replica.origins() ?? [])])
    .flatMap(({ rows }) => [...rows.values()].map(({ entry }) => entry));
  const starts = entries.filter(({ key }) => key === INCARNATION_KEY);
  const orders = [entries, [...entries].reverse(), [...entries, ...entries]];
  const [first, ...rest] = orders.map((order) => {
    const replica = new Replica(simTrust);
    // A replica accepts an origin's entries only after its incarnation start. Anti-entropy also
    // sends those first.
    for (const entry of [...starts, ...order]) replica.join(entry, 0, STARTED_WALL_MS);
    return replica.digest().toHex();
  });
  if (rest.some((digest) => digest !== first)) {
    throw new Violation("joins agree in any order", hosts.map(({ name }) => name).join());
  }
}

/** Compares the entries themselves, in case equal digests hide a difference. */
function checkContents(hosts: readonly SimHost[]): void {
  const [first, ...rest] = hosts.map((host) => ({ host, text: contents(host) }));
  for (const { host, text } of rest) {
    if (text === first?.text) continue;
    throw new Violation("equal digests mean equal values", `${first?.host.name} and ${host.name}`);
  }
}

function contents(host: SimHost): string {
  const origins = [...(host.process?.replica.origins() ?? [])].map((state) => {
    const rows = [...state.held.values()].map(
      ({ entry }) => `${entry.key} ${entry.dot.incarnation}.${entry.dot.seq}`,
    );
    return `${state.origin}: ${rows.sort().join()}`;
  });
  return origins.sort().join("\n");
}

function remembered(world: World, hosts: readonly SimHost[]): void {
  for (const host of hosts) {
    const [mismatch] = world.oracle.mismatches(host, hosts);
    if (mismatch !== undefined) {
      throw new Violation("acknowledged writes survive, deleted keys stay deleted", mismatch);
    }
  }
}

/** Memory may grow with the number of live keys, not with the number of writes. */
function bounded(world: World, hosts: readonly SimHost[]): void {
  for (const host of hosts) {
    for (const state of host.process?.replica.origins() ?? []) {
      const keys = world.oracle.keysOf(state.origin) + OWN_KEYS_MAX;
      // Each incarnation that others still know may hold every key once.
      const limit = 4 * (keys + DELETED_KEYS_MAX);
      if (state.rows.size > limit) {
        throw new Violation("memory is bounded by live keys", `${state.rows.size} rows`);
      }
    }
  }
}

/** Stops every process properly, then compares the disk with what was in memory. */
export function checkDisks(hosts: readonly SimHost[]): void {
  for (const host of hosts) {
    const { process } = host;
    if (process === undefined) continue;
    host.stop();
    const digest = process.replica.digest();
    const replica = new Replica(simTrust);
    for (const { origin, coverage, entries } of host.disk.load().origins) {
      const held = entries.flatMap(({ body, signature }) => {
        const decoded = entryCodec.decode(body, signature);
        return decoded.ok ? [{ entry: decoded.value, heardMs: 0 }] : [];
      });
      replica.restore(origin, coverage, held);
    }
    if (equalBytes(replica.digest(), digest)) continue;
    const detail = `${host.name}: ${digest.subarray(0, 4).toHex()} in memory`;
    throw new Violation("the disk has the same data as memory", detail);
  }
}
