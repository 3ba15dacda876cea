// Outgoing HTTPS through the proxy in `https_proxy`. Node.js 20 has no support for it, and the
// agent of undici would cost 6 MB.

import { request as askPlain } from "node:http";
import { Agent, request as askSecure, type RequestOptions } from "node:https";
import { isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect } from "node:tls";
import { urlToHttpOptions } from "node:url";
import { addressOf } from "../id.ts";
import { canonicalAddress, isInSubnet } from "../ip.ts";
import { SECOND_MS } from "../time/time.ts";
import { systemAuthorities } from "./authorities.ts";
import { isOnOwnNetwork } from "./listen.ts";
import { isPrivateAddress, PRIVATE_DOMAIN } from "./private-networks.ts";

/** Shorter than the limit of a request, so that the error names the proxy. */
const TUNNEL_MS_MAX = 8 * SECOND_MS;
/** As in the default agent of Node.js. */
const IDLE_MS_MAX = 5 * SECOND_MS;

type Variables = Readonly<Record<string, string | undefined>>;

/** A failure of the proxy. Its message has no address or password, so people may see it. */
export class ProxyFailure extends Error {}

/**
 * The value of `https_proxy`, if a connection to this host (without brackets) must use it.
 * Undefined for hosts in the local network, and for those in `no_proxy`.
 */
export function proxyFor(host: string, port: number, env: Variables): string | undefined {
  const proxy = env.https_proxy || env.HTTPS_PROXY;
  if (!proxy) return undefined;

  const name = canonicalAddress(host).replace(/\.$/, "");
  const exceptions = (env.no_proxy || env.NO_PROXY || "").toLowerCase().split(/[\s,]+/);
  const isDirect = isLocal(name) || exceptions.some((one) => isException(one, name, port));
  return isDirect ? undefined : proxy;
}

function isLocal(host: string): boolean {
  if (isIP(host) === 0) return !host.includes(".") || PRIVATE_DOMAIN.test(host);
  return isPrivateAddress(host) || isOnOwnNetwork(host);
}

/** An entry is `*`, a subnet, an address, or a domain with all its names. It can have a port. */
function isException(entry: string, host: string, port: number): boolean {
  if (entry === "*" || isInSubnet(host, entry) || entry === addressOf(host, port)) return true;
  if (isIP(host) !== 0) return canonicalAddress(entry.replace(/^\[(.*)\]$/, "$1")) === host;

  const domain = entry.replace(/^\*?\./, "");
  return [`.${host}`, `.${host}:${port}`].some((name) => name.endsWith(`.${domain}`));
}

/**
 * A connection to a host (without brackets) through the proxy, for TLS. Undefined if this host
 * needs no proxy. Rejects with a `ProxyFailure`.
 */
export async function tunnelTo(host: string, port: number): Promise<Socket | undefined> {
  const proxy = proxyFor(host, port, process.env);
  if (proxy === undefined) return undefined;

  const request = startTunnel(proxy, addressOf(host, port));
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => request.destroy(new Error("too late")), TUNNEL_MS_MAX);
    request.on("error", ({ code = "no answer" }: NodeJS.ErrnoException) => {
      clearTimeout(late);
      reject(new ProxyFailure(`the proxy in https_proxy fails: ${code}`));
    });
    request.on("connect", ({ statusCode = 0 }, socket) => {
      clearTimeout(late);
      if (statusCode >= 200 && statusCode < 300) return resolve(socket);
      socket.destroy();
      reject(new ProxyFailure(`the proxy in https_proxy refuses it with HTTP ${statusCode}`));
    });
    request.end();
  });
}

function startTunnel(proxy: string, target: string) {
  try {
    const url = new URL(proxy.includes("://") ? proxy : `http://${proxy}`);
    const { auth, ...server } = urlToHttpOptions(url);
    const login = auth && {
      "Proxy-Authorization": `Basic ${Buffer.from(auth).toString("base64")}`,
    };
    const headers = { Host: target, ...login };
    const options = { ...server, method: "CONNECT", path: target, headers, agent: false };
    if (url.protocol !== "https:") return askPlain(options);

    // Without a name, Node.js would check the proxy's certificate against the Host header.
    const servername = isIP(server.hostname ?? "") === 0 ? url.hostname : "";
    const secure = { ...options, servername, secureContext: systemAuthorities() };
    return askSecure(secure);
  } catch {
    throw new ProxyFailure("https_proxy must be a URL such as http://proxy.example.com:3128");
  }
}

class ProxyingAgent extends Agent {
  override createConnection(
    options: RequestOptions,
    done: (error: Error | null, socket?: Duplex) => void,
  ): undefined {
    const host = options.host ?? "";
    const port = Number(options.port);
    const { servername } = options;
    tunnelTo(host, port)
      .then((socket) =>
        connect({ host, port, servername, socket, secureContext: systemAuthorities() }),
      )
      .then((socket) => done(null, socket), done);
  }
}

/** For `node:https` and `ws`: trusts the system's authorities, and follows `https_proxy`. */
export const httpsAgent: Agent = new ProxyingAgent({ keepAlive: true, timeout: IDLE_MS_MAX });
