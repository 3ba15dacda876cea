// Works out the URL at which a command reaches a node's HTTP API.

import { EXIT, ExitError } from "#base/exit";

export const API_PORT = 8080;
export const NODE_DEFAULT = `http://127.0.0.1:${API_PORT}`;

/**
 * Converts `host`, `host:port` or a URL into the base URL of a node's API, without a trailing
 * slash. The port defaults to 8080 for a host, and to the scheme's standard port for a URL. Throws
 * an ExitError if the address is invalid.
 */
export function nodeUrl(text: string): string {
  const isUrl = /^[a-z][a-z0-9+.-]*:\/\//i.test(text);
  try {
    const url = new URL(isUrl ? text : `http://${text}`);
    const hasExtraParts = url.username !== "" || url.search !== "" || url.hash !== "";
    if (!/^https?:$/.test(url.protocol) || hasExtraParts) throw new Error("not the URL of an API");

    if (!isUrl && !/:\d+$/.test(text)) url.port = String(API_PORT);
    return `${url.origin}${url.pathname}`.replace(/\/+$/, "");
  } catch {
    const examples = "Use HOST, HOST:PORT or http://HOST:PORT.";
    throw new ExitError(EXIT.usage, `"${text}" is not a valid address for a Pi. ${examples}`);
  }
}

/** Converts `api.listen` into the `host:port` at which this machine reaches its own node. */
export function localNode(listen: string): string {
  // Use IPv4 even for "[::]", which accepts both versions, because IPv6 may be turned off.
  return listen.replace(/^(?:0\.0\.0\.0|\[::\]):/, "127.0.0.1:");
}
