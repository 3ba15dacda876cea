// Reads the certificate that a Pi presents, and sends requests that only accept that certificate.

import type { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect } from "node:tls";
import { Agent, fetch as fetchWith } from "undici";
import { until } from "./until.ts";

/** The certificate lists no IP addresses, so clients have to ask for this name. */
const OFFICE_NAME = "watercooler.local";

/** Returns the certificate of the Pi at this URL, as soon as the Pi has one. */
export async function certificateAt(url: string): Promise<X509Certificate> {
  const { hostname, port } = new URL(url);
  let certificate: X509Certificate | undefined;

  await until(`${url} presents a certificate`, async () => {
    const socket = connect({ host: hostname, port: Number(port), rejectUnauthorized: false });
    const isConnected = await once(socket, "secureConnect").catch(() => false);
    if (isConnected) certificate = socket.getPeerX509Certificate();
    socket.destroy();
    return certificate !== undefined;
  });
  return certificate as X509Certificate;
}

/** Like `fetch`, but always uses HTTPS, and rejects if the Pi presents another certificate. */
export async function fetchTrusting(
  certificate: X509Certificate,
  url: string,
  init?: Parameters<typeof fetchWith>[1],
): Promise<Response> {
  const trust = { ca: certificate.toString(), servername: OFFICE_NAME };
  const dispatcher = new Agent({ connect: trust, pipelining: 0 });
  const reply = await fetchWith(url.replace(/^http:/, "https:"), { ...init, dispatcher });
  return reply as unknown as Response;
}
