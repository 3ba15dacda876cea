import type { IncomingHttpHeaders } from "node:http";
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

/**
 * Sends a request on a connection of its own. Does not follow redirects. Rejects if there is no
 * reply, with a reason in one line.
 */
export async function request(options: HttpRequest): Promise<HttpReply> {
  const { method, headers, body = null, route, timeoutMs = REQUEST_MS_MAX } = options;
  // Loaded at first use, because many offices send nothing out.
  const { createDispatcher } = await import("./network/dispatcher.ts");
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), timeoutMs);
  const dispatcher = createDispatcher({ signal: late.signal, route });

  try {
    const url = new URL(options.url);
    const reply = await dispatcher.request({
      method,
      origin: url.origin,
      path: url.pathname + url.search,
      headers: { "User-Agent": "watercooler", ...loginHeader(url), ...headers },
      body,
      signal: late.signal,
    });
    const text = WITHOUT_BODY.includes(reply.statusCode) ? "" : await limitedText(reply.body);
    return { status: reply.statusCode, headers: joined(reply.headers), body: text };
  } catch (error) {
    const isLate = late.signal.aborted;
    throw new Error(isLate ? `no answer in ${timeoutMs / SECOND_MS} s` : reasonOf(error));
  } finally {
    clearTimeout(timer);
    await dispatcher.destroy();
  }
}

/** The header for the `user:password@` of a URL, which undici ignores. */
export function loginHeader(url: URL): Record<string, string> {
  const { auth } = urlToHttpOptions(url);
  return auth ? { Authorization: `Basic ${Buffer.from(auth).toString("base64")}` } : {};
}

/** A repeated header arrives as a list, and callers expect a text. */
function joined(headers: IncomingHttpHeaders): IncomingHttpHeaders {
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
