// Decides which connections go through `https_proxy`. We don't use undici's `EnvHttpProxyAgent`,
// because it doesn't support subnets, and would send requests for local addresses to the proxy.

import { isIP } from "node:net";
import { addressOf } from "../id.ts";
import { canonicalAddress, isInSubnet } from "../ip.ts";
import { DiagnosisError } from "../problems/diagnosis.ts";
import { isOnOwnNetwork } from "./listen.ts";
import { isPrivateAddress, isTailnetHost, PRIVATE_DOMAIN } from "./private-networks.ts";

const HTTPS_PORT = 443;

type Variables = Readonly<Record<string, string | undefined>>;

/** A failure of the proxy. Its message has no address or password, so people may see it. */
export class ProxyFailure extends DiagnosisError {}

/**
 * Returns the value of `https_proxy` if a connection to this host (without brackets) must use it.
 * Returns undefined for hosts on the local network, and for those in `no_proxy`.
 */
export function proxyFor(host: string, port: number, env: Variables): string | undefined {
  const proxy = env.https_proxy || env.HTTPS_PROXY;
  if (!proxy) return undefined;

  const name = canonicalAddress(host).replace(/\.$/, "");
  const exceptions = (env.no_proxy || env.NO_PROXY || "").toLowerCase().split(/[\s,]+/);
  const isDirect = isLocal(name) || exceptions.some((entry) => isException(entry, name, port));
  return isDirect ? undefined : proxy;
}

function isLocal(host: string): boolean {
  if (isTailnetHost(host)) return true;
  if (isIP(host) === 0) return !host.includes(".") || PRIVATE_DOMAIN.test(host);
  return isPrivateAddress(host) || isOnOwnNetwork(host);
}

/**
 * Whether an entry of `no_proxy` matches a host. An entry is `*`, a subnet, an address, or a domain
 * including its subdomains. Addresses and domains can have a port.
 */
function isException(entry: string, host: string, port: number): boolean {
  if (entry === "*" || isInSubnet(host, entry) || entry === addressOf(host, port)) return true;
  if (isIP(host) !== 0) return canonicalAddress(entry.replace(/^\[(.*)\]$/, "$1")) === host;

  const domain = entry.replace(/^\*?\./, "");
  return [`.${host}`, `.${host}:${port}`].some((name) => name.endsWith(`.${domain}`));
}

/** Returns the proxy for a TLS URL, if it needs one. Throws `ProxyFailure` for an invalid proxy. */
export function proxyUrlFor({ hostname, port }: URL): URL | undefined {
  const proxy = proxyFor(hostname.replace(/^\[|\]$/g, ""), Number(port || HTTPS_PORT), process.env);
  if (proxy === undefined) return undefined;

  const address = proxy.includes("://") ? proxy : `http://${proxy}`;
  if (/^https?:/i.test(address) && URL.canParse(address)) return new URL(address);
  throw new ProxyFailure({
    code: "proxy-invalid",
    values: {},
    text: "https_proxy must be a URL such as http://proxy.example.com:3128",
  });
}
