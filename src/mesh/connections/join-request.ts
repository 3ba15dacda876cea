// Carries the short exchange in which a new node asks to join a mesh. The exchange uses the mesh
// port, but has its own URL path because the new node has no credential yet. This file only
// transports the messages, and leaves their content to its callers.

import { type Address, splitListen } from "#base/id";
import { explainFailure, failureCode, OTHER_PROGRAM } from "#base/network/connection-failure";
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
  /**
   * Builds the request from the member's greeting. Returns an error message if the greeting shows
   * that we have reached the wrong member.
   */
  request(greeting: Uint8Array): Result<Uint8Array>;
}

/** The failure code for an error that the `request` callback returned. */
export const WRONG_MEMBER = "WRONG_MEMBER";

export interface JoinFailure {
  /** `WRONG_MEMBER`, or a result of `failureCode`. */
  readonly code: string;
  /** A one-line message that explains what happened and what to do next. */
  readonly text: string;
}

/**
 * Sends a join request to an address, and resolves with the member's answer. A network error or a
 * timeout (HANDSHAKE_MS_MAX) resolves with a `JoinFailure`.
 */
export function requestJoin(options: JoinRequestOptions): Promise<Result<Uint8Array, JoinFailure>> {
  const { address, request } = options;
  return new Promise((resolve) => {
    const socket = openSocket(address, JOIN_PATH, dialContext(options));
    const timeout = setTimeout(() => fail("ETIMEDOUT"), HANDSHAKE_MS_MAX);
    const finish = (outcome: Result<Uint8Array, JoinFailure>) => {
      clearTimeout(timeout);
      socket.terminate();
      resolve(outcome);
    };
    const fail = (code: string) => {
      const reason = explainFailure(code, { ...splitListen(address), service: "mesh" });
      finish(err({ code, text: `No Pi can be reached at ${address}. ${reason}` }));
    };

    // The member's first message is its greeting, and its second is the answer to our request.
    let isRequestSent = false;
    socket.on("error", (error) => fail(failureCode(error)));
    socket.on("close", () => fail("ECONNRESET"));
    socket.on("message", (data, isBinary) => {
      if (!isBinary || !Buffer.isBuffer(data)) return fail(OTHER_PROGRAM);
      if (isRequestSent) return finish(ok(new Uint8Array(data)));
      isRequestSent = true;
      const message = request(data);
      if (message.ok) socket.send(message.value, { binary: true }, () => {});
      else finish(err({ code: WRONG_MEMBER, text: message.error }));
    });
  });
}

/**
 * Handles a join request on the member's side. It sends the greeting, reads one request, sends one
 * answer and closes the connection. `pending` applies the limits for unfinished handshakes, and its
 * `refuse` reports the reason and disconnects.
 */
export function receiveJoinRequest(
  { socket, stream, pending }: IncomingConnection,
  responder: JoinResponder,
): void {
  const from = peerIdOf(stream);
  if (!from.ok) return pending.refuse("bad-hello");

  socket.on("error", () => {});
  // Closing is the normal end of this exchange, so it must not be reported as a failed handshake.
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
