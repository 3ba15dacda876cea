// The HELLO message, which two nodes exchange when they connect. It negotiates the protocol
// version, and proves that the sender is a member. See `docs/internals/protocol.md`.

import { bytes, record, text, uint } from "#base/bytes/tlv";
import { type Address, keyOfNodeId, type NodeId, nodeIdOfKey } from "#base/id";
import { err, ok, type Result } from "#base/result";
import type { ConnectionFailure, PeerHello } from "#mesh/connections/port";
import { addresses, WIRE_VERSION, WIRE_VERSION_MIN } from "#mesh/protocol/overlay/codec";
import { ADDRESSES_MAX } from "#mesh/protocol/overlay/parameters";
import { CREDENTIAL_BYTES_MAX } from "#mesh/protocol/replica/incarnation-start";
import type { Mesh } from "./membership.ts";

/** Each field's first argument is its number on the wire. The others limit its value or length. */
const hello = record({
  versionMin: uint(1, 255),
  versionMax: uint(2, 255),
  mesh: bytes(3, 32, 32),
  boot: text(4, 64),
  addresses: addresses(5),
  credential: bytes(6, CREDENTIAL_BYTES_MAX),
});

export interface OwnHello {
  readonly mesh: Pick<Mesh, "id">;
  /** A random ID that is generated each time the process starts. */
  readonly boot: string;
  readonly credential: Uint8Array;
  readonly addresses: readonly Address[];
  /** The newest protocol version that the node supports. The default is that of this build. */
  readonly version?: number;
}

export function encodeHello(sender: OwnHello): Uint8Array {
  return hello.encode({
    versionMin: WIRE_VERSION_MIN,
    versionMax: sender.version ?? WIRE_VERSION,
    // The ID of a mesh is a public key in text form, and is sent as the key's 32 bytes.
    mesh: keyOfNodeId(sender.mesh.id) ?? new Uint8Array(32),
    boot: sender.boot,
    addresses: sender.addresses.slice(0, ADDRESSES_MAX),
    credential: sender.credential,
  });
}

/**
 * Decides whether to accept a peer, whose key the connection has already verified. Fails with
 * "bad-hello" if the message is malformed or no version is shared, with "not-member" if the peer
 * never belonged to this office, and with "peer-removed" if it no longer does.
 */
export function judgeHello(
  mesh: Pick<Mesh, "id" | "refusalOf">,
  peer: NodeId,
  received: Uint8Array,
  ownVersionMax: number = WIRE_VERSION,
): Result<PeerHello, ConnectionFailure> {
  const decoded = hello.decode(received);
  if (!decoded.ok) return err("bad-hello");

  const content = decoded.value;
  if (content.versionMin > ownVersionMax || content.versionMax < WIRE_VERSION_MIN)
    return err("bad-hello");
  if (nodeIdOfKey(content.mesh) !== mesh.id) return err("not-member");

  // The credential is the peer's signed proof of membership.
  const refusal = mesh.refusalOf(peer, content.credential);
  if (refusal !== undefined) return err(refusal);

  return ok({
    boot: content.boot,
    addresses: content.addresses,
    version: Math.min(content.versionMax, ownVersionMax),
    credential: content.credential,
  });
}
