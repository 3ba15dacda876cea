// Manages the self-signed TLS certificate with which a node connects to other nodes. The
// certificate only serves to carry the node's public key. `mint-certificate.ts` creates it.

import { type ExecException, execFile } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { promisify } from "node:util";
import { equalBytes } from "#base/bytes/bytes";
import { textOrEmpty } from "#base/optional-file";
import { err, ok, type Result, tryOrUndefined } from "#base/result";
import { type Identity, rawPublicKey, writeSecret } from "./identity.ts";

const CERTIFICATE_FILE = "identity.crt";
/**
 * Creating a certificate takes 0.3 s on a PC. This timeout leaves enough time for a busy Pi Zero.
 */
const MINT_MS_MAX = 60_000;

/**
 * Returns the TLS certificate for a node's key, in PEM format. It is stored next to the key, and is
 * recreated if it is missing, unreadable or for a different key. `mintScript` is the path of the
 * script that does this in a separate process.
 */
export async function loadOrMintCertificate(
  dataDir: string,
  identity: Identity,
  mintScript: string,
): Promise<Result<string>> {
  const path = join(dataDir, CERTIFICATE_FILE);
  try {
    const saved = textOrEmpty(path);
    if (matchesKey(saved, identity)) return ok(saved);

    const minted = await runMintScript(mintScript, [], identity.privateKeyPem);
    if (!matchesKey(minted, identity))
      return err("The new certificate doesn't match this Pi's key.");

    writeSecret(path, minted);
    return ok(minted);
  } catch (error) {
    return err(`Can't create the certificate ${path}: ${(error as Error).message}`);
  }
}

/** Creates the certificates of several new nodes, using a single process to save time. */
export async function mintCertificates(
  nodes: readonly { readonly dataDir: string; readonly identity: Identity }[],
  mintScript: string,
): Promise<void> {
  const keys = nodes.map(({ identity }) => identity.privateKeyPem).join("");

  // The script prints the certificates in the order of the keys. Each starts with "-----BEGIN".
  const minted = (await runMintScript(mintScript, [], keys)).split(/(?=-----BEGIN)/);
  for (const [index, { dataDir }] of nodes.entries()) {
    writeSecret(join(dataDir, CERTIFICATE_FILE), minted[index] ?? "");
  }
}

function matchesKey(pem: string, identity: Identity): boolean {
  const key = tryOrUndefined(() => rawPublicKey(new X509Certificate(pem).publicKey));
  return key !== undefined && equalBytes(key, identity.publicKey);
}

/** Runs `mint-certificate.ts` in a separate process, and returns what it prints. */
export async function runMintScript(
  script: string,
  args: readonly string[],
  input: string,
): Promise<string> {
  const running = promisify(execFile)(process.execPath, [script, ...args], {
    timeout: MINT_MS_MAX,
  });
  // Writing fails if the script exits early. Ignore that, because its exit is reported below.
  running.child.stdin?.on("error", () => {}).end(input);
  const { stdout } = await running.catch(({ stderr = "", code }: ExecException) => {
    throw new Error(String(stderr).trim().split("\n").at(-1) || `exit code ${code}`);
  });
  return stdout;
}
