// Generates the IDs of the things that people add, such as devices, rules and destinations.

import { pick, type Random } from "../random.ts";
import { isSameName, nameKey } from "./name.ts";
import { keyOfTypedName, roomKey } from "./room-name.ts";

/** There are no vowels, so a suffix never spells a word, and no characters that look alike. */
const SUFFIX_CHARACTERS = [..."bcdfghjkmnpqrstvwxz23456789"];
const SUFFIX_LENGTH = 4;
/** An ID can have 40 characters, including its suffix. */
const STEM_LENGTH_MAX = 32;

/**
 * Returns an ID such as `fan-heater-x7k2` for the name "Fan heater".
 *
 * The suffix is random, because a counter would give the same ID to two things that are added on
 * different sides of a partition. There are about half a million suffixes for each name.
 *
 * @param isTaken Whether an ID is known to be in use, or to have been in use.
 */
export function newId(name: string, random: Random, isTaken?: (id: string) => boolean): string {
  const suffix = Array.from({ length: SUFFIX_LENGTH }, () => pick(random, SUFFIX_CHARACTERS));
  const id = `${idStem(name)}-${suffix.join("")}`;
  return isTaken?.(id) ? newId(name, random, isTaken) : id;
}

/** Returns the part of an ID that comes from the name, such as `fan-heater`. */
export function idStem(name: string): string {
  const shortened = keyOfTypedName(name).replaceAll(".", "-").slice(0, STEM_LENGTH_MAX);
  return shortened.replace(/[-_]+$/, "");
}

/** Whether someone who typed `text` means this name, as in "fan heater" or `fan-heater`. */
export function isCalled(name: string, text: string): boolean {
  return isSameName(name, text) || nameKey(text) === roomKey(name);
}
