// Makes outgoing TLS connections trust the operating system's certificate authorities, as curl
// does. Node.js's `getCACertificates` would cost about 5 MB more memory.

import { createSecureContext, rootCertificates, type SecureContext } from "node:tls";
import { textOrEmpty } from "../optional-file.ts";

/** The file with all certificate authorities on Debian, on Fedora, and on Alpine and macOS. */
const SYSTEM_FILES = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/cert.pem",
];

let trusted: SecureContext | undefined;

/**
 * Returns a TLS context that trusts the system's authorities and those in `NODE_EXTRA_CA_CERTS`.
 * `SSL_CERT_FILE` overrides the location of the system's file. If there is no such file, Node.js's
 * built-in list is used. The files are only read on the first call.
 */
export function systemAuthorities(): SecureContext {
  if (trusted !== undefined) return trusted;

  const { SSL_CERT_FILE = "", NODE_EXTRA_CA_CERTS = "" } = process.env;
  const system = [SSL_CERT_FILE, ...SYSTEM_FILES].map((path) => textOrEmpty(path)).find(Boolean);
  const ca = [system ?? rootCertificates.join("\n"), textOrEmpty(NODE_EXTRA_CA_CERTS)];
  trusted = createSecureContext({ ca: ca.filter(Boolean) });
  return trusted;
}
