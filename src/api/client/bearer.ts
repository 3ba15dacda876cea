// The proof that one request comes from the holder of a key: `KEY.CHALLENGE.NONCE.SIGNATURE`.

import { base64urlnopad } from "@scure/base";
import { type RequestToSign, signedRequest } from "#base/change";
import type { Key } from "./keys.ts";

const NONCE_BYTES = 12;

/**
 * The value for `Authorization: Bearer`. It works once, for this request only. `challenge` is from
 * `GET /v1/access` of the Pi that gets the request, and is good for a minute.
 */
export function bearerFor(key: Key, challenge: string, request: RequestToSign): string {
  const nonce = base64urlnopad.encode(crypto.getRandomValues(new Uint8Array(NONCE_BYTES)));
  const head = `${key.id}.${challenge}.${nonce}`;
  // The colons of the key's id are not allowed in a subprotocol of a WebSocket.
  return `${head}.${base64urlnopad.encode(key.sign(signedRequest(head, request)))}`.replace(
    "did:key:",
    "",
  );
}
