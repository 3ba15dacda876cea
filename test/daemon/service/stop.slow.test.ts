import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { connect, type Socket } from "node:net";
import test, { type TestContext } from "node:test";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { assertWithin, until } from "../../support/until.ts";

/** The time within which a node is guaranteed to stop. */
const STOP_MS_MAX = 2_000;
/** Enough targets to keep a node without data busy catching up for a while. */
const TARGETS = 60;
const WRITES_AT_ONCE = 10;

/** Opens connections to the API in every possible state, and never closes them. */
function openConnections(context: TestContext, api: string): Promise<readonly Socket[]> {
  const { hostname, port, host } = new URL(api);
  const requests = [
    // A live socket whose client does not answer a close frame.
    `GET /v1/live HTTP/1.1\r\nHost: ${host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n` +
      "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: MDEyMzQ1Njc4OWFiY2RlZg==\r\n\r\n",
    // Half a header, half a body, an answer that is not read, and no data.
    "GET /v1/rooms HTTP/1.1\r\nHo",
    `POST /v1/readings HTTP/1.1\r\nHost: ${host}\r\nContent-Type: application/json\r\n` +
      'Content-Length: 500\r\n\r\n{"sensor":',
    `GET /metrics HTTP/1.1\r\nHost: ${host}\r\n\r\n`.repeat(200),
    "",
  ];

  return Promise.all(
    requests.map(
      (text) =>
        new Promise<Socket>((resolve) => {
          const socket = connect(Number(port), hostname, () => {
            socket.pause();
            socket.write(text, () => resolve(socket));
          });
          socket.on("error", () => {});
          context.after(() => socket.destroy());
        }),
    ),
  );
}

async function writeMany(node: NodeProcess): Promise<void> {
  for (let done = 0; done < TARGETS; done += WRITES_AT_ONCE) {
    const rooms = Array.from({ length: WRITES_AT_ONCE }, (_, index) => `room-${done + index}`);
    const statuses = await Promise.all(
      rooms.map((room) =>
        node.write("PUT", `/v1/targets/${room}/temperature?create=yes`, { value: 21 }),
      ),
    );
    assert.ok(
      statuses.every((status) => status === 200),
      statuses.join(),
    );
  }
}

const hasTarget = async (node: NodeProcess, room: string) =>
  (await node.status(`/v1/targets/${room}/temperature`)) === 200;

test("a node with open connections and unfinished requests stops within two seconds", async (context) => {
  const { nodes } = await RealOffice.start(context);
  const [stopped, other, newcomer] = nodes;
  assert.ok(stopped !== undefined && other !== undefined && newcomer !== undefined);

  await writeMany(stopped);
  await newcomer.end("SIGKILL");
  rmSync(newcomer.plan.data, { recursive: true });
  const sockets = await openConnections(context, stopped.api ?? "");
  assert.equal(sockets.length, 5);

  // The new node has no data yet, so a transfer is in progress when the signal comes.
  newcomer.start();
  await until("the new node answers", async () => newcomer.api !== undefined);
  const pushing = Array.from({ length: WRITES_AT_ONCE }, (_, index) =>
    stopped.push("box", 20 + index),
  );
  const acknowledged = await stopped.write("PUT", "/v1/targets/last/temperature?create=yes", {
    value: 19,
  });
  assert.equal(acknowledged, 200);

  const startMs = performance.now();
  await stopped.end("SIGTERM");
  const tookMs = performance.now() - startMs;
  console.log(`# stopped after ${Math.round(tookMs)} ms`);
  await Promise.all(pushing);
  assert.equal(stopped.exitCode, 0, stopped.log);
  assertWithin(tookMs, STOP_MS_MAX);
  assert.doesNotMatch(stopped.log, /stopped without a clean shutdown/);

  stopped.start();
  await until("the acknowledged write is still there", () => hasTarget(stopped, "last"));
  await until("the new node has it", () => hasTarget(newcomer, "last"));
  await until("the other node has it", () => hasTarget(other, "last"));
});
