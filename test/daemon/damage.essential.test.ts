import assert from "node:assert/strict";
import { existsSync, readFileSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { agree, ClonedOffice, cloneAlarm, holdsFor, valueAt } from "../support/cloned-office.ts";
import type { NodeProcess } from "../support/node-process.ts";
import { until } from "../support/until.ts";

const SPREAD_MS_MAX = 20_000;

/** Ways in which a failing SD card can damage a file. */
const DAMAGES = {
  "an overwritten middle": (path: string) => {
    const bytes = readFileSync(path);
    writeFileSync(path, bytes.fill(0xa5, Math.floor(bytes.length / 3), bytes.length - 100));
  },
  "a missing end": (path: string) => truncateSync(path, Math.floor(statSync(path).size / 2)),
};

test("a node moves a damaged store aside, and gets its data from its peers", async (t) => {
  const office = await ClonedOffice.make();
  t.after(() => office.remove());
  const { original, witnesses } = office;
  const three = [original, ...witnesses];
  await office.start(...three);

  assert.equal(await original.push("box", 51), 202);
  assert.equal(await original.push("shelf", 52), 202);
  const hasReadings = async (node: NodeProcess) =>
    (await valueAt(node, "box")) === 51 && (await valueAt(node, "shelf")) === 52;
  await until("51 and 52", () => holdsFor(three, hasReadings), SPREAD_MS_MAX);

  const path = join(original.plan.data, "state.db");
  for (const [index, [what, damage]] of Object.entries(DAMAGES).entries()) {
    await original.end("SIGTERM");
    damage(path);
    await office.start(original);

    assert.match(original.log, /^error the database was damaged.*from the other Pis/m, what);
    assert.ok(existsSync(`${path}.corrupt-${index + 1}`), what);
    await until(
      `51 and 52 after a store with ${what}`,
      async () => (await holdsFor(three, hasReadings)) && agree(three),
      SPREAD_MS_MAX,
    );
    assert.equal(await original.status("/v1/health"), 200);
    const alarms = await Promise.all(three.map(cloneAlarm));
    assert.deepEqual(alarms.filter(Boolean), [], "no Pi reports a clone");
  }
});
