import assert from "node:assert/strict";
import test from "node:test";
import { SeededRandom } from "#base/random";
import { VirtualBench } from "./maelstrom-bench.ts";
import { checkSet } from "./maelstrom-checkers.ts";
import { grudgeOf, KINDS } from "./maelstrom-nemesis.ts";
import { SETTINGS, type SettingName } from "./node/settings.ts";
import { WORKLOADS } from "./node/workloads.ts";

/** `SEEDS=1,2,3 npm run tool -- test-long maelstrom-marks` runs these seeds and prints their results. */
const SEEDS = (process.env.SEEDS ?? "1").split(",").map(Number);
/** The limits of Gossip Glomers' challenges 3e and 3d. 3d also gets the message limit of 3e. */
const MARKS = {
  messages: { messages: 20, medianMs: 1_000, maxMs: 2_000 },
  latency: { messages: 20, medianMs: 400, maxMs: 600 },
} as const;

function benchOf(setting: SettingName, nodes: number, seed: number): VirtualBench {
  const workload = WORKLOADS.broadcast;
  assert.ok(workload);
  const names = Array.from({ length: nodes }, (_, at) => `n${at}`);
  const options = { workload, setting: SETTINGS[setting], names, latencyMs: 100, seed };
  const bench = new VirtualBench(options);
  bench.init();
  return bench;
}

for (const setting of ["messages", "latency"] as const) {
  test(`Gossip Glomers' limits are met with the setting "${setting}"`, () => {
    for (const seed of SEEDS) {
      // 25 nodes, links of 100 ms, 100 operations per second for 20 s, then a pause of 10 s.
      const bench = benchOf(setting, 25, seed);
      const history = bench.load(100, 20_000);
      bench.scheduler.runFor(10_000);
      history.push(...bench.finalReads());
      const { valid, stableLatenciesMs: latencies } = checkSet(history);
      const messages = bench.sent / history.length;
      const medianMs = Number(latencies["0.5"]);
      const maxMs = Number(latencies["1"]);
      if (process.env.SEEDS !== undefined)
        console.log({ setting, seed, messages, medianMs, maxMs });
      const marks = MARKS[setting];
      assert.ok(valid);
      assert.ok(messages < marks.messages, `${messages} messages, seed ${seed}`);
      assert.ok(medianMs < marks.medianMs, `median ${medianMs} ms, seed ${seed}`);
      assert.ok(maxMs < marks.maxMs, `maximum ${maxMs} ms, seed ${seed}`);
    }
  });

  test(`nothing is lost 10 s after any kind of partition, with the setting "${setting}"`, () => {
    for (const [at, kind] of KINDS.entries()) {
      for (const seed of SEEDS) {
        const bench = benchOf(setting, 12, seed);
        // Links survive the shorter partitions and close in the longer ones.
        const lastsMs = 3_000 + 5_000 * at;
        bench.grudge = grudgeOf(kind, [...bench.servers.keys()], new SeededRandom(seed));
        const history = bench.load(10, lastsMs);
        bench.grudge = new Map();
        bench.scheduler.runFor(10_000);
        history.push(...bench.finalReads());
        const { valid, lost, neverRead } = checkSet(history);
        assert.deepEqual([valid, lost, neverRead], [true, [], 0], `${kind}, seed ${seed}`);
      }
    }
  });
}
