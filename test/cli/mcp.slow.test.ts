import assert from "node:assert/strict";
import test from "node:test";
import { start } from "../support/cli-harness.ts";
import { until } from "../support/until.ts";

test("mcp is read-only by default, survives an unreachable Pi, and exits when its input ends", async (context) => {
  const cli = start(context, ["mcp", "--node", "http://127.0.0.1:1"]);
  const ask = async (id: number, method: string, params: object) => {
    cli.child.stdin?.write(`${JSON.stringify({ jsonrpc: "2.0", id, method, params })}\n`);
    await until(`answer ${id}`, () => cli.stdout.split("\n").length > id);
    return JSON.parse(cli.stdout.split("\n")[id - 1] ?? "").result;
  };

  const clientInfo = { name: "test", version: "1" };
  await ask(1, "initialize", { protocolVersion: "2025-06-18", capabilities: {}, clientInfo });

  const { isError, content } = await ask(2, "tools/call", { name: "get_rooms" });
  assert.equal(isError, true);
  assert.match(content[0].text, /Can't reach a Pi at/);

  const { tools } = await ask(3, "tools/list", {});
  assert.deepEqual(
    tools.map(({ name }: { name: string }) => name),
    [
      "get_rooms",
      "get_readings",
      "get_history",
      "get_people",
      "get_actuators",
      "get_health",
      "get_report",
    ],
  );

  cli.child.stdin?.end();
  const { code, stderr } = await cli.ended;
  assert.deepEqual([code, stderr], [0, ""]);
});
