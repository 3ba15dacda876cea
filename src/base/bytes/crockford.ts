// Crockford's base 32 (crockford.com/base32), for codes that people read aloud or write down. Its
// alphabet leaves out the letters I, L, O and U.

import { base32crockford } from "@scure/base";
import { err, ok, type Result } from "../result.ts";
import { tryDecode } from "./bytes.ts";

const DIGIT_BITS = 5;
const BYTE_BITS = 8;

/** Encodes bytes in groups of five digits, separated by dashes. */
export function crockford(bytes: Uint8Array): string {
  return (base32crockford.encode(bytes).match(/.{1,5}/g) ?? []).join("-");
}

/**
 * Decodes `length` bytes. Ignores case, dashes and spaces, and reads O as 0, and I and L as 1. An
 * error is a clause for the end of the caller's message, such as "its last character is wrong".
 */
export function fromCrockford(text: string, length: number): Result<Uint8Array> {
  const digits = text.toUpperCase().replace(/[\s\u2010-\u2015-]/g, "");
  const [wrong] = /[^0-9A-TV-Z]/u.exec(digits) ?? [];
  if (wrong !== undefined) return err(`"${wrong}" is not allowed`);

  const wanted = Math.ceil((length * BYTE_BITS) / DIGIT_BITS);
  if (digits.length !== wanted)
    return err(`it has ${digits.length} characters instead of ${wanted}`);

  const bytes = tryDecode(base32crockford, digits);
  return bytes === undefined ? err("its last character is wrong") : ok(bytes);
}

/** Computes a cyclic redundancy check (CRC) of `width` bits. It detects any single wrong digit. */
export function checksum(bytes: Uint8Array, width: 8 | 16): Uint8Array {
  const polynomial = width === 8 ? 0x07 : 0x1021;
  const topBit = 1 << (width - 1);
  let remainder = 0;
  for (const byte of bytes) {
    remainder ^= byte << (width - BYTE_BITS);
    for (let bit = 0; bit < BYTE_BITS; bit++) {
      remainder =
        ((remainder << 1) ^ ((remainder & topBit) === 0 ? 0 : polynomial)) & (2 * topBit - 1);
    }
  }
  return width === 8
    ? Uint8Array.of(remainder)
    : Uint8Array.of(remainder >>> BYTE_BITS, remainder & 0xff);
}
