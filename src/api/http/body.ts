import type { IncomingMessage } from "node:http";
import { concatBytes, fromUtf8 } from "../../base/bytes/bytes.ts";
import { oncePer } from "../../base/once-per.ts";
import { err, ok, type Result } from "../../base/result.ts";
import type { HttpAnswer } from "./answer.ts";
import { problem } from "./answer.ts";

const BODY_BYTES_MAX = 64 * 1024;
/** Changes are checked as a whole. This is enough for 1,000 rules with their signatures. */
const CHANGES_BYTES_MAX = 512 * 1024;
/**
 * How much of a longer body is read and ignored, so that the client sees the error instead of a
 * closed connection. A guess.
 */
const DRAIN_BYTES_MAX = 1024 * 1024;

function bytesMax({ url = "" }: IncomingMessage): number {
  return url.startsWith("/v1/changes") ? CHANGES_BYTES_MAX : BODY_BYTES_MAX;
}

/** True if the Content-Length header is over the limit. */
export function isDeclaredTooLong(request: IncomingMessage): boolean {
  return Number(request.headers["content-length"] ?? 0) > bytesMax(request);
}

export function tooLong(request: IncomingMessage): HttpAnswer {
  return problem(413, `the body is longer than ${bytesMax(request)} bytes: send less at a time`, {
    Connection: "close",
  });
}

/** Reads and ignores the rest of a body. Closes the connection after DRAIN_BYTES_MAX. */
export function discard(request: IncomingMessage): void {
  let length = 0;
  request.on("data", (chunk: Buffer) => {
    length += chunk.length;
    if (length > DRAIN_BYTES_MAX) request.destroy();
  });
}

/** The request's JSON, or the error to answer with: 415, 413 or 400. */
export async function readJson(request: IncomingMessage): Promise<Result<unknown, HttpAnswer>> {
  const [type = ""] = (request.headers["content-type"] ?? "").split(";");
  if (!/^application\/(?:[\w.-]+\+)?json$/i.test(type.trim())) {
    return err(problem(415, "send JSON, with the header Content-Type: application/json"));
  }
  if (request.headers["content-encoding"] !== undefined) {
    return err(problem(415, "send the body without Content-Encoding"));
  }
  const bytes = await readBytes(request);
  if (bytes === "too long") return err(tooLong(request));
  if (bytes === "cut off") return err(problem(400, "the body is incomplete"));
  const text = fromUtf8(bytes);
  if (text === undefined) return err(problem(400, "the body is not UTF-8"));
  try {
    return ok(JSON.parse(text));
  } catch (error) {
    return err(problem(400, `the body is not JSON: ${(error as Error).message}`));
  }
}

type Body = Uint8Array | "too long" | "cut off";

/** A body can be read only once, but both the check of its signature and the route need it. */
export const readBytes = oncePer(collect);

function collect(request: IncomingMessage): Promise<Body> {
  return new Promise((resolve) => {
    const chunks: Uint8Array[] = [];
    let length = 0;
    request.on("data", (chunk: Buffer) => {
      length += chunk.length;
      if (length <= bytesMax(request)) chunks.push(chunk);
      else chunks.length = 0;
      if (length > DRAIN_BYTES_MAX) {
        request.pause();
        resolve("too long");
      }
    });
    request.on("end", () => resolve(length > bytesMax(request) ? "too long" : concatBytes(chunks)));
    request.on("close", () => resolve("cut off"));
    request.on("error", () => resolve("cut off"));
  });
}
