// Creates and inspects the self-signed certificate that an office presents to browsers and scripts.
// `office/certificate` decides when one is needed, and shares it with the other Pis.

import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import * as v from "valibot";
import { tryOrUndefined } from "#base/result";
import type { Certificates } from "#feature/feature";
import { runMintScript } from "./certificate.ts";

const mintedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ cert: v.string(), key: v.string() }),
);

/** `mintScript` is the path of the script that makes a certificate in a separate process. */
export function browserCertificates(
  mintScript: string,
  hostNames: readonly string[],
): Certificates {
  return {
    mint: async () => v.parse(mintedSchema, await runMintScript(mintScript, hostNames, "")),
    fingerprintOf: ({ cert, key }) =>
      tryOrUndefined(() => {
        // This throws if a server couldn't use the pair, for example because they don't match.
        createSecureContext({ cert, key });
        return new X509Certificate(cert).fingerprint256;
      }),
  };
}
