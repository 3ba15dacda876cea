// Reads an input file that the user has named, with limits on its size and on the time to wait.

import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";
import { type Millis, SECOND_MS } from "../time/time.ts";

/** A program that writes into a pipe may pause for this long. */
const SILENCE_MS_MAX = 3 * SECOND_MS;
const PAUSE_MS: Millis = 10;
const CHUNK_BYTES = 64 * 1024;

/**
 * Reads a regular file, or a pipe such as `<(command)`. Unlike `readFileSync`, it doesn't block
 * forever if nothing is written to the pipe.
 *
 * Throws an error with a `code`: one from the file system, EFBIG if there are more than `bytesMax`
 * bytes, or ETIMEDOUT if a pipe stays silent.
 */
export function readInput(path: string, bytesMax: number): Buffer {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const isPipe = fstatSync(file).isFIFO();
    const chunks: Buffer[] = [];
    let length = 0;
    let silentMs = 0;

    while (length <= bytesMax) {
      const chunk = readChunk(file);
      // A pipe also reads as empty before its writer has opened it, which isn't the end.
      const isEnd = chunk?.length === 0 && (length > 0 || !isPipe);
      if (isEnd) return Buffer.concat(chunks);

      if (chunk === undefined || chunk.length === 0) {
        if (silentMs >= SILENCE_MS_MAX)
          throw errorWithCode("ETIMEDOUT", "nothing is being written to this pipe");
        // Sleep synchronously before trying again.
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS);
        silentMs += PAUSE_MS;
        continue;
      }

      silentMs = 0;
      length += chunk.length;
      chunks.push(chunk);
    }
    throw errorWithCode("EFBIG", `more than ${bytesMax} bytes`);
  } finally {
    closeSync(file);
  }
}

/** Returns the next chunk, or undefined if the file is an open pipe that has no data yet. */
function readChunk(file: number): Buffer | undefined {
  const chunk = Buffer.alloc(CHUNK_BYTES);
  try {
    return chunk.subarray(0, readSync(file, chunk));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EAGAIN") return undefined;
    throw error;
  }
}

function errorWithCode(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}
