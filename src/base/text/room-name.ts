import { NAME_LENGTH_MAX, NAME_PATTERN } from "../readings/reading.ts";

/** The longest name of a room, in characters. It has to fit on a phone. */
export const ROOM_NAME_LENGTH_MAX = 60;
/** The longest name of a floor or building. */
export const PLACE_LENGTH_MAX = 40;
/** Visible characters and spaces, as in the names of floors and buildings. */
export const PLACE_PATTERN = /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]*$/u;
/** The same, with a letter or digit in it. */
export const ROOM_NAME_PATTERN =
  /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]*[\p{L}\p{N}][\p{L}\p{M}\p{N}\p{P}\p{S} ]*$/u;

/** Checks the length first, because the pattern takes long for a long text. */
export function isRoomName(text: string): boolean {
  return text.length <= ROOM_NAME_LENGTH_MAX && ROOM_NAME_PATTERN.test(text);
}

/** Latin letters that Unicode does not take apart into a letter and an accent. */
const LETTERS: Readonly<Record<string, string>> = {
  ß: "ss",
  æ: "ae",
  œ: "oe",
  ø: "o",
  ł: "l",
  đ: "d",
  ð: "d",
  þ: "th",
  ı: "i",
};
const HASH_LENGTH = 7;

/**
 * The key of a room, made from its name: "Sala de reuniões" becomes `sala-de-reunioes`. URLs,
 * scripts and stored data use it, and it never changes. A key is its own key.
 *
 * A name in another script, or one that is too long, gets a hash, so that two such names never
 * become one room.
 */
export function roomKey(name: string): string {
  const plain = name.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase().trim();
  if (NAME_PATTERN.test(plain)) return plain;
  const latin = plain.replace(/[^\0-\x7f]/gu, (letter) => LETTERS[letter] ?? letter);
  const key = latin.replace(/[^a-z0-9]+/g, "-").replace(/^-|-$/g, "");
  const isWhole = !/[^\0-\x7f]/u.test(latin.replace(/[^\p{L}\p{N}]/gu, ""));
  if (isWhole && key !== "" && key.length <= NAME_LENGTH_MAX) return key;
  const start = key.slice(0, NAME_LENGTH_MAX - HASH_LENGTH - 1).replace(/-$/, "");
  return `${start === "" ? "room" : start}-${hashOf(plain)}`;
}

/** The room of a Pi that has no other: `kitchen` for `kitchen-pi`. */
export function roomOfPi(name: string): string {
  return name.replace(/^(.+)[-_.]pi$/, "$1");
}

/** The name of a room that nobody named: `meeting-room` becomes "Meeting room". */
export function nameOfRoomKey(key: string): string {
  const words = key.replace(/[-_]+/g, " ");
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** FNV-1a with 32 bits, in base 36. */
export function hashOf(text: string): string {
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(text)) hash = Math.imul(hash ^ byte, 0x01000193);
  return (hash >>> 0).toString(36).padStart(HASH_LENGTH, "0");
}
