import { err, ok, type Result } from "../result.ts";
import { fromUtf8, utf8 } from "./bytes.ts";

// Writes and reads varints, and blocks of bytes with their length in front.

/**
 * Thrown by readers. `attempt` converts it to a result. It does not extend Error, because the stack
 * trace makes rejecting an invalid frame 3.5 times slower. Measured.
 */
export class Malformed {
  constructor(readonly message: string) {}
}

const VARINT_BYTES_MAX = 8;

/** Initial size of a buffer. Most frames are shorter. */
const BUFFER_BYTES = 1_024;
const FREE_BUFFERS_MAX = 8;

/** Up to this length a loop is faster than a call of the built-in function. Measured. */
const LOOP_BYTES_MAX = 64;

const SHORT_ASCII = /^[ -~]{0,64}$/;
const NOTHING = new Uint8Array();

/** Buffers for reuse. Allocating one takes longer than filling it. Measured. */
const freeBuffers: Uint8Array[] = [];

/** A growing buffer. Do not use it after `finish`. */
export class ByteWriter {
  private bytes = freeBuffers.pop() ?? new Uint8Array(BUFFER_BYTES);
  private length = 0;

  /** Writes a whole number in [0, 2^53). */
  varint(value: number): void {
    let rest = value;
    while (rest >= 0x80) {
      this.byte((rest % 0x80) | 0x80);
      rest = Math.floor(rest / 0x80);
    }
    this.byte(rest);
  }

  block(bytes: Uint8Array): void {
    this.varint(bytes.length);
    this.reserve(bytes.length);
    this.bytes.set(bytes, this.length);
    this.length += bytes.length;
  }

  /** Writes a block of UTF-8. Names are short and ASCII, and a loop is faster for them. */
  text(value: string): void {
    if (!SHORT_ASCII.test(value)) return this.block(utf8(value));

    this.varint(value.length);
    this.reserve(value.length);
    for (let at = 0; at < value.length; at++) this.bytes[this.length++] = value.charCodeAt(at);
  }

  byte(value: number): void {
    this.reserve(1);
    this.bytes[this.length++] = value;
  }

  /** Writes a nested record, then its length in front of it. */
  nested(put: (writer: ByteWriter) => void): void {
    this.byte(0);
    const start = this.length;
    put(this);
    const size = this.length - start;
    // Most records are shorter than 128 bytes, and their length fits into the one byte.
    let more = 0;
    for (let rest = size; rest >= 0x80; rest = Math.floor(rest / 0x80)) more += 1;
    if (more > 0) {
      this.reserve(more);
      this.bytes.copyWithin(start + more, start, this.length);
    }
    this.length = start - 1;
    this.varint(size);
    this.length += size;
  }

  /** Reads what was written so far. */
  reader(): ByteReader {
    return new ByteReader(this.bytes.subarray(0, this.length));
  }

  finish(): Uint8Array {
    const written = this.bytes.slice(0, this.length);
    this.recycle();
    return written;
  }

  private recycle(): void {
    if (this.bytes.length === BUFFER_BYTES && freeBuffers.length < FREE_BUFFERS_MAX)
      freeBuffers.push(this.bytes);
    this.bytes = NOTHING;
    this.length = 0;
  }

  private reserve(more: number): void {
    if (this.length + more <= this.bytes.length) return;
    const size = Math.max(this.bytes.length * 2, this.length + more, BUFFER_BYTES);
    const grown = new Uint8Array(size);
    grown.set(this.bytes.subarray(0, this.length));
    this.bytes = grown;
  }
}

export class ByteReader {
  private at = 0;
  /** The end of the current record. */
  private end: number;

  constructor(private readonly bytes: Uint8Array) {
    this.end = bytes.length;
  }

  get done(): boolean {
    return this.at >= this.end;
  }

  /** A whole number in [0, max]. */
  varint(max = Number.MAX_SAFE_INTEGER): number {
    let value = 0;
    let scale = 1;
    for (let count = 0; count < VARINT_BYTES_MAX; count++) {
      if (this.at >= this.end) throw new Malformed("ends inside a number");
      const byte = this.bytes[this.at++] as number;
      if (byte < 0x80) {
        value += byte * scale;
        if (value > max) throw new Malformed(`a number over ${max}`);
        return value;
      }
      value += (byte & 0x7f) * scale;
      scale *= 0x80;
    }
    throw new Malformed("a number over 8 bytes");
  }

  block(): Uint8Array {
    const from = this.skipBlock();
    return this.bytes.subarray(from, this.at);
  }

  /**
   * A copy, so that a small value does not keep the whole frame in memory. slice() would be a view,
   * if the input is a Buffer.
   */
  copy(min: number, max: number): Uint8Array {
    const from = this.skipBlock();
    const length = this.at - from;
    if (length < min || length > max) throw new Malformed("the length of a field");
    const copy = new Uint8Array(length);
    if (length > LOOP_BYTES_MAX) copy.set(this.bytes.subarray(from, this.at));
    else for (let at = 0; at < length; at++) copy[at] = this.bytes[from + at] as number;
    return copy;
  }

  /** Copies a block into `target`, which must have exactly its length. */
  fill(target: Uint8Array): void {
    const from = this.skipBlock();
    if (this.at - from !== target.length) throw new Malformed("the length of a field");
    for (let at = 0; at < target.length; at++) target[at] = this.bytes[from + at] as number;
  }

  /** A block that shares its memory with the whole, for a caller who keeps both. */
  view(max: number): Uint8Array {
    const from = this.skipBlock();
    if (this.at - from > max) throw new Malformed("the length of a field");
    return this.bytes.subarray(from, this.at);
  }

  text(max: number): string {
    const from = this.skipBlock();
    if (this.at - from > max) throw new Malformed(`a text over ${max} bytes`);
    const text =
      shortAscii(this.bytes, from, this.at) ?? fromUtf8(this.bytes.subarray(from, this.at));
    if (text === undefined) throw new Malformed("a text that is not UTF-8");
    return text;
  }

  /** Reads a nested record in place. */
  nested<T>(get: (reader: ByteReader) => T): T {
    const outerEnd = this.end;
    const from = this.skipBlock();
    this.end = this.at;
    this.at = from;
    const value = get(this);
    this.at = this.end;
    this.end = outerEnd;
    return value;
  }

  skip(wire: number): void {
    if (wire === 0) this.varint();
    else if (wire === 2) this.skipBlock();
    else throw new Malformed(`wire type ${wire}`);
  }

  private skipBlock(): number {
    const length = this.varint();
    if (length > this.end - this.at) throw new Malformed("a length beyond the end");
    const from = this.at;
    this.at += length;
    return from;
  }
}

/** Decodes names faster than a TextDecoder. Undefined for a long text, or one that is not ASCII. */
function shortAscii(bytes: Uint8Array, from: number, to: number): string | undefined {
  if (to - from > LOOP_BYTES_MAX) return undefined;
  const codes = new Array<number>(to - from);
  for (let at = from; at < to; at++) {
    const code = bytes[at] as number;
    if (code >= 0x80) return undefined;
    codes[at - from] = code;
  }
  return String.fromCharCode(...codes);
}

/** Runs a reader on untrusted bytes. Returns an error if they are malformed. */
export function attempt<T>(read: () => T): Result<T> {
  try {
    return ok(read());
  } catch (error) {
    if (error instanceof Malformed) return err(error.message);
    throw error;
  }
}
