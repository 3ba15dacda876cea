// Reads large files, such as backups and packages, with little memory.

import { createReadStream } from "node:fs";

/**
 * A part's memory is only freed by the next garbage collection, and parts hardly bring that closer,
 * because they are outside the heap. With the default of 64 KiB, a download needs over 20 MiB.
 */
const PART_BYTES = 16 * 1024;

/**
 * Unlike a stream, this only opens the file when the first part is requested, so a download that
 * ends before it has begun leaves no file open.
 */
export async function* readInParts(path: string): AsyncGenerator<Buffer> {
  yield* createReadStream(path, { highWaterMark: PART_BYTES });
}
