// A script that creates self-signed TLS certificates. `certificate.ts` runs it in a separate
// process, because the X.509 library would add 13 MB to the daemon's memory use.

import "reflect-metadata";
import { createPrivateKey, createPublicKey, webcrypto } from "node:crypto";
import { readFileSync } from "node:fs";
import { X509CertificateGenerator } from "@peculiar/x509";

const ED25519 = { name: "Ed25519" };

/** Reads PEM private keys from standard input, and prints a certificate for each. */
for (const pem of readFileSync(0, "utf8").split(/(?=-----BEGIN)/)) {
  const key = createPrivateKey(pem);
  const pkcs8 = key.export({ type: "pkcs8", format: "der" });
  const spki = createPublicKey(key).export({ type: "spki", format: "der" });
  const privateKey = await webcrypto.subtle.importKey("pkcs8", pkcs8, ED25519, true, ["sign"]);
  const publicKey = await webcrypto.subtle.importKey("spki", spki, ED25519, true, ["verify"]);

  // Nodes don't check the dates, because a Pi's clock may say 1970 or 2038.
  const certificate = await X509CertificateGenerator.createSelfSigned(
    {
      serialNumber: "01",
      name: "CN=watercooler",
      notBefore: new Date(Date.UTC(1970, 0, 2)),
      notAfter: new Date(Date.UTC(2049, 0, 1)),
      signingAlgorithm: ED25519,
      keys: { privateKey, publicKey },
    },
    webcrypto,
  );
  process.stdout.write(`${certificate.toString("pem")}\n`);
}
