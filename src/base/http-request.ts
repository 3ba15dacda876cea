import type { ClientRequest, IncomingHttpHeaders, RequestOptions } from "node:http";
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

/** A guess. */
const REQUEST_MS_MAX = 10 * SECOND_MS;
/** Longer replies are cut off. A guess. */
const REPLY_BYTES_MAX = 256 * 1024;
/** The codes of OpenSSL for a chain of certificates that ends at no trusted authority. */
const UNKNOWN_AUTHORITY = /^(?:UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)|SELF_SIGNED_CERT_IN_CHAIN)/;

/**
 * Sends a request with `node:http`, as `fetch` takes 6 MB of memory (measured). Does not follow
 * redirects. Rejects if there is no reply, with a reason in one line.
 */
export async function request(options: HttpRequest): Promise<HttpReply> {
  const { method, url, headers, body, timeoutMs = REQUEST_MS_MAX } = options;
  const isSecure = /^https:/i.test(url);
  const { request: start } = isSecure ? await import("node:https") : await import("node:http");
  const requestOptions: RequestOptions = {
    ...(isSecure && (await secureOptions(options))),
    method,
    headers: {
      "User-Agent": "watercooler",
      ...headers,
      ...(body === undefined ? {} : { "Content-Length": Buffer.byteLength(body) }),
    },
  };
  return new Promise((resolve, reject) => {
    const outgoing = start(url, requestOptions);
    const timeout = setTimeout(
      () => outgoing.destroy(new Error(`no answer in ${timeoutMs / SECOND_MS} s`)),
      timeoutMs,
    );
    outgoing.on("close", () => clearTimeout(timeout));
    outgoing.on("error", (error) => reject(new Error(reasonOf(error))));
    readReply(outgoing, resolve, reject);
    outgoing.end(body);
  });
}

/** Loaded at first use, because many offices send nothing out. */
async function secureOptions({ route }: HttpRequest): Promise<object> {
  if (route === undefined) return { agent: (await import("./network/proxy.ts")).httpsAgent };
  return { secureContext: (await import("./network/authorities.ts")).systemAuthorities() };
}

function readReply(
  outgoing: ClientRequest,
  resolve: (reply: HttpReply) => void,
  reject: (error: Error) => void,
): void {
  // Without a listener, such an answer would end the request with neither a reply nor an error.
  outgoing.on("upgrade", (_, socket) => {
    socket.destroy();
    reject(new Error("it changes the protocol"));
  });
  outgoing.on("response", (incoming) => {
    const chunks: Buffer[] = [];
    let length = 0;
    const done = () => {
      const { statusCode: status = 0, headers } = incoming;
      resolve({ status, headers, body: fromUtf8(Buffer.concat(chunks)) ?? "" });
    };
    incoming.on("data", (chunk: Buffer) => {
      length += chunk.length;
      if (length <= REPLY_BYTES_MAX) chunks.push(chunk);
      else incoming.destroy();
    });
    incoming.on("end", done);
    incoming.on("close", done);
    incoming.on("error", (error) => reject(new Error(reasonOf(error))));
  });
}

/** The reason of a failure in one line, without the address, which can contain a secret. */
export function reasonOf(error: unknown): string {
  const { code, message, cause } = error as NodeJS.ErrnoException;
  if (cause instanceof Error) return reasonOf(cause);
  if (code === "ECONNREFUSED") return "connection refused";
  if (code === "EHOSTUNREACH" || code === "ENETUNREACH") return "no network leads to it";
  if (code === "ETIMEDOUT") return "no answer";
  if (code === "ENOTFOUND" || code === "EAI_AGAIN") return "host name not found";
  if (UNKNOWN_AUTHORITY.test(code ?? "")) return "this Pi does not trust its certificate authority";
  return code ?? String(message ?? error).split("\n")[0] ?? "unknown reason";
}
