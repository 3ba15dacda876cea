import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import test, { type TestContext } from "node:test";
import { connect as connectWithTls } from "node:tls";
import { ClientLimits } from "#api/auth/client-limits";
import { serve } from "../support/api-harness.ts";
import { folder } from "../support/cli-harness.ts";
import { freePorts } from "../support/node-process.ts";
import { opensslCertificate } from "../support/openssl-certificate.ts";

const HEAD = "GET /v1/rooms HTTP/1.1\r\nHost: localhost\r\n";

/** Each of these starts an API, and returns a function that opens a connection to it. */
const LISTENERS = {
  HTTP: async (context: TestContext) => {
    const { port } = await serve(context);
    return () => connect(port, "127.0.0.1");
  },
  HTTPS: async (context: TestContext) => {
    const files = opensslCertificate(folder(context), "pi", 1);
    const cert = readFileSync(files.certificate_file, "utf8");
    const key = readFileSync(files.key_file, "utf8");
    const [port = 0] = await freePorts(1);

    await serve(context, { secure: { listen: `127.0.0.1:${port}`, credentials: { cert, key } } });
    return () => connectWithTls({ port, host: "127.0.0.1", ca: cert });
  },
};

/** Sends `count` requests in one write, and counts the responses until the connection closes. */
async function pipeline(socket: Socket, count: number): Promise<number> {
  let received = "";
  socket.on("error", () => {});
  socket.on("data", (chunk) => {
    received += chunk;
  });

  socket.write(`${`${HEAD}\r\n`.repeat(count - 1)}${HEAD}Connection: close\r\n\r\n`);
  await new Promise((resolve) => socket.once("close", resolve));
  return received.split("HTTP/1.1 200 ").length - 1;
}

for (const [protocol, listen] of Object.entries(LISTENERS)) {
  test(`a flood of pipelined ${protocol} requests is dropped without being handled`, async (context) => {
    const open = await listen(context);
    // Each request that reaches the application is counted.
    const { mock } = context.mock.method(ClientLimits.prototype, "countRequest");

    const parsed = context.mock.fn();
    subscribe("http.server.request.start", parsed);
    context.after(() => unsubscribe("http.server.request.start", parsed));

    const connections = 8;
    await Promise.all(Array.from({ length: connections }, () => pipeline(open(), 200)));
    assert.ok(mock.callCount() <= 2 * connections, `${mock.callCount()} requests were handled`);

    const parsedCount = parsed.mock.callCount();
    assert.ok(parsedCount > 0 && parsedCount < 40 * connections, `${parsedCount} were parsed`);

    assert.equal(await pipeline(open(), 20), 20, "a few pipelined requests are still answered");
  });
}
