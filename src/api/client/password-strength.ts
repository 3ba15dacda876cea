// Decides whether somebody may choose a password. The word lists have 2 MB, so import this module
// only with `import()`, when somebody has typed a new password.

import { ZxcvbnFactory } from "@zxcvbn-ts/core";
import { adjacencyGraphs, dictionary as common } from "@zxcvbn-ts/language-common";
import { dictionary as english } from "@zxcvbn-ts/language-en";
import { dictionary as portuguese } from "@zxcvbn-ts/language-pt-br";
import { personKey } from "#office/network/shared/person-name";
import { normalPassword, PASSWORD_LENGTH_MIN } from "./passwords.ts";

/**
 * At our scrypt cost a graphics card tries roughly 1,000 passwords a second (an estimate). So 100
 * cards need three years for this many. The estimator's best score starts at 10^10: one day.
 */
const GUESSES_MIN = 1e13;
/** Only the start of a longer password is rated, because the work grows faster than the length. */
const RATED_LENGTH_MAX = 100;
/** The estimator knows no phrases. These are the famous ones, and the demo's password. */
const KNOWN_WORDS = [
  "watercooler",
  "correcthorsebatterystaple",
  "thequickbrownfox",
  "thequickbrownfoxjumpsoverthelazydog",
  "tobeornottobe",
  "tobeornottobethatisthequestion",
  "maytheforcebewithyou",
  "loremipsumdolorsitamet",
  "onlyforthedemo",
];
const SEPARATORS = /[\s,._-]+/;

const estimator = new ZxcvbnFactory({
  graphs: adjacencyGraphs,
  dictionary: { ...common, ...english, ...portuguese },
});

/** Whether a password resists an attacker who knows the person's `name` and guesses offline. */
export function isStrongPassword(password: string, name: string): boolean {
  const characters = [...normalPassword(password)];
  if (characters.length < PASSWORD_LENGTH_MIN) return false;

  const rated = characters.slice(0, RATED_LENGTH_MAX).join("");
  const names = [name, personKey(name)].flatMap((one) => {
    const parts = one.split(SEPARATORS);
    return [parts.join(""), ...parts];
  });
  const known = [...names, ...KNOWN_WORDS];

  // The estimator takes each space for a random character, and so overrates "p a s s w o r d".
  const forms = [rated, rated.split(SEPARATORS).join(""), withoutFiller(rated)];
  return [...new Set(forms.map(withoutRepetition))].every(
    (form) => estimator.check(form, known).guesses >= GUESSES_MIN,
  );
}

/** Cuts "p+a+s+s" to "pass": it drops each character that makes up over a third of the text. */
function withoutFiller(text: string): string {
  const all = [...text];
  const countOf = (character: string) => all.filter((one) => one === character).length;
  return all.filter((one) => countOf(one) <= all.length / 3).join("");
}

/** Cuts "abcabcab" to "abc". The estimator would count the unfinished end as something new. */
function withoutRepetition(text: string): string {
  for (let length = 1; length <= text.length / 2; length++) {
    if (text.startsWith(text.slice(length))) return text.slice(0, length);
  }
  return text;
}
