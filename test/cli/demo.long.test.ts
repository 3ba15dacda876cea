import assert from "node:assert/strict";
import { availableParallelism } from "node:os";
import test from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { Worker } from "node:worker_threads";
import { start } from "../support/cli-harness.ts";

/** Set `DEMO_STARTS=5` for a short run. */
const STARTS = Number(process.env.DEMO_STARTS ?? 50);
const START_MS_MAX = 180_000;
/** Avoid the default port, because another demo may be using it. */
const PORT = "18580";

interface Office {
  readonly nodes: readonly { readonly api: string }[];
}

test(`all nodes of the demo see each other in each of ${STARTS} starts on a busy machine`, async (context) => {
  const load = Array.from(
    { length: availableParallelism() },
    () => new Worker("for (;;);", { eval: true }),
  );
  context.after(() => Promise.all(load.map((worker) => worker.terminate())));

  for (let number = 1; number <= STARTS; number++) {
    await context.test(`start ${number}`, { timeout: START_MS_MAX }, async (round) => {
      const cli = start(round, ["demo", "--port", PORT, "--json"]);
      while (!cli.stdout.endsWith("}\n")) {
        assert.equal(cli.child.exitCode, null, cli.stderr);
        await delay(100, undefined, { signal: round.signal });
      }

      const office = JSON.parse(cli.stdout) as Office;
      for (const { api } of office.nodes) {
        const nodes = (await (await fetch(`${api}/v1/nodes`)).json()) as { state: string }[];
        const alive = nodes.filter(({ state }) => state === "online");
        assert.equal(alive.length, office.nodes.length, `the nodes that ${api} sees`);
      }
      await cli.interrupt();
    });
  }
});
