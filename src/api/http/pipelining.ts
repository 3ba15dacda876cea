// Limits HTTP pipelining, in which a client sends many requests on one connection without waiting
// for the responses.

import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { oncePer } from "#base/once-per";

/** How many requests may wait behind the current one on a connection. Browsers don't pipeline. */
const PIPELINED_MAX = 32;

/** Returns a socket's counter of waiting requests, which is created on first use. */
const queueOf = oncePer((_socket: Socket) => ({ length: 0 }));

/**
 * Calls `handle` when the earlier requests of the connection are answered, and closes a connection
 * that has too many waiting. Node.js reports all pipelined requests at once. If they were handled
 * at once too, even just to refuse them, one client could keep the node busy for many seconds.
 */
export function handleInTurn(
  { socket }: IncomingMessage,
  response: ServerResponse,
  handle: () => void,
): void {
  // Node.js gives a response its socket when the response before it has finished.
  if (response.socket !== null) {
    handle();
    return;
  }

  const queue = queueOf(socket);
  queue.length += 1;
  if (queue.length > PIPELINED_MAX) {
    abandon(socket);
    return;
  }

  response.once("socket", () => {
    queue.length -= 1;
    // Other connections get their turn between two requests of this one.
    setImmediate(() => socket.destroyed || handle());
  });
}

/**
 * Closes a connection, and stops its parser. Node.js would otherwise still create objects for the
 * thousands of requests that it has already read. There is no public way to prevent that, so this
 * makes the parser's internal callback report an error. A test checks that it still works.
 */
function abandon(socket: Socket & { parser?: { onIncoming: () => number } | null }): void {
  if (socket.parser) socket.parser.onIncoming = () => -1;
  socket.destroy();
}
