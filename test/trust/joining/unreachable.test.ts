import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { silentLog } from "#base/log";
import { checkConfig } from "#config/check";
import { completeConfig } from "#config/config";
import { joinOffice } from "#daemon/join";
import { encodeJoinCode } from "#trust/members/join-code";

/**
 * Tries to join, and returns the error. The clock gains 4 s each time it is read, to shorten the
 * wait.
 */
async function failedJoin(context: TestContext, address: string | undefined): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-unreachable-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));

  const file = await checkConfig("test", "mesh: { discovery: off }");
  assert.ok(file.ok);
  const config = completeConfig(file.value, { env: {}, hostname: "hall", homedir: "" }, folder);

  let nowMs = 0;
  const clock = { wallMs: () => 0, monotonicMs: () => (nowMs += 4_000) };
  const code = encodeJoinCode({ secret: new Uint8Array(16), officeTag: new Uint8Array(8) });
  const ports = { clock, log: silentLog, signal: context.signal };
  const joined = await joinOffice(config, { code, address, ifMember: "refuse" }, ports);

  return joined.ok ? assert.fail("it joined") : joined.error;
}

test("a join that finds no office times out, and asks for an address", async (context) => {
  assert.match(await failedJoin(context, undefined), /was found.*isolation.*add the address/);
});

test("a join to a dead address does not ask for the address again", async (context) => {
  assert.match(
    await failedJoin(context, "127.0.0.1:1"),
    /127.0.0.1:1\. .*was refused.*Check the port/,
  );
});
