import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { memoryMiB } from "../../bench/measuring.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";

/** Most memory that an idle node may use in addition to an empty Node.js process. */
const OVER_BARE_BYTES_MAX = 30_000_000;
/** The nodes are idle when none has grown for this long. A guess. */
const QUIET_MS = 20_000;
/** Growth that can be garbage between two collections. A guess. */
const GROWTH_SHARE_MAX = 0.02;

test("an idle node uses at most 30 MB more than an empty Node.js process", async (context) => {
  const bare = spawn(process.execPath, ["-e", "setInterval(() => {}, 2 ** 30)"]);
  context.after(() => bare.kill());
  const names = Array.from({ length: 8 }, (_, at) => `pi-${at}`);
  const sensors = [{ platform: "simulated", name: "climate" }];
  const { nodes } = await RealOffice.start(context, names, { sensors });
  await until("no node grows", async () => {
    const limits = nodes.map((node) => memoryMiB(node) * (1 + GROWTH_SHARE_MAX));
    await sleep(QUIET_MS);
    return nodes.every((node, at) => memoryMiB(node) <= (limits[at] ?? 0));
  });
  for (const node of nodes) {
    const over = (memoryMiB(node) - memoryMiB(bare)) * 2 ** 20;
    assert.ok(over > 0 && over <= OVER_BARE_BYTES_MAX, `${node.plan.name}: ${over} bytes over`);
  }
});
