// The steps of administrators that need more than one change, for the page and the command line.

import { verify } from "@noble/ed25519";
import { sha256 } from "@noble/hashes/sha2.js";
import { base64urlnopad } from "@scure/base";
import { fromBase64url } from "#base/bytes/bytes";
import {
  AHEAD_MS_MAX,
  bytesToSign,
  isRemoval,
  removalsAgain,
  valueHash,
  withRevocations,
} from "#base/change";
import { EXIT, ExitError } from "#base/exit";
import { keyOfNodeId, type NodeId } from "#base/id";
import { DAY_MS, type Millis } from "#base/time/time";
import type { Link, Person } from "#feature/writers";
import type { AccessDocument, LostKeysDocument, SetDocument } from "#office/access/schemas";
import { ownerProof, recoveryKeyText } from "#office/access/shared/recovery-key";
import { personKey } from "#office/network/shared/person-name";
import { type ChangeToSign, sendChanges } from "./changes.ts";
import { type Key, keyOfSeed, newKey } from "./keys.ts";
import { unseal } from "./sealing.ts";

/** The number of signatures that fit into one request, also with the longest keys. */
const AGAIN_MAX = 100;
const SIGNATURE_BYTES = 64;
export const SAVED = { key: "recovery-key", value: "saved" };
/** These are never signed again: a hacked Pi could offer one that its signer was refused. */
const OWNER_KEYS = ["owner", "administrators", SAVED.key];

/** The characters of changes that fit into one request, with their signatures. */
const PART_LENGTH_MAX = 24_000;
/** The room that a signature, a salt and an order take. */
const SIGNING_LENGTH = 400;

export const REMOVED = "removed-key/";

/** A person who talks to one Pi. */
export interface Session {
  /** It must be the id that the key was made for, not one that a Pi names later. */
  readonly office: NodeId;
  readonly key: Key;
  /** Sends a request with the key's bearer, and returns its JSON. Throws if it is refused. */
  send(method: "GET" | "POST", path: string, body?: object): Promise<unknown>;
}

/** The step can't be done. The message says why, for the person. */
export class AccessError extends ExitError {
  constructor(message: string, code: number = EXIT.failed) {
    super(code, message);
  }
}

/** Signs changes and has the Pi store them. */
export function change(
  { office, key, send }: Session,
  changes: readonly ChangeToSign[],
): Promise<void> {
  return sendChanges(key, office, withRevocations(changes, key.id), {
    post: (path, body) => send("POST", path, body as object),
    hash: sha256,
    randomBytes: (length) => crypto.getRandomValues(new Uint8Array(length)),
    wallMs: Date.now,
  });
}

/** Splits changes into parts that fit into one request each. */
export function partsOf(changes: readonly ChangeToSign[]): ChangeToSign[][] {
  const parts: ChangeToSign[][] = [];
  let length = PART_LENGTH_MAX;
  for (const one of changes) {
    if (length >= PART_LENGTH_MAX) {
      parts.push([]);
      length = 0;
    }
    parts.at(-1)?.push(one);
    length += JSON.stringify(one).length + SIGNING_LENGTH;
  }
  return parts;
}

/**
 * The end of a link or join code, by the office's time: this computer's clock may be wrong. A Pi
 * that lies about the time gains a day at most.
 */
export async function endAfter({ send }: Session, durationMs: Millis): Promise<Millis> {
  const { time } = (await send("GET", "/v1/access")) as AccessDocument;
  const officeMs = Date.parse(time);
  const latestMs = Date.now() + DAY_MS;
  if (officeMs <= latestMs) return Math.round(officeMs + durationMs);
  throw new AccessError("this Pi's time is over a day ahead of this computer's: check both clocks");
}

/** Makes a link. Only the returned key can use it, and no Pi gets that. */
export async function makeLink(session: Session, link: Link): Promise<Key> {
  const key = newKey();
  await change(session, [{ key: `link/${key.id}`, value: link, after: 0 }]);
  return key;
}

/** Only for the owner. Returns the signed list. Show that: a hacked Pi can leave somebody out. */
export async function addAdministrator(session: Session, person: Person) {
  const { owner, list } = await people(session);
  if ([owner.value, ...list.value].some(({ name }) => personKey(name) === personKey(person.name))) {
    throw new AccessError(`an administrator is called "${person.name}" already: use another name`);
  }
  return signList(session, { ...list, value: [...list.value, person] }, [
    { key: REMOVED + person.key, after: 0 },
  ]);
}

/** Makes the session's key the first owner. `send` must not add a bearer: the key is unknown. */
export async function becomeOwner(
  { key, send }: Session,
  { name, code }: { readonly name: string; readonly code: string },
): Promise<void> {
  const owner = { name, key: key.id };
  await send("POST", "/v1/owner", { ...owner, proof: ownerProof(code, owner, sha256) });
}

/** A change that is in force. It has no `value` if it is a deletion, or if that may be a secret. */
export type ChangeInForce = SetDocument & { readonly value?: unknown };

/** The changes of a person that are in force, without those that only the owner can make. */
export async function changesBy(session: Session, person: string): Promise<ChangeInForce[]> {
  const all = await verified(session, `by=${person}`, [person]);
  return all.filter(({ key }) => !OWNER_KEYS.includes(key) && !key.startsWith(REMOVED));
}

