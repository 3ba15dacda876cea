import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import test, { type TestContext } from "node:test";
import { request } from "#base/http-request";

const OK = "HTTP/1.0 200 OK\r\n";
const get = (url: string) => request({ method: "GET", url });

/** Starts a fake device whose `answer` writes raw bytes to the socket. Returns "host:port". */
async function startDevice(context: TestContext, answer: (socket: Socket, asked: string) => void) {
  const server = createServer((socket) => {
    socket.on("error", () => {}).once("data", (asked) => answer(socket, String(asked)));
  });
  context.after(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test("the sloppy HTTP responses of cheap smart plugs are accepted", async (context) => {
  for (const [answer, body] of [
    [`${OK}\r\non`, "on"],
    ["HTTP/1.1 200\r\nContent-Length: 2\r\n\r\non\r\n", "on"],
    ["HTTP/1.1 200\r\nContent-Length: 2\r\n\r\non and more", "on"],
    ["HTTP/1.1 204 No Content\r\nContent-Length: 2\r\n\r\n", ""],
  ] as const) {
    const host = await startDevice(context, (socket) => socket.end(answer));
    assert.equal((await get(`http://${host}`)).body, body, answer);
  }
});

test("credentials in a URL are sent as Basic auth, and repeated response headers are joined", async (context) => {
  const host = await startDevice(context, (socket, asked) =>
    socket.end(`${OK}A: 1\r\nA: 2\r\n\r\n${asked}`),
  );
  const { body, headers } = await get(`http://pi:p%40ss@${host}`);
  assert.ok(body.includes(`Authorization: Basic ${btoa("pi:p@ss")}`));
  assert.equal(headers.a, "1, 2");
});

test("a truncated or invalid response fails with a reason", async (context) => {
  for (const [answer, reason] of [
    ["", /closed unexpectedly/],
    [`${OK}Content-Length: 9\r\n\r\non`, /closed unexpectedly/],
    ["SSH-2.0-OpenSSH\r\n", /invalid response/],
    [`${OK}A: ${"x".repeat(1e5)}\r\n\r\n`, /invalid response/],
    ["HTTP/1.1 101\r\nConnection: upgrade\r\nUpgrade: other\r\n\r\n", /closed unexpectedly/],
  ] as const) {
    const host = await startDevice(context, (socket) => socket.end(answer));
    await assert.rejects(get(`http://${host}`), reason);
  }
});

test("a redirect is not followed, and the connection is closed", async (context) => {
  const closings: Promise<unknown>[] = [];
  const host = await startDevice(context, (socket) => {
    closings.push(new Promise((resolve) => socket.on("close", resolve)));
    socket.write("HTTP/1.1 302\r\nLocation: /other\r\nContent-Length: 0\r\n\r\n");
  });

  assert.equal((await get(`http://${host}`)).status, 302);
  assert.equal((await Promise.all(closings)).length, 1);
});

test("a long response body is cut off at 256 KiB", async (context) => {
  const host = await startDevice(context, (socket) => socket.end(`${OK}\r\n${"x".repeat(1e6)}`));
  assert.ok((await get(`http://${host}`)).body.length <= 256 * 1024);
});

test("the timeout also covers the TLS handshake and the body", {
  timeout: 9_000,
}, async (context) => {
  const silent = await startDevice(context, () => {});
  const endless = await startDevice(context, (socket) => socket.write(`${OK}\r\no`));
  for (const url of [`https://${silent}`, `http://${silent}`, `http://${endless}`]) {
    await assert.rejects(request({ method: "GET", url, timeoutMs: 50 }), /no answer in 0.05 s/);
  }
});
