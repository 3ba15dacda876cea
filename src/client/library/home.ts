// Decides how a program connects to the address that it has passed to `connect`, and which
// certificate it trusts there. The rules follow those of the commands, but nothing is saved:
// - With the option `certificate`, the Pi must present that certificate.
// - Otherwise, `https://` needs a certificate from an authority that Node.js trusts.
// - Otherwise, `http://` switches to TLS on the same port to send a token, because an Administer
//   token looks like every other one. It trusts the first certificate that it sees.
// When the live data names a new certificate, that certificate replaces the office's previous one.

import { X509Certificate } from "node:crypto";
import { tryOrUndefined } from "#base/result";
import type { Home } from "../node/follower.ts";
import type { KnownPis } from "../node/known-pis.ts";
import { type Certificate, destinationOf, openSocket } from "../node/pi-socket.ts";
import type { ConnectOptions } from "./office.ts";

/** Returns the URL without a trailing slash, and with `https://` if a certificate is given. */
export function homeUrl(text: string, { certificate }: ConnectOptions): string {
  const url = URL.parse(text);
  if (url === null || !/^https?:$/.test(url.protocol) || url.username !== "") {
    throw new TypeError("The office's address must be a URL such as http://watercooler.local.");
  }

  const path = url.pathname.replace(/\/+$/, "");
  if (certificate === undefined) return url.origin + path;
  return `https://${url.hostname}:${destinationOf(text).port}${path}`;
}

export function createHome(url: string, options: ConnectOptions, pis: KnownPis): Home {
  const authorization = authorizationOf(options);
  const needsTls = authorization !== undefined || url.startsWith("https:");
  const trusts = needsTls ? createTrust(url, options, pis) : undefined;
  const headers = { host: new URL(url).host, ...(authorization && { authorization }) };
  return {
    url,
    authorization,
    connect: async (signal, address) => {
      const socket = await openSocket({ url, address, trusts }, signal);
      return { socket, headers };
    },
  };
}

function authorizationOf({ token }: ConnectOptions): string | undefined {
  // An environment variable may be empty, and a file usually ends with a line break.
  const trimmed = token?.trim();
  if (!trimmed) return undefined;
  if (/^\w+$/.test(trimmed)) return `Bearer ${trimmed}`;
  throw new TypeError('The option "token" must be an API token, which starts with wct_.');
}

function createTrust(url: string, { certificate }: ConnectOptions, pis: KnownPis) {
  let pinned = certificate === undefined ? undefined : fingerprintOf(certificate);
  return ({ fingerprint, isVerified }: Certificate): boolean => {
    if (pis.isWithdrawn(fingerprint)) return false;
    if (pis.isOfficeCertificate(fingerprint)) return true;
    if (url.startsWith("http:")) pinned ??= fingerprint;
    return pinned === undefined ? isVerified : fingerprint === pinned;
  };
}

function fingerprintOf(pem: string): string {
  const fingerprint = tryOrUndefined(() => new X509Certificate(pem).fingerprint256);
  if (fingerprint !== undefined) return fingerprint;
  throw new TypeError('The option "certificate" must be the contents of a PEM file, not its path.');
}
