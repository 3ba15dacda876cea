import type { Millis } from "#base/time/time";
import { SECOND_MS } from "#base/time/time";
import { ENTRIES_PER_ORIGIN_MAX, ORIGIN_BYTES_MAX } from "#mesh/protocol/replica/origin-limits";
import type { SimHost } from "../host.ts";
import type { World } from "../world.ts";
import { at, expect, type Scenario, settledOffice, whole, within } from "./scenario.ts";

const HOSTS = 20;
/** The flood lasts until it has exceeded the storage limits and the initial burst of an origin. */
const FLOOD_MS = 16 * SECOND_MS;
/** Pause between two batches of the flood, and entries per batch: 2,000 entries per second. */
const BATCH_MS = 50;
const BATCH = 100;
/** Number of writes by the other nodes during the flood. */
const WRITES = 8;
/** How long such a write may take to reach all nodes, with or without a flood. */
const DELAY_MS_MAX = 3 * SECOND_MS;

/** Writes on the other nodes, one after another. Returns the time of the slowest write. */
function othersWrite(world: World, others: readonly SimHost[]): Millis {
  let slowestMs = 0;
  for (let count = 0; count < WRITES; count++) {
    const writer = at(others, count % others.length);
    const value = `value ${count} at ${world.scheduler.nowMs}`;
    writer.write("setting", value, "durable");
    const everywhere = () => others.every((host) => host.read(writer.id, "setting") === value);
    const what = `write ${count} of ${writer.name} reaches all nodes`;
    slowestMs = Math.max(slowestMs, within(world, DELAY_MS_MAX, what, everywhere));
    world.run(FLOOD_MS / WRITES - 50);
  }
  return slowestMs;
}

/** Measures the other nodes' writes without and during a flood, then checks the limits. */
function flood(
  world: World,
  hosts: readonly SimHost[],
  write: (flooder: SimHost, count: number) => void,
): { calmMs: Millis; floodedMs: Millis; rows: number } {
  const [flooder, ...others] = hosts as [SimHost, ...SimHost[]];
  const calmMs = othersWrite(world, others);
  // A node with a bug ignores the limits that it should keep to.
  const quota = flooder.process?.node.quota;
  if (quota !== undefined) quota.hasRoom = () => true;
  const endMs = world.scheduler.nowMs + FLOOD_MS;
  let written = 0;
  const writeBatch = () => {
    for (let count = 0; count < BATCH; count++) write(flooder, written++);
    if (world.scheduler.nowMs < endMs) world.scheduler.set(BATCH_MS, writeBatch);
  };
  writeBatch();
  const floodedMs = othersWrite(world, others);
  for (const { name, process, parts } of others) {
    const state = process?.replica.state(flooder.id);
    let bytes = 0;
    for (const { entry } of state?.rows.values() ?? []) bytes += entry.body.length + 64;
    expect(
      (state?.rows.size ?? 0) <= ENTRIES_PER_ORIGIN_MAX,
      `${state?.rows.size} keys at ${name}`,
    );
    expect(bytes <= ORIGIN_BYTES_MAX, `${bytes} bytes at ${name}`);
    const reported = process?.overlay.intake.budgets.flooding(parts.clock.monotonicMs()) ?? [];
    expect(
      reported.every((id) => id === flooder.id),
      `${name} reports another node as flooding`,
    );
  }
  const reporters = others.filter(({ process, parts }) =>
    process?.overlay.intake.budgets.flooding(parts.clock.monotonicMs()).includes(flooder.id),
  );
  expect(reporters.length > 0, "no node reports the flooding");
  return {
    calmMs,
    floodedMs,
    rows: at(others, 0).process?.replica.state(flooder.id)?.rows.size ?? 0,
  };
}

const figures = ({ calmMs, floodedMs, rows }: ReturnType<typeof flood>) => ({
  "slowest write without a flood, ms": calmMs,
  "slowest write during the flood, ms": floodedMs,
  "keys kept of the flooding node": rows,
});

/** A member floods the mesh with valid writes. */
export const floods: readonly Scenario[] = [
  {
    name: "a-member-floods-keys",
    about:
      "one of 20 writes 2,000 new keys a second: other writes stay fast, and memory is limited",
    run: (options) => {
      const { world, hosts } = settledOffice(options, HOSTS);
      return figures(
        flood(world, hosts, (flooder, count) => flooder.write(`key ${count}`, "v", "batched")),
      );
    },
  },
  {
    name: "a-member-floods-one-key",
    about:
      "one of 20 writes a key 2,000 times a second: other writes stay fast, and all agree later",
    run: (options) => {
      const { world, hosts } = settledOffice(options, HOSTS);
      const found = flood(world, hosts, (flooder, count) =>
        flooder.write("busy", `value ${count}`, "batched"),
      );
      return { ...figures(found), "all agree after, ms": whole(world, 120_000) };
    },
  },
  {
    name: "a-member-floods-bytes",
    about: "one of 20 writes 100 new keys of 8 KB a second: other writes stay fast",
    run: (options) => {
      const { world, hosts } = settledOffice(options, HOSTS);
      const huge = "x".repeat(8_000);
      return figures(
        flood(world, hosts, (flooder, count) => {
          if (count % 20 === 0) flooder.write(`key ${count}`, huge, "batched");
        }),
      );
    },
  },
];
