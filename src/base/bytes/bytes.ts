// Helpers that compare and join byte arrays, and convert them to and from text.

import { type BytesCoder, base64urlnopad, hex } from "@scure/base";
import { tryOrUndefined } from "../result.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true });

export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Decodes UTF-8. Returns undefined for invalid bytes. */
export function fromUtf8(bytes: Uint8Array): string | undefined {
  return tryOrUndefined(() => decoder.decode(bytes));
}

/** Truncates a text to at most `bytesMax` bytes of UTF-8, without splitting a character. */
export function cutToBytes(text: string, bytesMax: number): string {
  const { read } = new TextEncoder().encodeInto(text, new Uint8Array(bytesMax));
  return text.slice(0, read);
}

/** Compares byte by byte, for sorting. If one array is a prefix of the other, it sorts first. */
export function compareBytes(left: Uint8Array, right: Uint8Array): number {
  const shared = Math.min(left.length, right.length);
  for (let index = 0; index < shared; index++) {
    const difference = (left[index] as number) - (right[index] as number);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

export function equalBytes(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && compareBytes(left, right) === 0;
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let offset = 0;
  for (const part of parts) {
    joined.set(part, offset);
    offset += part.length;
  }
  return joined;
}

/**
 * Decodes lower-case hexadecimal, or returns undefined if the text is invalid. Upper case is
 * rejected, so that each key has only one spelling.
 */
export function fromHex(text: string): Uint8Array | undefined {
  return /[A-F]/.test(text) ? undefined : tryDecode(hex, text);
}

/** Decodes base64url without padding. Returns undefined unless the encoding is canonical. */
export function fromBase64url(text: string): Uint8Array | undefined {
  return tryDecode(base64urlnopad, text);
}

/** Decodes an untrusted text. Returns undefined if it is invalid. */
export function tryDecode(coder: BytesCoder, text: string): Uint8Array | undefined {
  return tryOrUndefined(() => coder.decode(text));
}
