// Opens a TCP or TLS connection from Node.js to a Pi. Callers only get an encrypted connection after
// its certificate has been checked, so they can't send a token too early.

import { once } from "node:events";
import { connect, isIP, type Socket } from "node:net";

/** The certificate that a Pi has presented. */
export interface Certificate {
  /** The SHA-256 fingerprint, in the format of `certificate_sha256`. */
  readonly fingerprint: string;
  /** Whether an authority that Node.js trusts has issued it for the host name. */
  readonly isVerified: boolean;
}

export interface Destination {
  readonly url: string;
  /** The IP address to use instead of looking up the URL's host name. */
  readonly address?: string | undefined;
  /** If this is set, the connection uses TLS on the URL's port, whatever the URL's scheme is. */
  readonly trusts?: ((certificate: Certificate) => boolean) | undefined;
}

export class UntrustedCertificate extends Error {
  readonly fingerprint: string;

  constructor(url: string, fingerprint: string) {
    super(`The certificate of ${url} isn't trusted. Its fingerprint is ${fingerprint}.`);
    this.fingerprint = fingerprint;
  }
}

export interface HostAndPort {
  /** A name, or an IP address without brackets. */
  readonly host: string;
  readonly port: number;
}

export function destinationOf(url: string): HostAndPort {
  const { hostname, port, protocol } = new URL(url);
  const usualPort = protocol === "https:" ? 443 : 80;
  return { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port) || usualPort };
}

/** `signal` only covers the connecting. */
export async function openSocket(
  { url, address, trusts }: Destination,
  signal: AbortSignal,
): Promise<Socket> {
  const { host, port } = destinationOf(url);
  const plain = connect({ host: address ?? host, port, noDelay: true });
  await whenReady(plain, "connect", signal);
  if (trusts === undefined) return plain;

  const socket = await startTls(plain, host, signal);
  const fingerprint = socket.getPeerX509Certificate()?.fingerprint256 ?? "";
  if (fingerprint !== "" && trusts({ fingerprint, isVerified: socket.authorized })) return socket;

  socket.destroy();
  throw new UntrustedCertificate(url, fingerprint);
}

/** Node.js verifies the certificate, but it is up to the caller to act on the result. */
export async function startTls(plain: Socket, host: string, signal: AbortSignal) {
  const tls = await import("node:tls");
  const socket = tls.connect({
    socket: plain,
    host,
    ...(isIP(host) === 0 && { servername: host }),
    rejectUnauthorized: false,
  });
  await whenReady(socket, "secureConnect", signal);
  return socket;
}

/** Waits for a socket's event, and closes the socket if it fails or `signal` aborts first. */
export async function whenReady(
  socket: Socket,
  event: string,
  signal?: AbortSignal,
): Promise<Socket> {
  // An error without a listener would end the process. The next use of the socket fails anyway.
  socket.on("error", () => {});
  try {
    await once(socket, event, signal && { signal });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}
