// Starts this version on data folders that earlier versions saved. Never edit a saved folder to
// make a test pass, because real Pis have the same data.

import assert from "node:assert/strict";
import { chmodSync, cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { HOUR_MS } from "#base/time/time";
import type { HistoryDocument } from "#office/history/schemas";
import { folder } from "../../support/cli-harness.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { ADMINISTRATOR, HOUR_START_MS, RELEASES, savedPi } from "./saved-pi.ts";

/** Copies a data folder, and restores its private permissions, which Git doesn't store. */
function copyPrivately(from: string, to: string): void {
  cpSync(from, to, { recursive: true });
  chmodSync(to, 0o700);
  for (const name of readdirSync(to)) chmodSync(join(to, name), 0o600);
}

/** Starts a Pi on a copy of a saved folder, half an hour after its first hour of readings. */
async function startSaved(context: TestContext, saved: string): Promise<NodeProcess> {
  const data = join(folder(context), "data");
  copyPrivately(saved, data);

  const pi = await savedPi(data, HOUR_START_MS + 1.5 * HOUR_MS);
  context.after(() => pi.end("SIGKILL"));
  await pi.up();
  return pi;
}

/** Checks everything that `save.ts` sets up. */
async function checkSavedOffice(pi: NodeProcess): Promise<void> {
  assert.match(await pi.text("/v1/targets/lab/temperature"), /"value":21.5/);
  assert.match(await pi.text("/v1/people"), /"Ana"/);
  assert.match(await pi.text("/v1/devices"), /"Box"/);
  assert.match(await pi.text("/v1/settings"), /"away_after":"20min"/);

  const chart = "/v1/history?room=lab&kind=temperature&from=-2h&step=1min";
  const { points = [] } = (await pi.get<HistoryDocument>(chart)) ?? {};
  assert.deepEqual([...new Set(points.map(([, value]) => value))], [19.5, 20.5]);

  // The password still works, and the API token is still there.
  await pi.send("POST", "/v1/sessions", ADMINISTRATOR);
  const removal = await pi.cli("tokens", "remove", "Wall");
  assert.equal(removal.code, 0, removal.stderr);
}

for (const version of readdirSync(RELEASES)) {
  test(`a Pi opens the data folder of ${version}, and loses nothing`, async (context) => {
    const pi = await startSaved(context, join(RELEASES, version));

    await checkSavedOffice(pi);
    assert.doesNotMatch(pi.log, /^\S+ (warn|error)/m);
  });
}

test("the settings that 0.8.0 exported can be imported, and change nothing", async (context) => {
  const pi = await startSaved(context, join(RELEASES, "0.8.0"));
  const before = await pi.send("GET", "/v1/office-file");

  const imported = await pi.cli("settings", "import", join(RELEASES, "../settings-0.8.0.yaml"));
  assert.equal(imported.code, 0, imported.stderr);
  assert.deepEqual(await pi.send("GET", "/v1/office-file"), before);
});
