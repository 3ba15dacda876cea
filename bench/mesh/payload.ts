/** The size of one of our readings with its key. All systems send the same size. */
const PAYLOAD_BYTES = 40;

/** Encodes a write for the other systems. */
export function payload(origin: number, seq: number): Buffer {
  const bytes = Buffer.alloc(PAYLOAD_BYTES);
  bytes.writeUInt32BE(origin, 0);
  bytes.writeUInt32BE(seq, 4);
  return bytes;
}

export function parsePayload(bytes: Uint8Array): readonly [origin: number, seq: number] {
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  return [view.getUint32(0), view.getUint32(4)];
}
