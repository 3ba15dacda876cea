import type { FastifyInstance, FastifyRequest } from "fastify";
import { fromUtf8 } from "#base/bytes/bytes";
import { Refused } from "#feature/operation";

export const SEND_JSON = "send JSON, with the header Content-Type: application/json";

/** Leaves bodies as bytes, because a signature covers those, and is checked before parsing. */
export function keepBodiesRaw(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
}

export function bytesOf({ body }: FastifyRequest): Uint8Array {
  return body instanceof Uint8Array ? body : new Uint8Array();
}

/** The request's JSON. Throws `Refused` with 415 or 400. */
export function jsonOf(request: FastifyRequest): unknown {
  if (!/^application\/(?:[\w.-]+\+)?json$/.test(request.mediaType ?? "")) {
    throw new Refused(415, SEND_JSON);
  }
  if (request.headers["content-encoding"] !== undefined) {
    throw new Refused(415, "send the body without Content-Encoding");
  }

  const text = fromUtf8(bytesOf(request));
  if (text === undefined) throw new Refused(400, "the body is not UTF-8");
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new Refused(400, `the body is not JSON: ${(error as Error).message}`);
  }
}
