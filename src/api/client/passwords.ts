// An administrator's key comes from her name and password, so it is stored nowhere.

import { scryptAsync } from "@noble/hashes/scrypt.js";
import { utf8 } from "#base/bytes/bytes";
import { SEED_BYTES } from "#base/change";
import { personKey } from "#office/network/shared/person-name";
import { type Key, keyOfSeed } from "./keys.ts";

/**
 * One of the settings in OWASP's Password Storage Cheat Sheet. It takes 32 MB, which a phone and a
 * Pi with 512 MB have. It is fixed here, so that a false Pi can't ask for a cheaper one.
 */
const COST = { N: 2 ** 15, r: 8, p: 3, dkLen: SEED_BYTES };

/** The minimum of NIST SP 800-63B-4 for a password that is the only factor. */
export const PASSWORD_LENGTH_MIN = 15;
/** Each word is one of 2,048, so they have 66 bits together. */
const PROPOSED_WORDS = 6;

interface Login {
  /** The office's id. */
  readonly office: string;
  readonly name: string;
  readonly password: string;
}

/**
 * Computes an administrator's key, which takes about a second. Case, accents and extra spaces of
 * the name don't matter. `onProgress` gets numbers from 0 to 1.
 */
export async function keyOfPassword(
  { office, name, password }: Login,
  onProgress: (done: number) => void = () => {},
): Promise<Key> {
  const salt = utf8(`watercooler administrator 1\0${office}\0${personKey(name)}`);
  return keyOfSeed(
    await scryptAsync(utf8(normalPassword(password)), salt, { ...COST, onProgress }),
  );
}

/** Six random English words, separated by spaces. */
export async function proposePassword(): Promise<string> {
  const { wordlist } = await import("@scure/bip39/wordlists/english");
  // The length of the list divides 2^16, so all words are equally likely.
  const picks = crypto.getRandomValues(new Uint16Array(PROPOSED_WORDS));
  return [...picks].map((pick) => wordlist[pick % wordlist.length]).join(" ");
}

/** Keyboards differ in how they write accents, and phones add a space after a word. */
export function normalPassword(password: string): string {
  return password.normalize("NFKC").trim();
}
