import { ByteWriter } from "#base/bytes/byte-stream";
import { concatBytes } from "#base/bytes/bytes";
import { ok, type Result } from "#base/result";
import {
  createFrameCodec,
  type DecodeFailure,
  type FrameCodec,
  WIRE_VERSION,
} from "#mesh/protocol/overlay/codec";
import type { Message } from "#mesh/protocol/overlay/messages";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";

const table = new IdentityTable();

/** The daemon's own codecs, with one identity table for all simulated nodes. */
export const realCodec = createFrameCodec(table);
export const entryCodec = createEntryCodec(table);

/**
 * How frames travel: "encoded" as real bytes, "by-reference" as message objects, which is several
 * times faster, "newer" as bytes with an unknown field, as a later version could send them.
 */
export type Framing = "encoded" | "by-reference" | "newer";

export function codecOf(framing: Framing): FrameCodec {
  if (framing === "encoded") return realCodec;
  return framing === "newer" ? newerCodec : referenceCodec;
}

/** The message in a frame, or undefined if the frame is invalid. */
export function messageOf(frame: Uint8Array): Message | undefined {
  const { message } = frame as ReferenceFrame;
  if (message !== undefined) return message;
  const decoded = realCodec.decode(frame);
  return decoded.ok ? decoded.value : undefined;
}

/** A frame with an unknown message type, as a later version could send it. */
export function unknownFrame(): Uint8Array {
  const writer = new ByteWriter();
  writer.byte(WIRE_VERSION + 1);
  writer.varint(UNKNOWN_TYPE);
  return writer.finish();
}

const UNKNOWN_TYPE = 1_000;
const UNKNOWN_FIELD = 900;

/** An empty frame that carries its message as an object. */
type ReferenceFrame = Uint8Array & { message?: Message };

/** Decodes frames of both sorts. */
function decode(frame: Uint8Array): Result<Message, DecodeFailure> {
  const { message } = frame as ReferenceFrame;
  return message === undefined ? realCodec.decode(frame) : ok(message);
}

const referenceCodec: FrameCodec = {
  encode: (message) => {
    const frame: ReferenceFrame = new Uint8Array(0);
    frame.message = message;
    return frame;
  },
  decode,
};

const newerCodec: FrameCodec = {
  encode: (message) => {
    const more = new ByteWriter();
    more.varint(UNKNOWN_FIELD * 8);
    more.varint(7);
    return concatBytes([realCodec.encode(message), more.finish()]);
  },
  decode,
};
