// Ends a node's processes in each way that systemd does, with the settings of the unit that we ship.
// A file plays the relay's pin. "test-board" repeats this with a real systemd and a real driver.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { folder } from "../../support/cli-harness.ts";
import { inRepository } from "../../support/repository.ts";
import { readDirective } from "../../support/service-unit.ts";
import { until } from "../../support/until.ts";

const MODULE = inRepository("firmware-bridge/src/buses/gpio/line-guard.ts");
const PROGRAM = `
const { startGuard } = await import(${JSON.stringify(MODULE)});
const script = 'read -r _; echo started; read -r _; echo "$1" >"$2"';
const guard = startGuard(script, ["off", process.argv[1]]);
await guard.ask("");
process.on("SIGUSR2", () => guard.finish());
console.log("ready");`;

/** Starts a node whose relay is on. The node and its guard are a process group of their own. */
async function startNode(context: TestContext) {
  const pin = join(folder(context), "the relay's pin");
  writeFileSync(pin, "on\n");

  const env = { ...process.env, RUNTIME_DIRECTORY: folder(context) };
  const args = ["--input-type=module", "-e", PROGRAM, pin];
  const node = spawn(process.execPath, args, { env, detached: true });
  context.after(() => node.kill("SIGKILL"));
  await once(node.stdout, "data");

  const group = -(node.pid ?? assert.fail("The node didn't start."));
  return { node, env, group, isOff: () => readFileSync(pin, "utf8") === "off\n" };
}

const SIGNALS = { "the watchdog": readDirective("WatchdogSignal"), "a stop": "SIGTERM" };

for (const [cause, signal] of Object.entries(SIGNALS)) {
  test(`${cause} switches a relay off, although the node is frozen`, async (context) => {
    const { node, group, isOff } = await startNode(context);

    node.kill("SIGSTOP");
    process.kill(group, signal);
    await until("the relay is off", isOff);
  });
}

test("systemd switches a relay off after its guard was killed too", async (context) => {
  const { node, env, group, isOff } = await startNode(context);
  process.kill(group, "SIGKILL");
  await once(node, "exit");
  assert.equal(isOff(), false);

  // systemd removes the "-" that ignores errors, and replaces "$$" with "$".
  const command = readDirective("ExecStopPost").slice(1).split("$$").join("$");
  execFileSync("sh", ["-c", command], { env });
  assert.equal(isOff(), true);
});

test("systemd leaves a pin alone once the node has closed it", async (context) => {
  const { node, env } = await startNode(context);

  node.kill("SIGUSR2");
  await once(node, "exit");
  assert.deepEqual(readdirSync(env.RUNTIME_DIRECTORY), []);
});
