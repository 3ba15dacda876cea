// Generates random secrets, and rates, hashes and verifies administrators' passwords.

import { execFile } from "node:child_process";
import { randomBytes, type ScryptOptions, scrypt, timingSafeEqual } from "node:crypto";
import { promisify } from "node:util";
import { builtFile } from "#base/built-file";
import type { Secrets } from "#feature/feature";

/** N = 2^14, r = 8, p = 5 needs 16 MiB. It is one of the settings that OWASP recommends. */
const COST = { ln: 14, r: 8, p: 5 };
/** On the scale of zxcvbn, this score means that an attacker needs over 100 million guesses. */
const SCORE_MIN = 3;
const SALT_BYTES = 16;
const HASH_BYTES = 32;
/** Matches a stored hash, such as `$scrypt$ln=14,r=8,p=5$SALT$HASH`. `ln` is log₂ of N. */
const PHC_STRING = /^\$scrypt\$ln=(\d\d?),r=(\d\d?),p=(\d\d?)\$([\w+/]+)\$([\w+/]{43})$/;

/** Random numbers from the system, and scrypt (RFC 7914) with hashes in the PHC string format. */
export const systemSecrets: Secrets = {
  randomBytes: (length) => new Uint8Array(randomBytes(length)),

  async isGuessable(password, knownWords) {
    // zxcvbn runs in a separate process, because its word lists take several megabytes, and a long
    // password takes seconds on a Pi.
    const rating = promisify(execFile)(process.execPath, [builtFile("rate-password.js")]);
    // Pass the password on standard input, because other users can read a command line.
    const input = JSON.stringify({ password: password.normalize("NFKC"), knownWords });
    rating.child.stdin?.on("error", () => {}).end(input);

    return Number((await rating).stdout) < SCORE_MIN;
  },

  async hashPassword(password) {
    const salt = randomBytes(SALT_BYTES);
    const hash = await deriveHash(password, salt, COST);
    return `$scrypt$ln=${COST.ln},r=${COST.r},p=${COST.p}$${base64(salt)}$${base64(hash)}`;
  },

  async verifyPassword(password, stored) {
    const [, ln, r, p, salt, hash] = PHC_STRING.exec(stored) ?? [];
    if (salt === undefined || hash === undefined) return false;

    const cost = { ln: Number(ln), r: Number(r), p: Number(p) };
    const derived = await deriveHash(password, Buffer.from(salt, "base64"), cost);
    return timingSafeEqual(derived, Buffer.from(hash, "base64"));
  },
};

/** Runs scrypt on a worker thread, so that it doesn't delay sensors and relays. */
function deriveHash(password: string, salt: Buffer, { ln, r, p }: typeof COST): Promise<Buffer> {
  // Keyboards encode accents in different ways (NIST SP 800-63B, section 5.1.1.2).
  const normalized = password.normalize("NFKC");
  const derive = promisify<string, Buffer, number, ScryptOptions, Buffer>(scrypt);
  return derive(normalized, salt, HASH_BYTES, { N: 2 ** ln, r, p });
}

function base64(bytes: Buffer): string {
  return bytes.toString("base64").replace(/=+$/, "");
}
