import { concatBytes, utf8 } from "#base/bytes/bytes";
import { keyOfNodeId, type NodeId } from "#base/id";

/** Prefix of signed entries, so that no other signature of a key can be used as one. */
const ENTRY_DOMAIN = utf8("watercooler entry 2\0");

/** Returns the function from the body of an entry to the bytes that a Pi of this office signs. */
export function entryBytesIn(office: NodeId): (body: Uint8Array) => Uint8Array {
  const officeKey = keyOfNodeId(office) ?? new Uint8Array();
  return (body) => concatBytes([ENTRY_DOMAIN, officeKey, body]);
}
