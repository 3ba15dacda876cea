import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { memoryMiB } from "../../bench/measuring.ts";
import { startPis } from "../../bench/service.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";

/** The budget of a small office, in docs/internals/performance.md. */
const MEMORY_MIB_MAX = 125;
/** The nodes are idle when none has grown for this long. */
const QUIET_MS = 20_000;
/**
 * Growth up to this fraction is ignored, because it may be garbage that hasn't been collected yet.
 */
const GROWTH_SHARE_MAX = 0.02;

test("an idle node stays within its memory budget", async (context) => {
  const more = { sensors: [{ platform: "simulated", name: "climate" }] };
  const specs = Array.from({ length: 8 }, (_, index) => ({ name: `pi-${index}`, more }));
  const office = RealOffice.empty(context);
  const nodes = await startPis(office, specs);
  await office.agreed();

  await until("no node grows", async () => {
    const limits = nodes.map((node) => memoryMiB(node) * (1 + GROWTH_SHARE_MAX));
    await sleep(QUIET_MS);
    return nodes.every((node, index) => memoryMiB(node) <= (limits[index] ?? 0));
  });

  for (const node of nodes) {
    const usedMiB = memoryMiB(node);
    console.log(`${node.plan.name}: ${Math.round(usedMiB)} MiB`);
    assert.ok(usedMiB <= MEMORY_MIB_MAX, `${node.plan.name}: ${usedMiB} MiB`);
  }
});
