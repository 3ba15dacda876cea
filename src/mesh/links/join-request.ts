import type { Address } from "#base/id";
import { err, ok, type Result } from "#base/result";
import type { IncomingConnection } from "./listener.ts";
import { HANDSHAKE_MS_MAX, JOIN_MESSAGE_BYTES_MAX, JOIN_PATH, type JoinResponder } from "./port.ts";
import {
  closeInTime,
  dialContext,
  openSocket,
  peerIdOf,
  type TlsIdentity,
} from "./secure-socket.ts";

export interface JoinRequestOptions extends TlsIdentity {
  readonly address: Address;
  /** Creates the request from the member's greeting, or says why this is the wrong member. */
  request(greeting: Uint8Array): Result<Uint8Array>;
}

/** Sends a join request to an address. Returns the answer, or a one-line error. */
export function requestJoin(options: JoinRequestOptions): Promise<Result<Uint8Array>> {
  const { address, request } = options;
  return new Promise((resolve) => {
    const socket = openSocket(address, JOIN_PATH, dialContext(options));
    const timeout = setTimeout(() => fail("can't be reached"), HANDSHAKE_MS_MAX);
    const finish = (outcome: Result<Uint8Array>) => {
      clearTimeout(timeout);
      socket.terminate();
      resolve(outcome);
    };
    const fail = (problem: string) => finish(err(`${address} ${problem}`));
    let isSent = false;
    socket.on("error", ({ code, syscall, message }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") fail("refuses the connection");
      else if (syscall === "getaddrinfo") fail("has a name that this machine can't find");
      else if (syscall === "connect" || /timed out/.test(message)) fail("can't be reached");
    });
    socket.on("close", () => fail("closed the connection"));
    socket.on("message", (data, isBinary) => {
      if (!isBinary || !Buffer.isBuffer(data)) return fail("does not run Watercooler");
      if (isSent) return finish(ok(new Uint8Array(data)));
      isSent = true;
      const message = request(data);
      if (message.ok) socket.send(message.value, { binary: true }, () => {});
      else finish(message);
    });
  });
}

/** Handles a join request: sends the greeting, reads one request, sends one answer, closes. */
export function receiveJoinRequest(
  { socket, stream, pending }: IncomingConnection,
  responder: JoinResponder,
): void {
  const from = peerIdOf(stream);
  if (!from.ok) return pending.refuse("bad-hello");
  socket.on("error", () => {});
  socket.on("close", () => pending.accept());
  socket.once("message", (data, isBinary) => {
    const isRequest = isBinary && Buffer.isBuffer(data) && data.length <= JOIN_MESSAGE_BYTES_MAX;
    const answer = isRequest ? responder.answer(from.value, data) : undefined;
    if (answer === undefined) return pending.refuse("bad-hello");
    socket.send(answer, { binary: true }, () => {});
    closeInTime(socket);
  });
  socket.send(responder.greeting(), { binary: true }, () => {});
}
