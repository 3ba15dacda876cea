// Helpers for the emulated Sensirion sensor chips. On the I2C bus, these chips exchange 16-bit
// "words", each followed by a checksum byte. The drivers have a separate implementation of this
// format.

/**
 * Encodes words as the `length` bytes that a driver reads, padded with 0xff. Throws if there are no
 * words, because a chip that has nothing to send refuses the read.
 */
export function encodeResponse(words: readonly number[], length: number): Uint8Array {
  if (words.length === 0) refuse();

  const bytes = words.flatMap((word) => [word >> 8, word, checksumOf(word)]);
  return Uint8Array.from({ length }, (_, at) => bytes[at] ?? 0xff);
}

export function splitIntoWords(bytes: Buffer): number[] {
  return Array.from({ length: bytes.length / 2 }, (_, at) => bytes.readUInt16BE(2 * at));
}

/** Fails as a transfer does when the chip doesn't acknowledge it. */
export function refuse(): never {
  throw new Error("EREMOTEIO");
}

/** Decodes a received word from its three bytes. Throws if the checksum is wrong. */
export function checkWord([high = 0, low = 0, checksum]: readonly number[]): number {
  const word = (high << 8) | low;
  return checksum === checksumOf(word) ? word : refuse();
}

/**
 * Computes the CRC-8 from section 3.11 of the SCD4x datasheet, which has the polynomial x⁸ + x⁵ +
 * x⁴ + 1 (0x131) and the initial value 0xff.
 */
function checksumOf(word: number): number {
  let remainder = (word ^ 0xff00) << 8;
  for (let shift = 15; shift >= 0; shift--) {
    if (remainder & (0x100 << shift)) remainder ^= 0x131 << shift;
  }
  return remainder;
}
