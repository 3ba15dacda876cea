// Loads and validates the certificate that `api.https` refers to, and warns before it expires.

import { createPrivateKey, X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { type Fault, fault } from "#base/problems/fault";
import { err, ok, type Result, tryOrUndefined } from "#base/result";
import { readInput } from "#base/settings/read-input";
import { HOUR_MS, type Millis } from "#base/time/time";
import type { Config } from "./config.ts";

/** A generous limit, since a certificate with its chain takes about 6 kB. */
const PEM_BYTES_MAX = 256 * 1024;
/** Tools such as certbot renew 30 days before expiry, so with 14 days left, renewal has failed. */
const WARNING_MS = 14 * 24 * HOUR_MS;

/**
 * Returns the configuration with the certificate and key files read into it. Because the node holds
 * their content, it can keep the previous certificate if the files are broken during a reload. The
 * error is one line that says what to do.
 */
export function withCertificate(config: Config): Result<Config> {
  const { https } = config.api;
  if (https === undefined) return ok(config);

  const { listen, certificate_file: certificateFile, key_file: keyFile } = https;
  const certificate = readPem(certificateFile, "certificate", (pem) => new X509Certificate(pem));
  if (!certificate.ok) return err(`api.https.certificate_file: ${certificate.error}`);
  const key = readPem(keyFile, "unencrypted private key", createPrivateKey);
  if (!key.ok) return err(`api.https.key_file: ${key.error}`);

  const x509 = certificate.value.parsed;
  if (!x509.checkPrivateKey(key.value.parsed)) {
    return err(
      `api.https: the key in ${keyFile} doesn't match the certificate in ` +
        `${certificateFile}. Use a matching pair.`,
    );
  }

  const credentials = { cert: certificate.value.pem, key: key.value.pem };
  try {
    createSecureContext(credentials);
  } catch (error) {
    return err(
      `api.https: can't use ${certificateFile} (${(error as Error).message}). Get a new ` +
        "certificate.",
    );
  }

  // `subjectAltName` looks like "DNS:office.example.com, IP Address:192.168.1.5".
  const hosts = x509.subjectAltName?.match(/(?<=(?:^|, )(?:DNS|IP Address):)[\w*.:-]+/g) ?? [];
  const expiresWallMs = Date.parse(x509.validTo);
  return ok({ ...config, certificate: { listen, credentials, hosts, expiresWallMs } });
}

/** Reads and parses a PEM file. `content` names what it should contain, for error messages. */
function readPem<T>(
  path: string,
  content: string,
  parse: (pem: string) => T,
): Result<{ readonly pem: string; readonly parsed: T }> {
  let pem: string;
  try {
    pem = readInput(path, PEM_BYTES_MAX).toString();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT")
      return err(`${path} does not exist. Save the ${content} there, or correct the path.`);
    return err(
      `can't read ${path} (${code}). Check that the user who runs Watercooler has ` +
        "permission to read it.",
    );
  }

  const parsed = tryOrUndefined(() => parse(pem));
  if (parsed === undefined) return err(`${path} contains no ${content}. Use a file in PEM format.`);
  return ok({ pem, parsed });
}

/** Returns a fault if a certificate is configured and has expired or will expire soon. */
export function certificateFaults({ certificate }: Config, wallMs: Millis): readonly Fault[] {
  if (certificate === undefined) return [];
  const leftMs = certificate.expiresWallMs - wallMs;
  if (leftMs > WARNING_MS) return [];

  const [day = ""] = new Date(certificate.expiresWallMs).toISOString().split("T");
  return [fault(leftMs < 0 ? "certificate-expired" : "certificate-expiring", { day })];
}
