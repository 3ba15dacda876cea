import { Agent, type IncomingHttpHeaders, type IncomingMessage, request as open } from "node:http";
import { urlToHttpOptions } from "node:url";
import { fromUtf8 } from "./bytes/bytes.ts";
import { type Millis, SECOND_MS } from "./time/time.ts";

export interface HttpRequest {
  readonly method: "GET" | "POST";
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** For the whole request, with the DNS lookup. Default: 10 s. */
  readonly timeoutMs?: Millis;
  /** "direct" is for devices, which no proxy can reach. Default: HTTPS follows `https_proxy`. */
  readonly route?: "direct";
}

export interface HttpReply {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

const REQUEST_MS_MAX = 10 * SECOND_MS;
/** Longer replies are cut off. */
const REPLY_BYTES_MAX = 256 * 1024;

/** The reason for a connection that the other side has ended without an answer. */
export const CONNECTION_CLOSED = "connection closed unexpectedly";
/**
 * The reasons for the error codes of the system, OpenSSL and our client libraries. The phrases are
 * those of diagnoses.json, repeated here so that small processes need not load the catalogues.
 */
const REASONS: readonly (readonly [code: RegExp, reason: string])[] = [
  [/^ECONNREFUSED$/, "connection refused"],
  [/^E(HOST|NET)(UNREACH|DOWN)$|^EADDRNOTAVAIL$/, "no route to host"],
  [/^(ENOTFOUND|EAI_\w+|ETIMEOUT)$/, "host name not found"],
  [/^ETIMEDOUT$|_TIMEOUT$/, "no answer"],
  [/^E(PERM|ACCES)$/, "blocked by this Pi's firewall"],
  [/^E(CONNRESET|CONNABORTED|CONNECTION|PIPE)$/, CONNECTION_CLOSED],
  [/^UND_ERR_(SOCKET|RES_CONTENT_LENGTH_MISMATCH)$|^PEER_|^TRANSPORT_/, CONNECTION_CLOSED],
  [/^HPE_/, "an invalid answer"],
  [/^UNABLE_TO_(VERIFY|GET_ISSUER)|_IN_CHAIN$/, "this Pi does not trust its certificate authority"],
  [/^DEPTH_ZERO_SELF_SIGNED/, "its certificate is self-signed, so this Pi does not trust it"],
  [
    /^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/,
    "its certificate has expired, or this Pi's clock is wrong",
  ],
  [/^ERR_TLS_CERT_ALTNAME_INVALID$/, "its certificate is for a different host name"],
  [/^ERR_SSL_|^EPROTO$/, "the TLS handshake failed, so this port may not use TLS"],
];

/** Some devices give these a length all the same, and undici then misses the body. */
const WITHOUT_BODY: readonly number[] = [204, 304];

/** Unlike Node's global agent, this one keeps no connections open and never uses a proxy. */
const plainAgent = new Agent();

interface Outgoing extends Omit<HttpRequest, "url" | "timeoutMs"> {
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/**
 * Sends a request on a connection of its own. Does not follow redirects. Rejects if there is no
 * reply, with a reason in one line.
 */
export async function request(options: HttpRequest): Promise<HttpReply> {
  const { timeoutMs = REQUEST_MS_MAX } = options;
  const send = /^http:/i.test(options.url) ? sendPlain : await loadTlsSender();
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), timeoutMs);

  try {
    const url = new URL(options.url);
    const headers = { "User-Agent": "watercooler", ...loginHeader(url), ...options.headers };
    const reply = await send(url, { ...options, headers, signal: late.signal });

    // A body without a length seems complete when the time limit closes its connection.
    late.signal.throwIfAborted();
    return reply;
  } catch (error) {
    const isLate = late.signal.aborted;
    throw new Error(isLate ? `no answer in ${timeoutMs / SECOND_MS} s` : reasonOf(error));
  } finally {
    clearTimeout(timer);
  }
}

/** Plain HTTP needs no proxy, so a Pi that only talks to plugs saves the memory for undici. */
async function sendPlain(url: URL, outgoing: Outgoing): Promise<HttpReply> {
  const { method, headers, body, signal } = outgoing;
  const sent = open(url, { method, headers, signal, agent: plainAgent });

  try {
    const reply = await new Promise<IncomingMessage>((resolve, reject) => {
      sent.on("response", resolve).on("error", reject);
      // If a device answers by switching protocols, the request closes without an error.
      sent.on("close", () => reject(CONNECTION_CLOSED));
      // Node.js only adds this header by itself for methods that usually have a body.
      if (body !== undefined) sent.setHeader("Content-Length", Buffer.byteLength(body));
      sent.end(body);
    });
    return await readReply(reply.statusCode ?? 0, reply.headersDistinct, reply);
  } finally {
    sent.destroy();
  }
}

/** Loads undici at first use, because many offices send nothing out. */
async function loadTlsSender(): Promise<typeof sendPlain> {
  const { createDispatcher } = await import("./network/dispatcher.ts");

  return async (url, { method, headers, body = null, route, signal }) => {
    const dispatcher = createDispatcher({ signal, route });
    try {
      const target = { origin: url.origin, path: url.pathname + url.search };
      const reply = await dispatcher.request({ ...target, method, headers, body, signal });
      return await readReply(reply.statusCode, reply.headers, reply.body);
    } finally {
      await dispatcher.destroy();
    }
  };
}

async function readReply(
  status: number,
  headers: NodeJS.Dict<string | string[]>,
  body: AsyncIterable<Buffer>,
): Promise<HttpReply> {
  const text = WITHOUT_BODY.includes(status) ? "" : await limitedText(body);
  return { status, headers: joined(headers), body: text };
}

/** The header for the `user:password@` of a URL, which undici ignores. */
export function loginHeader(url: URL): Record<string, string> {
  const { auth } = urlToHttpOptions(url);
  return auth ? { Authorization: `Basic ${Buffer.from(auth).toString("base64")}` } : {};
}

/** A repeated header arrives as a list, and callers expect a text. */
function joined(headers: NodeJS.Dict<string | string[]>): IncomingHttpHeaders {
  const pairs = Object.entries(headers).map(([name, value]) => [name, [value].flat().join(", ")]);
  return Object.fromEntries(pairs);
}

async function limitedText(body: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of body) {
    length += chunk.length;
    if (length > REPLY_BYTES_MAX) break;
    chunks.push(chunk);
  }
  return fromUtf8(Buffer.concat(chunks)) ?? "";
}

/** The reason of a failure in one line, without the address, which can contain a secret. */
export function reasonOf(error: unknown): string {
  const { name, code, message, cause } = error as NodeJS.ErrnoException;
  if (cause instanceof Error) return reasonOf(cause);
  if (name === "AbortError" || name === "TimeoutError") return "no answer";
  // A numeric code, such as that of a DOMException, would tell the user nothing.
  if (typeof code === "string") return REASONS.find(([codes]) => codes.test(code))?.[1] ?? code;
  return String(message ?? error).split("\n")[0] ?? "unknown reason";
}
