// Parses the bodies of API requests, with error messages that tell the client what to fix.

import type { FastifyInstance, FastifyRequest } from "fastify";
import { decodeText, encodingOfContentType } from "#base/text/decode-text";
import { type Operation, Refused } from "#feature/operation";

/** The size of the largest body, unless an operation allows more. */
export const BODY_BYTES_MAX = 64 * 1024;
export const SEND_JSON =
  'Send the request body as JSON, with the header "Content-Type: application/json".';
const NAME_ENCODING =
  "Convert it to UTF-8, or name its encoding in a header such as " +
  '"Content-Type: text/plain; charset=windows-1252".';

/** Makes Fastify keep bodies as bytes, so that only operations that expect a body parse one. */
export function keepBodiesRaw(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
}

function bytesOf({ body }: FastifyRequest): Uint8Array {
  return body instanceof Uint8Array ? body : new Uint8Array();
}

/**
 * Parses a JSON body. If the operation also accepts plain text, any other body goes to its
 * converter, `bodyOfText`. Throws `Refused` with status 415 for an unsupported type, or 400 for
 * invalid content.
 */
export function parseBody(request: FastifyRequest, { bodyOfText, repairJson }: Operation): unknown {
  const isJson = /^application\/(?:[\w.-]+\+)?json$/.test(request.mediaType ?? "");
  if (!isJson && bodyOfText === undefined) throw new Refused(415, SEND_JSON);
  if (request.headers["content-encoding"] !== undefined) {
    throw new Refused(
      415,
      "Compressed requests aren't supported. Send the body without Content-Encoding.",
    );
  }

  const text = decodeText(bytesOf(request), encodingOfContentType(request.headers["content-type"]));
  if (text === undefined) {
    const advice = isJson ? "Send JSON as UTF-8." : NAME_ENCODING;
    throw new Refused(400, `Some characters in the request body can't be read. ${advice}`);
  }

  // Accept any content type as text, because curl and wget label every body as a form.
  if (!isJson) return bodyOfText?.(text);

  try {
    return JSON.parse(repairJson?.(text) ?? text);
  } catch (error) {
    // Only pass on the position. The parser's message can quote the body, which may contain a
    // password.
    const [place = ""] = / at position \d+/.exec((error as Error).message) ?? [];
    throw new Refused(
      400,
      `The request body contains invalid JSON${place}. Check the quotes, commas and brackets.`,
    );
  }
}
