import { createReadStream } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { STATUS_CODES } from "node:http";
import { type Duplex, pipeline } from "node:stream";
import { visibleJson } from "../../base/text/visible-text.ts";
import { Encoded, encodedJson } from "../../feature/operation.ts";
import type { ProblemDocument } from "../schemas.ts";

/** A complete HTTP response as a value. Handlers return it, and `send` writes it. */
export interface HttpAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array;
  /** A file that `send` streams in place of the body. */
  readonly file?: FileOnDisk;
}

export interface FileOnDisk {
  readonly path: string;
  /** In bytes. */
  readonly length: number;
}

/**
 * Sent with every response, errors included. The page needs no inline scripts, other sites, frames
 * or referrer, so text from elsewhere that gets into it can't run. It may connect to any address,
 * because Pis are added and get new addresses while it is open.
 */
const CONTENT_POLICY =
  "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
  "object-src 'none'; connect-src http: https: ws: wss:; img-src http: https: data:";

const SECURITY_HEADERS: Readonly<Record<string, string>> = {
  "Content-Security-Policy": CONTENT_POLICY,
  "X-Content-Type-Options": "nosniff",
  "X-Frame-Options": "DENY",
  "Referrer-Policy": "no-referrer",
  "Cross-Origin-Resource-Policy": "same-origin",
};

/** The response for the result of an operation. Not cached, because it shows the current state. */
export function answerOf(result: unknown, status: number): HttpAnswer {
  const fresh = { "Cache-Control": "no-store" };
  if (status === 204) return { status, headers: fresh, body: "" };
  const { type, body, http } =
    result instanceof Encoded ? result : encodedJson(visibleJson(result), status);
  const headers = { "Content-Type": type, ...fresh, ...http.headers };
  return { status: http.status ?? status, headers, body, ...(http.file && { file: http.file }) };
}

export function send(request: IncomingMessage, response: ServerResponse, answer: HttpAnswer): void {
  const headers: Record<string, string | number> = { ...SECURITY_HEADERS, ...answer.headers };
  const isBodiless = answer.status === 304 || answer.status === 204;
  const body = typeof answer.body === "string" ? encoded(answer.body) : answer.body;
  if (!isBodiless) headers["Content-Length"] = (answer.file ?? body).length;
  response.writeHead(answer.status, headers);
  if (request.method === "HEAD" || isBodiless) response.end();
  else if (answer.file === undefined) response.end(body);
  else stream(answer.file, response);
}

/** Opens the file only when it is this response's turn, as one client can queue thousands. */
function stream({ path }: FileOnDisk, response: ServerResponse): void {
  // After an error, the pipeline has closed the file and the connection.
  const start = () => pipeline(createReadStream(path), response, () => {});
  if (response.socket === null) response.once("socket", start);
  else start();
}

/** The text as UTF-8. Node.js copies a string several times to send it, and ASCII is faster. */
function encoded(text: string): Uint8Array {
  return Buffer.from(text, Buffer.byteLength(text) === text.length ? "latin1" : "utf8");
}

/** Writes a response to a socket without a response object, and closes it. */
export function sendRaw(socket: Duplex, answer: HttpAnswer): void {
  if (!socket.writable) {
    socket.destroy();
    return;
  }
  const headers = {
    ...SECURITY_HEADERS,
    ...answer.headers,
    "Content-Length": String(Buffer.byteLength(answer.body)),
    Connection: "close",
  };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  const status = `HTTP/1.1 ${answer.status} ${STATUS_CODES[answer.status] ?? "Error"}`;
  socket.write([status, ...lines, "", ""].join("\r\n"));
  socket.end(answer.body, () => socket.destroy());
}

/** An error response (RFC 9457). `detail` tells a person what to do next. */
export function problem(
  status: number,
  detail: string,
  headers: Readonly<Record<string, string>> = {},
  errors?: ProblemDocument["errors"],
): HttpAnswer {
  const title = STATUS_CODES[status] ?? "Error";
  const document: ProblemDocument = {
    type: "about:blank",
    status,
    title,
    detail,
    ...(errors && { errors }),
  };
  return {
    status,
    headers: {
      "Content-Type": "application/problem+json",
      "Cache-Control": "no-store",
      ...headers,
    },
    body: `${visibleJson(document)}\n`,
  };
}
