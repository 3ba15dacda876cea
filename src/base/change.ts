import { concatBytes, utf8 } from "./bytes/bytes.ts";
import type { NodeId } from "./id.ts";
import type { Hash } from "./rendezvous.ts";

/** Something that a person sets: one row of a register. */
export interface Change {
  /** The key of the entry, such as `target/lab/temperature`. */
  readonly key: string;
  /** Any JSON. Missing: the row is deleted. */
  readonly value?: unknown;
  /**
   * For a value that keeps parts of a signed one: the version of that, or 0 if there was none. The
   * change gets the very next version, so it loses if a Pi has offered an old value.
   */
  readonly builtOn?: number;
  /** With `builtOn`: the person has seen the whole value, so it gets a new version as usual. */
  readonly isShown?: boolean;
}

/** An Ed25519 key pair. */
export interface Signer {
  readonly id: NodeId;
  sign(bytes: Uint8Array): Uint8Array;
}

/** A change with a person's signature. Every Pi can check it, whichever Pi carries it. */
export interface SignedChange {
  readonly key: string;
  /** The value as JSON. Missing: the row is deleted. */
  readonly json?: string | undefined;
  /** Random, so that the signature alone does not give away a name or a secret. */
  readonly salt: Uint8Array;
  /** The signed change with the higher version wins. */
  readonly version: number;
  /** When it was made and which writes it replaces, as a Pi encoded that. */
  readonly order: Uint8Array;
  readonly signer: NodeId;
  readonly signature: Uint8Array;
}

/** The length of an Ed25519 private key (RFC 8032). */
export const SEED_BYTES = 32;
export const SALT_BYTES = 16;
/**
 * A version may be this far ahead of the clocks of its signer and its Pi: about 1,000 years. The
 * limit moves with the clock, so a later change can always have a higher version.
 */
export const AHEAD_MS_MAX = 2 ** 45;
/** The prefix of the signed bytes, so that no other signature of a key can be used for a change. */
const DOMAIN = "watercooler change 1";

/** The salted hash of a change's value. */
export function valueHash({ salt, json = "" }: Pick<SignedChange, "salt" | "json">, hash: Hash) {
  return hash(concatBytes([salt, utf8(json)]));
}

/** The bytes that a person signs. `hashed` is the result of `valueHash`. */
export function bytesToSign(
  office: NodeId,
  { key, version, order }: Pick<SignedChange, "key" | "version" | "order">,
  hashed: Uint8Array,
): Uint8Array {
  return concatBytes([utf8(JSON.stringify([DOMAIN, office, key, version])), hashed, order]);
}

export interface RequestToSign {
  readonly method: string;
  /** Path and query, as sent. */
  readonly target: string;
  readonly body: string | Uint8Array;
}

/** The bytes that a bearer's signature covers. */
export function signedRequest(head: string, { method, target, body }: RequestToSign): Uint8Array {
  const start = utf8(`watercooler request 1\0${head}\0${method} ${target}\0`);
  return concatBytes([start, typeof body === "string" ? utf8(body) : body]);
}

/** The registers whose keys are `REGISTER/SUBJECT/SIGNER`, and sometimes a further part. */
const REMOVAL_REGISTERS = ["removed-pi", "revoked-code", "revoked-link"];

/** Whether a key is that of a removal. Only the signer that it names can write it. */
export function isRemoval(key: string): boolean {
  return REMOVAL_REGISTERS.includes(key.split("/")[0] ?? "");
}

/** Revokes a link for good. */
export function linkRevocation(link: string, signer: string): Change {
  return { key: `revoked-link/${link}/${signer}`, value: true };
}

/** Adds a revocation for each link that is deleted, because a later write can undo a deletion. */
export function withRevocations<C extends Change>(changes: readonly C[], signer: string) {
  const deleted = changes.filter(
    ({ key, value }) => key.startsWith("link/") && value === undefined,
  );
  const links = deleted.map(({ key }) => key.slice("link/".length));
  return [...changes, ...links.map((link) => linkRevocation(link, signer))];
}

/**
 * The removals among some changes, as `signer` has to make them so that they go on counting without
 * their first signer. Check the signatures of the changes first.
 */
export function removalsAgain(changes: readonly Change[], signer: string): Change[] {
  const values = new Map<string, unknown>();
  for (const { key, value } of changes) {
    if (isRemoval(key)) values.set(key.split("/").with(2, signer).join("/"), value);
  }
  return [...values].map(([key, value]) => ({ key, value }));
}

/** Whether a key is that of a link or a join code. These end when their signer leaves. */
export function givesAccess(key: string): boolean {
  return /^(link|join-code)\//.test(key);
}
