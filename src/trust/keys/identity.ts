// Creates, stores and uses a node's Ed25519 key, with which it signs entries and authenticates
// connections. This file also has the helpers that write secret files safely.

import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  sign,
  verify,
} from "node:crypto";
import {
  chmodSync,
  closeSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { keyOfNodeId, type NodeId, nodeIdOfKey } from "#base/id";
import { err, ok, type Result, tryOrUndefined } from "#base/result";
import { SEED_BYTES, type Signer } from "#base/signer";

/** An Ed25519 key pair. Its public key is the node's identity. */
export interface Identity extends Signer {
  readonly publicKey: Uint8Array;
  readonly privateKeyPem: string;
}

export const KEY_FILE = "identity.pem";
/** How many public keys to cache. This is enough for a large office. */
const KEYS_MAX = 1_024;
/** The DER header of an Ed25519 private key (RFC 8410). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

/** Generates an Ed25519 private key, in PKCS #8 PEM format. */
export function generateKeyPem(): string {
  const { privateKey } = generateKeyPairSync("ed25519");
  return privateKey.export({ type: "pkcs8", format: "pem" }) as string;
}

/** Derives an identity from a secret seed of 32 bytes. */
export function identityOfSeed(seed: Uint8Array): Identity {
  const der = Buffer.concat([PKCS8_PREFIX, seed.subarray(0, SEED_BYTES)]);
  const key = createPrivateKey({ key: der, format: "der", type: "pkcs8" });
  return identityOf(key, key.export({ type: "pkcs8", format: "pem" }) as string);
}

export function identityFromPem(pem: string): Result<Identity> {
  const key = tryOrUndefined(() => createPrivateKey(pem));
  if (key === undefined) return err("the file contains no private key");
  if (key.asymmetricKeyType !== "ed25519") return err("the file doesn't contain an Ed25519 key");
  return ok(identityOf(key, pem));
}

function identityOf(key: KeyObject, privateKeyPem: string): Identity {
  const publicKey = rawPublicKey(createPublicKey(key));
  return {
    id: nodeIdOfKey(publicKey),
    publicKey,
    privateKeyPem,
    sign: (bytes) => new Uint8Array(sign(null, bytes, key)),
  };
}

/**
 * Loads the node's identity, and creates it on the first start. A damaged key file is an error and
 * is never replaced, because a new key would turn this into a different node.
 */
export function loadOrCreateIdentity(dataDir: string): Result<Identity> {
  const path = join(dataDir, KEY_FILE);
  let pem: string | undefined;
  try {
    pem = readIfThere(path);
    if (pem !== undefined) restrictToOwner(path);
    if (pem === undefined) pem = createSecret(path, generateKeyPem());
  } catch (error) {
    return err(`Can't read or create ${path}: ${(error as Error).message}`);
  }

  const identity = identityFromPem(pem);
  if (identity.ok) return identity;
  return err(
    `This Pi's key ${path} is damaged (${identity.error}). Restore it from a backup, or move ` +
      "the file elsewhere to start as a new Pi.",
  );
}

/** Makes the key unreadable for other users. Manual copies often have looser permissions. */
function restrictToOwner(path: string): void {
  try {
    if ((statSync(path).mode & 0o077) !== 0) chmodSync(path, 0o600);
  } catch {
    // The file system has no permissions, or the file belongs to someone else. `watercooler doctor`
    // reports this.
  }
}

/** Reads a text file. Returns undefined if it doesn't exist, and throws on any other error. */
export function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}

/** Atomically writes a file that only this user can read, so a power cut can't truncate it. */
export function writeSecret(path: string, text: string): void {
  renameSync(writeDraft(path, text), path);
  syncToDisk(dirname(path));
}

/** Like `writeSecret`, but keeps an existing file. Returns the text that the file ends up with. */
export function createSecret(path: string, text: string): string {
  const draft = writeDraft(path, text);
  try {
    // Unlike a rename, a hard link never overwrites an existing file.
    linkSync(draft, path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // FAT has no hard links (see link(2)). If two processes race there, the last one wins.
    if (code === "EPERM") renameSync(draft, path);
    else if (code !== "EEXIST") throw error;
  } finally {
    rmSync(draft, { force: true });
  }
  syncToDisk(dirname(path));
  return readFileSync(path, "utf8");
}

/** Writes a temporary file. Its name includes the process id, so that processes can't collide. */
function writeDraft(path: string, text: string): string {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const draft = `${path}.${process.pid}.new`;
  // We may be running under sudo, and the service's user could have planted a symlink here. So
  // delete it, and use "wx", which fails if anything has appeared there again.
  rmSync(draft, { force: true });
  writeFileSync(draft, text, { mode: 0o600, flag: "wx", flush: true });
  return draft;
}

/** Flushes a file, or a folder's list of names, to disk. */
export function syncToDisk(path: string): void {
  const file = openSync(path, "r");
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/**
 * Returns a function that verifies any node's signature. It caches public keys and never throws.
 */
export function createVerifier(): (
  id: NodeId,
  bytes: Uint8Array,
  signature: Uint8Array,
) => boolean {
  const keys = new Map<NodeId, KeyObject>();
  const keyOf = (id: NodeId): KeyObject | undefined => {
    const known = keys.get(id);
    if (known !== undefined) return known;

    const raw = keyOfNodeId(id);
    if (raw === undefined) return undefined;

    // OpenSSL reads a JSON Web Key (RFC 8037) much faster than DER.
    const x = Buffer.from(raw).toString("base64url");
    const key = createPublicKey({ key: { kty: "OKP", crv: "Ed25519", x }, format: "jwk" });
    if (keys.size >= KEYS_MAX) keys.clear();
    keys.set(id, key);
    return key;
  };

  return (id, bytes, signature) => {
    try {
      const key = keyOf(id);
      return key !== undefined && verify(null, bytes, key, signature);
    } catch {
      return false;
    }
  };
}

/** Returns the raw 32 bytes of an Ed25519 public key. */
export function rawPublicKey(key: KeyObject): Uint8Array {
  const der = key.export({ type: "spki", format: "der" });
  return new Uint8Array(der.subarray(der.length - 32));
}
