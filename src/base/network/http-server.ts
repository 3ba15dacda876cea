// The limits that every HTTP server on the network needs, and that Node.js doesn't provide. They
// apply before a request is handled, and keep the memory that one connection can take small.

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";

/** The most headers in one request. This is also the default of Apache's `LimitRequestFields`. */
export const HEADERS_MAX = 100;

/** The connections on which a request is waiting behind the current one. */
const withWaitingRequest = new WeakSet<Socket>();

interface RequestHandlers {
  onRequest(request: IncomingMessage, response: ServerResponse): void;
  onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  /** Must close the connection. Too many or too large headers have `HPE_HEADER_OVERFLOW`. */
  onClientError(error: NodeJS.ErrnoException, socket: Duplex): void;
}

/** Passes a server's requests to the handlers, one at a time for each connection. */
export function handleRequests(server: Server, handlers: RequestHandlers): void {
  // Node.js can silently drop the headers beyond this count, which could hide a proxy's
  // `X-Forwarded-For`. Keeping one more than we allow shows us which requests to refuse. Without
  // any limit, thousands of empty headers on each connection would take a lot of memory.
  server.maxHeadersCount = HEADERS_MAX + 1;

  const checkHeaders = ({ rawHeaders, socket }: IncomingMessage, handle: () => void) => {
    // The list contains a name and a value for each header.
    if (rawHeaders.length <= 2 * HEADERS_MAX) return handle();

    // Node.js no longer handles the errors of a connection that has asked for an upgrade.
    socket.on("error", () => {});
    const error = Object.assign(new Error("too many headers"), { code: "HPE_HEADER_OVERFLOW" });
    handlers.onClientError(error, socket);
  };
  const receive = (request: IncomingMessage, response: ServerResponse) =>
    handleInTurn(request, response, () =>
      checkHeaders(request, () => handlers.onRequest(request, response)),
    );

  server.on("request", receive);
  // Node.js would answer requests with an unknown `Expect` header itself, however many there are.
  server.on("checkExpectation", receive);
  server.on("upgrade", (request, socket, head) =>
    checkHeaders(request, () => handlers.onUpgrade(request, socket, head)),
  );
  server.on("clientError", handlers.onClientError);
}

/**
 * Limits pipelining, in which a client sends requests without waiting for the responses. Browsers
 * don't do that. One request may wait for the current one, and a second closes the connection.
 */
function handleInTurn(
  { socket }: IncomingMessage,
  response: ServerResponse,
  handle: () => void,
): void {
  // Node.js gives a response its socket when the response before it has finished.
  if (response.socket !== null) {
    handle();
    return;
  }

  if (withWaitingRequest.has(socket)) {
    abandon(socket);
    return;
  }

  withWaitingRequest.add(socket);
  response.once("socket", () => {
    withWaitingRequest.delete(socket);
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
