// Sends pipelined requests to an HTTP server that runs in this process.

import assert from "node:assert/strict";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";

const REQUEST_LINE = "GET /v1/rooms HTTP/1.1\r\n";
const HEAD = `${REQUEST_LINE}Host: localhost\r\n`;

/** Sends `count` requests in one write, and counts the successes until the connection closes. */
export async function pipeline(socket: Socket, count: number, head = HEAD): Promise<number> {
  let received = "";
  socket.on("error", () => {});
  socket.on("data", (chunk) => {
    received += chunk;
  });

  socket.write(`${`${head}\r\n`.repeat(count - 1)}${head}Connection: close\r\n\r\n`);
  await new Promise((resolve) => socket.once("close", resolve));
  return received.split("HTTP/1.1 200 ").length - 1;
}

/** Checks that the server stops parsing a flood at the third request of a connection. */
export async function assertDropsFloods(open: () => Socket): Promise<void> {
  // By default, Node.js answers the last two kinds of request without telling the application.
  for (const head of [HEAD, `${HEAD}Expect: anything\r\n`, REQUEST_LINE]) {
    let parsed = 0;
    const count = () => {
      parsed += 1;
    };

    subscribe("http.server.request.start", count);
    await pipeline(open(), 200, head);
    unsubscribe("http.server.request.start", count);
    assert.equal(parsed, 3, head);
  }
}
