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
 * A TLS context that trusts the system's certificate authorities, as curl does, and those in
 * `NODE_EXTRA_CA_CERTS`. `SSL_CERT_FILE` names another file for the system's. Without any such
 * file, the list of Node.js counts. The files are read once, at the first call.
 *
 * Node.js 20 can only be told so by an option at its start, which would cost every Pi memory.
 */
export function systemAuthorities(): SecureContext {
  if (trusted !== undefined) return trusted;

  const { SSL_CERT_FILE = "", NODE_EXTRA_CA_CERTS = "" } = process.env;
  const system = [SSL_CERT_FILE, ...SYSTEM_FILES].map((path) => textOrEmpty(path)).find(Boolean);
  const ca = [system ?? rootCertificates.join("\n"), textOrEmpty(NODE_EXTRA_CA_CERTS)];
  trusted = createSecureContext({ ca: ca.filter(Boolean) });
  return trusted;
}
