// Validates every mDNS packet before the `dns-packet` library decodes it.
//
// The library trusts the counts and lengths in a packet. A forged length can make it read the same
// record up to 65,535 times, so a packet of only 1.3 kB could block a node and fill its memory.
//
// A packet consists of a header, questions and records (RFC 1035, section 4.1). Each question and
// record starts with a name. A name is a series of labels, each preceded by its length, so
// `pi.local` is `2 p i 5 l o c a l 0`. It can also end with a pointer to an earlier name.

import type { Socket } from "node:dgram";

/** The maximum size of an mDNS packet (RFC 6762, section 17). */
const PACKET_BYTES_MAX = 9_000;
const HEADER_BYTES = 12;
/** The offset of the record counts in a packet (RFC 1035, section 4.1.1). */
const COUNTS_AT = 4;
/** The maximum number of questions and records in one packet. Nodes never send more. */
const RECORDS_MAX = 256;
/**
 * The maximum number of compression pointers in one name. A name normally has one, or one for each
 * shared label.
 */
const JUMPS_MAX = 8;
const NAME_BYTES_MAX = 255;
const LABEL_BYTES_MAX = 63;
/** The two highest bits of a length byte mark a pointer. The next 14 bits are its target. */
const POINTER_MARK = 0xc0;
/** A question's name is followed by its type and class. */
const QUESTION_FIELDS_BYTES = 4;
/** A record's name is followed by its type, class, time to live and data length. */
const RECORD_FIELDS_BYTES = 10;
const DATA_LENGTH_OFFSET = 8;
/** The data of an SRV record has a priority, a weight and a port before its host name. */
const SRV_FIELDS_BYTES = 6;

const TYPE_A = 1;
const TYPE_PTR = 12;
const TYPE_TXT = 16;
const TYPE_AAAA = 28;
const TYPE_SRV = 33;
/** The library skips the data of a record of this type. */
const TYPE_NULL = 10;

/** Applies `makeHarmless` to each packet before the socket's other listeners receive it. */
export function checkPackets(socket: Socket, rejected: (detail: string) => void): void {
  socket.prependListener("message", (packet, { address }) => {
    if (!makeHarmless(packet)) rejected(`ignored a malformed packet from ${address}`);
  });
}

/**
 * Modifies a packet in place so that the library reads each record only once. Records of types that
 * we don't use are turned into NULL records. A malformed packet is emptied, and the function then
 * returns false.
 */
export function makeHarmless(packet: Uint8Array): boolean {
  const unusedTypes = unusedTypesIn(packet);
  for (const offset of unusedTypes ?? []) packet.set([0, TYPE_NULL], offset);

  // Check the packet again, because a compressed name could point at the bytes that we changed.
  const isWellFormed =
    unusedTypes !== undefined && (unusedTypes.length === 0 || unusedTypesIn(packet) !== undefined);
  if (!isWellFormed) packet.fill(0, COUNTS_AT);
  return isWellFormed;
}

/**
 * Returns the offsets of the type fields of all records that we don't use. Returns undefined if the
 * packet's counts, names and lengths are inconsistent.
 */
function unusedTypesIn(packet: Uint8Array): number[] | undefined {
  if (packet.length < HEADER_BYTES || packet.length > PACKET_BYTES_MAX) return undefined;

  // The header has four 16-bit counts: one for the questions, and one for each section of records.
  const [questions = 0, ...records] = [4, 6, 8, 10].map((offset) => uint16(packet, offset));
  const recordCount = records.reduce((sum, count) => sum + count, 0);
  if (questions + recordCount > RECORDS_MAX) return undefined;

  let offset = HEADER_BYTES;
  for (let question = 0; question < questions; question++) {
    offset = nameEnd(packet, offset) + QUESTION_FIELDS_BYTES;
    if (Number.isNaN(offset) || offset > packet.length) return undefined;
  }

  const unusedTypes: number[] = [];
  for (let record = 0; record < recordCount; record++) {
    const fieldsStart = nameEnd(packet, offset);
    const dataStart = fieldsStart + RECORD_FIELDS_BYTES;
    // `dataStart` is NaN if the name is malformed.
    if (Number.isNaN(dataStart) || dataStart > packet.length) return undefined;
    const end = dataStart + uint16(packet, fieldsStart + DATA_LENGTH_OFFSET);
    if (end > packet.length) return undefined;
    const kind = contentKind(packet, uint16(packet, fieldsStart), dataStart, end);
    if (kind === "bad") return undefined;
    if (kind === "unused") unusedTypes.push(fieldsStart);
    offset = end;
  }
  return unusedTypes;
}

/** Checks that a record's data has exactly the length that its type requires. */
function contentKind(
  packet: Uint8Array,
  type: number,
  from: number,
  to: number,
): "good" | "bad" | "unused" {
  switch (type) {
    case TYPE_A:
      return to - from === 4 ? "good" : "bad";
    case TYPE_AAAA:
      return to - from === 16 ? "good" : "bad";
    case TYPE_PTR:
      return nameEnd(packet, from) === to ? "good" : "bad";
    case TYPE_SRV:
      return nameEnd(packet, from + SRV_FIELDS_BYTES) === to ? "good" : "bad";
    case TYPE_TXT: {
      let offset = from;
      while (offset < to) offset += 1 + (packet[offset] ?? 0);
      return offset === to ? "good" : "bad";
    }
    default:
      return "unused";
  }
}

/**
 * Returns the offset just after the name that starts at `from`, or NaN if it is malformed. A name
 * with a pointer ends right after that pointer. We still follow it, to check the rest of the name.
 */
function nameEnd(packet: Uint8Array, from: number): number {
  let offset = from;
  let end: number | undefined;
  let length = 0;
  for (let jumps = 0; jumps <= JUMPS_MAX;) {
    const size = packet[offset];
    if (size === undefined) return Number.NaN;
    if (size === 0) return end ?? offset + 1;
    if (size >= POINTER_MARK) {
      end ??= offset + 2;
      const to = uint16(packet, offset) - (POINTER_MARK << 8);
      if (end > packet.length || to >= offset) return Number.NaN;
      offset = to;
      jumps += 1;
      continue;
    }
    length += size + 1;
    if (size > LABEL_BYTES_MAX || length > NAME_BYTES_MAX) return Number.NaN;
    offset += size + 1;
  }
  return Number.NaN;
}

function uint16(packet: Uint8Array, offset: number): number {
  return (packet[offset] ?? 0) * 256 + (packet[offset + 1] ?? 0);
}
