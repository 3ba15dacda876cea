// TLS and WebSocket helpers that the listener, the transport and join requests share. There is no
// certificate authority. A node's ID is its Ed25519 public key, so the key in a peer's certificate
// is all that we need to identify the peer.

import {
  connect,
  createSecureContext,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from "node:tls";
import WebSocket from "ws";
import { type Address, type NodeId, nodeIdOfKey, splitAddress } from "#base/id";
import { err, ok, type Result } from "#base/result";
import {
  isSentToPeer,
  type PeerConnection,
  type Pipe,
  type SentReason,
} from "./peer-connection.ts";
import { type ConnectionFailure, FRAME_BYTES_MAX, HANDSHAKE_MS_MAX } from "./port.ts";

/**
 * The maximum number of fragments per message. Nodes send unfragmented messages, and a stream of
 * tiny fragments is a known attack (CVE-2026-48779).
 */
const FRAGMENTS_MAX = 16;
/**
 * The maximum number of buffered chunks of an incomplete message. The largest frame needs 17 full
 * TLS records.
 */
const BUFFERED_CHUNKS_MAX = 1_024;

/**
 * Options for `ws` that limit how much memory a peer can make us use. Compression is turned off
 * because it would cost 227 KiB per connection.
 */
export const RECEIVER_LIMITS = {
  perMessageDeflate: false,
  maxPayload: FRAME_BYTES_MAX,
  maxFragments: FRAGMENTS_MAX,
  maxBufferedChunks: BUFFERED_CHUNKS_MAX,
  // Text messages are refused anyway.
  skipUTF8Validation: true,
} as const;

/** A node's private key and certificate for TLS, in PEM format. */
export interface TlsIdentity {
  readonly keyPem: string;
  readonly certificatePem: string;
}

/** Returns the TLS options that both ends of a connection use. */
export function tlsOptions({ keyPem, certificatePem }: TlsIdentity): SecureContextOptions {
  // The empty `ca` stops Node from loading its list of public certificate authorities, which we
  // don't need. In our measurements, X25519 halved the cost of a handshake compared with the
  // default.
  return { key: keyPem, cert: certificatePem, ca: [], minVersion: "TLSv1.3", ecdhCurve: "X25519" };
}

export function dialContext(identity: TlsIdentity): SecureContext {
  return createSecureContext(tlsOptions(identity));
}

/**
 * Opens a WebSocket without validating the certificate. The caller must check the peer's key with
 * `peerIdOf`.
 */
export function openSocket(address: Address, path: string, secureContext: SecureContext) {
  const { host, port } = splitAddress(address) ?? { host: "", port: 0 };
  // The URL uses a placeholder host, because a malformed address or an IPv6 address with a zone
  // isn't valid in a URL.
  return new WebSocket(`wss://peer${path}`, {
    ...RECEIVER_LIMITS,
    handshakeTimeout: HANDSHAKE_MS_MAX,
    createConnection: () => connect({ host, port, secureContext, rejectUnauthorized: false }),
  });
}

/** The length of a DER-encoded Ed25519 public key. The last 32 bytes are the key (RFC 8410). */
const SPKI_BYTES = 44;
const SPKI_HEADER_BYTES = 12;

/**
 * Returns the node ID in the peer's certificate. TLS has already proved that the peer holds the
 * matching private key. Fails if there is no certificate, or if its key isn't Ed25519.
 */
export function peerIdOf(socket: TLSSocket): Result<NodeId, "no-certificate" | "wrong-key"> {
  try {
    const certificate = socket.getPeerX509Certificate();
    if (certificate === undefined) return err("no-certificate");
    const key = certificate.publicKey;
    if (key.asymmetricKeyType !== "ed25519") return err("wrong-key");
    const der = key.export({ type: "spki", format: "der" });
    if (der.length !== SPKI_BYTES) return err("wrong-key");
    return ok(nodeIdOfKey(new Uint8Array(der.subarray(SPKI_HEADER_BYTES))));
  } catch {
    // OpenSSL could not read the key.
    return err("wrong-key");
  }
}

/** How long to wait for the peer's close frame before terminating. */
const CLOSE_MS_MAX = 500;
/** The delay for TCP keep-alive. The overlay's own pings detect a dead connection much sooner. */
const TCP_KEEP_ALIVE_MS = 30_000;

/**
 * WebSocket close codes. 1000 is a normal close, and 4000 to 4999 are available to applications
 * (RFC 6455, section 7.4).
 */
const CLOSE_CODES: Readonly<Record<SentReason, number>> = {
  local: 1000,
  replaced: 4000,
  "not-member": 4001,
  "bad-hello": 4002,
  "wrong-identity": 4003,
  "peer-removed": 4004,
};

/** The error codes that `ws` reports when a peer exceeds RECEIVER_LIMITS. */
const OVERSIZE_ERRORS: readonly string[] = [
  "WS_ERR_UNSUPPORTED_MESSAGE_LENGTH",
  "WS_ERR_UNSUPPORTED_DATA_PAYLOAD_LENGTH",
  "WS_ERR_TOO_MANY_BUFFERED_PARTS",
];

/** Adapts a WebSocket to the `Pipe` interface. The byte counts come from the TLS stream. */
export class WebSocketPipe implements Pipe {
  private readonly socket: WebSocket;
  private readonly stream: TLSSocket;

  constructor(socket: WebSocket, stream: TLSSocket) {
    this.socket = socket;
    this.stream = stream;
    stream.setNoDelay(true);
    stream.setKeepAlive(true, TCP_KEEP_ALIVE_MS);
  }

  get bytesIn(): number {
    return this.stream.bytesRead;
  }

  get bytesOut(): number {
    return this.stream.bytesWritten;
  }

  get bufferedBytes(): number {
    return this.socket.bufferedAmount;
  }

  /** Forwards the socket's messages, errors and closure to a connection. */
  feed(connection: PeerConnection): void {
    this.socket.on("message", (data, isBinary) => {
      // Nodes only send binary messages.
      if (isBinary && Buffer.isBuffer(data)) connection.receive(data);
      else connection.close("bad-hello");
    });
    this.socket.on("error", (error: NodeJS.ErrnoException) => {
      connection.close(failureOfError(error.code ?? ""));
    });
    this.socket.on("close", (code) => connection.closeByPeer(failureOfClose(code)));
  }

  send(bytes: Uint8Array): void {
    // Errors are handled by the "close" event.
    this.socket.send(bytes, { binary: true }, () => {});
  }

  close(reason: ConnectionFailure): void {
    if (!isSentToPeer(reason)) return this.socket.terminate();
    closeInTime(this.socket, CLOSE_CODES[reason]);
  }
}

/** Closes a socket gracefully, and terminates it if the peer doesn't answer the close frame. */
export function closeInTime(socket: WebSocket, code?: number): void {
  const timeout = setTimeout(() => socket.terminate(), CLOSE_MS_MAX);
  socket.once("close", () => clearTimeout(timeout));
  socket.close(code);
}

function failureOfError(code: string): ConnectionFailure {
  if (OVERSIZE_ERRORS.includes(code)) return "oversize";
  return code.startsWith("WS_ERR_") ? "not-websocket" : "closed";
}

/** Maps a close code to a failure. A normal, missing or unknown code becomes "closed". */
function failureOfClose(code: number): ConnectionFailure {
  const reason = Object.entries(CLOSE_CODES).find(([, closeCode]) => closeCode === code)?.[0];
  return reason === undefined || reason === "local" ? "closed" : (reason as SentReason);
}