/** Only for the owner, until she has confirmed: the recovery key as a text to write down. */
export async function fetchRecoveryKey({ office, key, send }: Session): Promise<string> {
  const { sealed } = (await send("GET", "/v1/recovery-key")) as { readonly sealed: string };
  const seed = unseal(sealed, key);
  if (seed && keyOfSeed(seed).id === office) return recoveryKeyText(seed);
  throw new AccessError(
    "only the owner can open the recovery key: sign in as the owner",
    EXIT.notAllowed,
  );
}

/** Only for the owner: has all Pis wipe the recovery key. */
export function confirmRecoveryKey(session: Session): Promise<void> {
  return change(session, [SAVED]);
}

/**
 * Has the Pi take no new changes of these keys. It refuses the changes of the returned session if
 * it has forgotten that, so nothing can be replaced between signing again and the removal.
 */
export async function holdBack(session: Session, signers: readonly string[]): Promise<Session> {
  for (let at = 0; at < signers.length; at += AGAIN_MAX) {
    await session.send("POST", "/v1/changes/hold", { signers: signers.slice(at, at + AGAIN_MAX) });
  }

  // All holds of a Pi end together, so one key stands for all.
  const send: Session["send"] = (method, path, body) =>
    session.send(method, path, body && "signer" in body ? { ...body, held: signers[0] } : body);
  return signers.length === 0 ? session : { ...session, send };
}

/**
 * Signs a person's changes with the session's key. Each gets the next version and keeps its order,
 * so a Pi that offers an old change gains nothing: the newer one still wins. The signature covers
 * the hash of the value, so no secret is read back. Returns the keys that the Pi had no room for.
 */
export async function signAgain(session: Session, all: readonly ChangeInForce[]) {
  const { office, key: signer, send } = session;
  for (const part of partsOf(removalsAgain(all, signer.id))) await change(session, part);

  const nowMs = Date.now();
  const changes = all
    .filter(({ key }) => !isRemoval(key))
    .map(({ key, version: was, order, hash }) => {
      // A version that is too far ahead would block the key for good.
      const version = was < nowMs + AHEAD_MS_MAX ? was + 1 : nowMs;
      const signed = bytesToSign(office, { key, version, order: bytesOf(order) }, bytesOf(hash));
      return { key, version, was, signature: base64urlnopad.encode(signer.sign(signed)) };
    });

  const lost: string[] = [];
  while (changes.length > 0) {
    const body = { signer: signer.id, changes: changes.splice(0, AGAIN_MAX) };
    lost.push(...((await send("POST", "/v1/changes/again", body)) as LostKeysDocument).lost);
  }
  return lost;
}

/** The list in force. `after` is its version. */
type List = ChangeToSign & { readonly value: readonly Person[] };

/** The owner and the list, verified: a hacked Pi could otherwise have its own key signed. */
export async function people(session: Session) {
  const { office, key } = session;
  const [named] = await verified(session, "key=owner", [office]);
  const owner = named?.key === "owner" ? (named.value as Person | undefined) : undefined;
  if (owner === undefined || (key.id !== owner.key && key.id !== office)) {
    throw new AccessError(
      `only the owner can do this: ask ${owner?.name ?? "her"}`,
      EXIT.notAllowed,
    );
  }
  const [found] = await verified(session, "key=administrators", [office, owner.key]);
  const { value = [], version = 0 } = found?.key === "administrators" ? found : {};
  // After a cut, the list that won may still have a removed key.
  const { administrators } = (await session.send("GET", "/v1/access")) as AccessDocument;
  const counts = (one: Person) => administrators.some((listed) => listed.key === one.key);
  const listed = (value as readonly Person[]).filter(counts);
  const list: List = { key: "administrators", value: listed, after: version };
  return { owner: { value: owner, after: named?.version ?? 0 }, list };
}

export async function listWith(session: Session, person: string): Promise<List> {
  const { list } = await people(session);
  if (list.value.some(({ key }) => key === person)) return list;
  throw new AccessError("this person is not on the list of administrators: look at it again");
}

export async function signList(session: Session, list: List, removedKeys: readonly ChangeToSign[]) {
  await change(session, [...removedKeys, list]);
  return list.value;
}

/** Asks for changes in force. Throws unless one of `signers` has signed each as it is shown. */
export async function verified(session: Session, query: string, signers: readonly string[]) {
  const all = (await session.send("GET", `/v1/changes?${query}`)) as readonly SetDocument[];
  return checkSignatures(session, all, signers);
}

/** Throws unless one of `signers` has signed each change as it is shown. */
export function checkSignatures(
  { office }: Session,
  all: readonly SetDocument[],
  signers: readonly string[],
): ChangeInForce[] {
  return all.map((one): ChangeInForce => {
    const { key, version, signer, json, salt } = one;
    const hash =
      salt === undefined ? bytesOf(one.hash) : valueHash({ salt: bytesOf(salt), json }, sha256);
    const signed = bytesToSign(office, { key, version, order: bytesOf(one.order) }, hash);
    const publicKey = signers.includes(signer) ? keyOfNodeId(signer) : undefined;
    const signature = bytesOf(one.signature);
    if (
      !publicKey ||
      signature.length !== SIGNATURE_BYTES ||
      !verify(signature, signed, publicKey)
    ) {
      throw new AccessError("this Pi lists a change with a false signature: use another Pi");
    }
    const value = salt === undefined || json === undefined ? undefined : JSON.parse(json);
    return { ...one, hash: base64urlnopad.encode(hash), value };
  });
}

function bytesOf(text: string): Uint8Array {
  return fromBase64url(text) ?? new Uint8Array();
}
