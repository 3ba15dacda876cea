// Never change a saved folder to get this green: real Pis have the same data.
import assert from "node:assert/strict";
import { chmodSync, cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { HOUR_MS } from "#base/time/time";
import type { HistoryDocument } from "#office/history/schemas";
import { folder } from "../../support/cli-harness.ts";
import { ADMINISTRATOR, HOUR_START_MS, RELEASES, savedPi } from "./saved-pi.ts";

/** Git keeps no permissions. */
function copyPrivately(from: string, to: string): void {
  cpSync(from, to, { recursive: true });
  chmodSync(to, 0o700);
  for (const name of readdirSync(to)) chmodSync(join(to, name), 0o600);
}

for (const version of readdirSync(RELEASES)) {
  test(`a Pi opens the data folder of ${version}, and loses nothing`, async (context) => {
    const data = join(folder(context), "data");
    copyPrivately(join(RELEASES, version), data);
    const pi = await savedPi(data, HOUR_START_MS + 1.5 * HOUR_MS);
    context.after(() => pi.end("SIGKILL"));
    await pi.up();

    assert.match(await pi.text("/v1/targets/lab/temperature"), /"value":21.5/);
    assert.match(await pi.text("/v1/people"), /"Ana"/);
    assert.match(await pi.text("/v1/devices"), /"Box"/);
    assert.match(await pi.text("/v1/settings"), /"away_after":"20min"/);

    const chart = "/v1/history?room=lab&kind=temperature&from=-2h&step=1min";
    const { points = [] } = (await pi.get<HistoryDocument>(chart)) ?? {};
    assert.deepEqual([...new Set(points.map(([, value]) => value))], [19.5, 20.5]);

    // The password still works, and the API token is still there.
    await pi.send("POST", "/v1/sessions", ADMINISTRATOR);
    const removal = await pi.cli("token", "revoke", "Wall");
    assert.equal(removal.code, 0, removal.stderr);
    assert.doesNotMatch(pi.log, /^\S+ (warn|error)/m);
  });
}
