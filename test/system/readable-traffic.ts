// Extracts everything that someone without a key can read in a packet capture. A search of the raw
// packets isn't enough, because TCP splits texts, HTTP compresses them, and WebSocket masks them.

import assert from "node:assert/strict";
import { constants, gunzipSync } from "node:zlib";
import { streamsOf } from "./capture.ts";

const TLS_HANDSHAKE = 0x16;
const LINE_END = "\r\n";
const HEAD_END = "\r\n\r\n";
const RESPONSE_START = "HTTP/1.1 ";

export class ReadableTraffic {
  /** The raw packets, each TCP stream, and each decoded HTTP body and WebSocket message. */
  private readonly pieces: readonly Buffer[];

  /** Throws if a connection is neither TLS nor HTTP that it can decode. */
  constructor(capture: Buffer) {
    const streams = streamsOf(capture).map(({ data }) => data);
    const plain = streams.filter((data) => data[0] !== TLS_HANDSHAKE);
    this.pieces = [capture, ...streams, ...plain.flatMap((data) => [...decodeHttp(data)])];
  }

  /** Whether the traffic contains this value, as it is or in a common encoding. */
  contains(value: string | Uint8Array): boolean {
    return listEncodings(Buffer.from(value)).some((encoded) =>
      this.pieces.some((piece) => piece.includes(encoded)),
    );
  }
}

function listEncodings(bytes: Buffer): readonly (string | Buffer)[] {
  const inUrl = encodeURIComponent(bytes.toString());
  const hex = bytes.toString("hex");
  // Base64 encodes three bytes at a time, so the result depends on the value's position in a longer
  // text. Only the groups that lie wholly inside the value are certain.
  const groups = [0, 1, 2].map((skipped) =>
    bytes.subarray(skipped, bytes.length - ((bytes.length - skipped) % 3)),
  );
  const base64 = groups.flatMap((part) => [part.toString("base64"), part.toString("base64url")]);
  return [bytes, inUrl, inUrl.replaceAll("%20", "+"), hex, hex.toUpperCase(), ...base64];
}

/** Yields the bodies of the requests or responses in a stream, and any WebSocket messages. */
function* decodeHttp(stream: Buffer): Generator<Buffer> {
  for (let rest = stream; rest.length > 0;) {
    const start = rest.indexOf(HEAD_END) + HEAD_END.length;
    const head = rest.toString("latin1", 0, start);
    assert.match(head, /^(?:[A-Z]+ \S+ )?HTTP\/1\.[01]\s/, "A connection isn't TLS or HTTP.");
    const header = (name: string) => new RegExp(`^${name}: *(.*)$`, "im").exec(head)?.[1];
    rest = rest.subarray(start);

    if (header("upgrade") === "websocket") {
      const isCompressed = head.startsWith("HTTP") && header("sec-websocket-extensions");
      assert.ok(!isCompressed, "Compressed WebSocket messages can't be decoded yet.");
      yield unmaskFrames(rest);
      return;
    }

    // The response to a HEAD request announces a body, but the next response follows at once.
    if (rest.toString("latin1", 0, RESPONSE_START.length) === RESPONSE_START) continue;

    const length = Number(header("content-length") ?? 0);
    const { body, end } =
      header("transfer-encoding") === "chunked"
        ? joinChunks(rest)
        : { body: rest.subarray(0, length), end: length };
    yield decompress(body, header("content-encoding"));
    rest = rest.subarray(end);
  }
}

/** Returns the chunked body at the start of `bytes`, and the position at which it ends. */
function joinChunks(bytes: Buffer): { body: Buffer; end: number } {
  const chunks: Buffer[] = [];
  let end = 0;
  while (end < bytes.length && chunks.at(-1)?.length !== 0) {
    const start = bytes.indexOf(LINE_END, end) + LINE_END.length;
    const size = Number.parseInt(bytes.toString("latin1", end, start), 16);
    chunks.push(bytes.subarray(start, start + size));
    end = start + size + LINE_END.length;
  }
  return { body: Buffer.concat(chunks), end };
}

function decompress(body: Buffer, encoding: string | undefined): Buffer {
  if (encoding === undefined) return body;
  assert.equal(encoding, "gzip");
  // This option accepts half a body, which a browser leaves behind when it opens another page.
  return gunzipSync(body, { finishFlush: constants.Z_SYNC_FLUSH });
}

/** Joins the payloads of WebSocket frames (RFC 6455, section 5.2). */
function unmaskFrames(bytes: Buffer): Buffer {
  const payloads: Uint8Array[] = [];
  for (let at = 0; at < bytes.length;) {
    const maskAndLength = bytes.readUInt8(at + 1);
    const short = maskAndLength & 0x7f;
    const lengthBytes = { 126: 2, 127: 8 }[short] ?? 0;
    const maskAt = at + 2 + lengthBytes;
    const length = lengthBytes === 0 ? short : Number(`0x${bytes.toString("hex", at + 2, maskAt)}`);
    const mask = bytes.subarray(maskAt, maskAt + (maskAndLength & 0x80 ? 4 : 0));

    const start = maskAt + mask.length;
    at = start + length;
    payloads.push(bytes.subarray(start, at).map((byte, index) => byte ^ (mask[index % 4] ?? 0)));
  }
  return Buffer.concat(payloads);
}
