import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** This tool adds a certificate to the ones that Chromium trusts. */
const CERTUTIL = "certutil";
export const noCertutil =
  spawnSync(CERTUTIL, ["-H"]).error !== undefined && "no certutil: apt install libnss3-tools";

/**
 * Creates a home directory in which the browser trusts this certificate, either as an authority
 * ("C,,") or as a server's own ("P,,").
 */
export function trustCertificate(home: string, pem: string, trust: "C,," | "P,,"): void {
  const store = join(home, ".pki/nssdb");
  mkdirSync(store, { recursive: true });
  writeFileSync(join(home, "trusted.crt"), pem);
  const database = ["-d", `sql:${store}`];
  for (const args of [
    ["-N", ...database, "--empty-password"],
    ["-A", ...database, "-n", "office", "-t", trust, "-i", join(home, "trusted.crt")],
  ]) {
    const { status, stderr } = spawnSync(CERTUTIL, args);
    assert.equal(status, 0, String(stderr));
  }
}
