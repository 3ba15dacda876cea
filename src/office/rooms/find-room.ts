// Finds rooms by the names that people and scripts use for them. `findRoom` and `roomsCalled` need
// a key or a complete name. `RoomFinder` can also handle abbreviations, typos, and names in the
// middle of a question. A room's place is its building and floor, and namesakes are rooms that
// have the same name.

import { oncePer } from "#base/once-per";
import { editDistance } from "#base/text/edit-distance";
import { keyOfTypedName, roomKey } from "#base/text/room-name";
import { type Words, wordsOf } from "#base/text/words";
import { namesakeLabels, plainName } from "./identity/namesakes.ts";
import type { KnownRoom } from "./views.ts";

/**
 * A longer text can't be a room's name. Names have up to 63 letters (see `reading.ts`), and the
 * rest allows for typos.
 */
const TEXT_LENGTH_MAX = 72;
/** Names with more words are only found by their first words. */
const NAME_WORDS_MAX = 12;
/** One typo is accepted per this many letters, as in "metting rom". The value is a guess. */
const LETTERS_PER_TYPO = 4;
/** Shorter words must match exactly: "hub" is not a typo of "lab". */
const TYPO_LENGTH_MIN = 4;
/** Minimum length of an abbreviation. */
const PREFIX_LENGTH_MIN = 2;

/** English and Portuguese filler words that can come between a room's name and its place. */
const CONNECTORS = new Set("in on at the of no na do da em".split(" "));
/** Words that only say what kind of place follows, and the endings of "1st" and "2nd". */
const PLACE_WORDS = new Set("floor level piso andar building edificio st nd rd th".split(" "));

/**
 * Returns the key of the room that a person or a script named, or undefined unless exactly one room
 * matches. See `roomsCalled` for the rules.
 */
export function findRoom(text: string, rooms: readonly KnownRoom[]): string | undefined {
  const [found, ...others] = roomsCalled(text, rooms);
  return others.length === 0 ? found : undefined;
}

/**
 * Returns the keys of all rooms that a text can refer to.
 *
 * A key that is spelled exactly, such as `kitchen`, always means its own room, because scripts and
 * the dashboard rely on that. Any other text is read as a current name, optionally with a place, as
 * in "Kitchen, Boston" or "2nd floor kitchen". Case, accents, spaces and punctuation are ignored in
 * names.
 */
export function roomsCalled(text: string, rooms: readonly KnownRoom[]): readonly string[] {
  if (rooms.some(({ room }) => room === text)) return [text];

  const plain = keyOfTypedName(text);
  const sameName = rooms.filter((room) => plainName(room) === plain).map(({ room }) => room);
  if (sameName.length > 0) return sameName;

  // A label such as "Kitchen (floor 2)" identifies one room, even if another building also has a
  // floor 2.
  const labelled = [...namesakeLabels(rooms)].filter(([, label]) => roomKey(label) === plain);
  if (labelled.length > 0) return labelled.map(([room]) => room);

  return new RoomFinder(rooms).called(wordsOf(text));
}

/** Whether people would take two rooms' names for the same, such as "Lab" and "Labs". */
export function haveSameName(left: KnownRoom, right: KnownRoom): boolean {
  return plainName(left) === plainName(right) || currentName(left) === currentName(right);
}

/** One of a room's names: its key, or what people call it. */
interface RoomName {
  readonly room: string;
  readonly words: Words;
  readonly text: string;
  /**
   * The first word, the first two words and so on, for matching an incomplete name with a typo. A
   * prefix that is too short to allow typos is "".
   */
  readonly prefixes: readonly string[];
}

/** A room's name that was found in a longer text. */
export interface FoundRoom {
  readonly rooms: readonly string[];
  /** The index of the name's first word in the text. */
  readonly at: number;
  /** The number of words in the name. */
  readonly length: number;
}

/** Finds rooms by name, ignoring spaces and plurals. A current name takes precedence over a key. */
export class RoomFinder {
  private readonly names: readonly RoomName[];
  private readonly byName: ReadonlyMap<string, readonly KnownRoom[]>;
  private readonly byKey: ReadonlyMap<string, readonly KnownRoom[]>;
  private readonly hasNamesakes: boolean;

  constructor(rooms: readonly KnownRoom[]) {
    this.names = rooms.flatMap(namesOf);
    this.byName = Map.groupBy(rooms, currentName);
    this.byKey = Map.groupBy(rooms, (room) => namesOf(room)[0]?.text ?? "");
    this.hasNamesakes = this.byName.size < rooms.length;
  }

  /** Returns the rooms that currently have this name. The words may include the room's place. */
  called(words: Words): readonly string[] {
    return roomsOf(
      this.byName.get(joined(words)) ?? this.findWithPlace(words, { namesakesMin: 1 }),
    );
  }

  /**
   * Returns the rooms with exactly this name, or otherwise with this key. Unlike `called`, this
   * only accepts "kitchen in Boston" if there are several kitchens. Otherwise, "in Boston" isn't
   * needed to identify the room, and has a meaning of its own in a question.
   */
  named(words: Words): readonly string[] {
    const text = joined(words);
    const present = this.byName.get(text);
    if (present !== undefined) return roomsOf(present);

    const placed = this.hasNamesakes ? this.findWithPlace(words, { namesakesMin: 2 }) : [];
    return roomsOf(placed.length > 0 ? placed : (this.byKey.get(text) ?? []));
  }

  /** Finds the longest name of a room in a text. */
  findIn(words: Words): FoundRoom | undefined {
    for (let length = Math.min(words.length, NAME_WORDS_MAX); length > 0; length--) {
      for (let at = 0; at + length <= words.length; at++) {
        const rooms = this.named(words.slice(at, at + length));
        if (rooms.length > 0) return { rooms, at, length };
      }
    }
    return undefined;
  }

  /**
   * Finds the rooms that some words can mean: by the exact name, else by abbreviation, else with
   * typos. Returns all rooms that match equally well.
   */
  match(words: Words): readonly string[] {
    const text = joined(words);
    if (text === "" || text.length > TEXT_LENGTH_MAX) return [];

    const exact = this.named(words);
    if (exact.length > 0) return exact;

    const abbreviated = this.names.filter((name) => abbreviates(words, name.words));
    return roomsOf(abbreviated.length > 0 ? abbreviated : this.closest(text, words.length));
  }

  /** Returns the rooms that have all these words in their name. */
  containing(words: Words): readonly string[] {
    return roomsOf(this.names.filter((name) => words.every((word) => name.words.includes(word))));
  }

  /**
   * Tries every way of splitting the words into a name and a place, in either order, and returns
   * the matching rooms. Only considers names that at least `namesakesMin` rooms have.
   */
  private findWithPlace(
    words: Words,
    { namesakesMin }: { namesakesMin: number },
  ): readonly KnownRoom[] {
    const isOpenEnded = CONNECTORS.has(words[0] ?? "") || CONNECTORS.has(words.at(-1) ?? "");
    if (isOpenEnded || words.length > NAME_WORDS_MAX) return [];

    const find = (name: Words, place: Words) => {
      const rooms = this.byName.get(joined(name)) ?? [];
      return rooms.length < namesakesMin ? [] : rooms.filter((room) => isPlaceOf(place, room));
    };
    return words.slice(1).flatMap((_, index) => {
      const start = words.slice(0, index + 1);
      const end = words.slice(index + 1);
      return [...find(start, end), ...find(end, start)];
    });
  }

  /**
   * Returns the names with the smallest edit distance to `text`, within the allowance for typos.
   */
  private closest(text: string, wordCount: number): readonly RoomName[] {
    if (text.length < TYPO_LENGTH_MIN) return [];

    let best: RoomName[] = [];
    let fewestEdits = Math.max(1, Math.floor(text.length / LETTERS_PER_TYPO));

    // Cache the distances, because many names begin with the same words.
    const distances = new Map<string, number>();
    const editsTo = (prefix: string) =>
      distances.getOrInsertComputed(prefix, () => editDistance(text, prefix));

    for (const name of this.names) {
      // Only compare the prefixes that have at least as many words as the text, and a similar
      // length.
      const near = name.prefixes.filter(
        (prefix, index) =>
          index + 1 >= wordCount && Math.abs(prefix.length - text.length) <= fewestEdits,
      );
      const edits = Math.min(...near.map(editsTo), Infinity);
      if (edits < fewestEdits) best = [];
      if (edits > fewestEdits) continue;

      fewestEdits = edits;
      best.push(name);
    }
    return best;
  }
}

/**
 * Returns a room's key, followed by its name if it has one. Splitting names into words is slow, so
 * this is done once per room instead of once per request.
 */
const namesOf = oncePer(({ room, name }: KnownRoom) =>
  [room, ...(name === undefined ? [] : [name])].map((text) => nameOf(room, wordsOf(text))),
);

/** Returns a room's name, or else its key, in the form of `joined`, which also ignores plurals. */
function currentName(room: KnownRoom): string {
  return namesOf(room).at(-1)?.text || room.room;
}

/** Whether some words name the building of a room, its floor, both, or its key. */
function isPlaceOf(words: Words, { room, building = "", floor = "" }: KnownRoom): boolean {
  const significantText = (phrase: Words) =>
    phrase.filter((word) => !CONNECTORS.has(word) && !PLACE_WORDS.has(word)).join("");
  const text = significantText(words);
  // A number alone can be anything, as in "set the kitchen 2 degrees warmer".
  if (text === "" || (words.length === 1 && !/\p{L}/u.test(text))) return false;

  const [buildingText, floorText, key] = [building, floor, room].map((part) =>
    significantText(wordsOf(part)),
  );
  return [
    buildingText,
    floorText,
    `${buildingText}${floorText}`,
    `${floorText}${buildingText}`,
    key,
  ].includes(text);
}

function nameOf(room: string, words: Words): RoomName {
  const prefixes = words.map((_, index) => joined(words.slice(0, index + 1)));
  return {
    room,
    words: words.map(singular),
    text: joined(words),
    prefixes: prefixes.map((prefix) => (prefix.length < TYPO_LENGTH_MIN ? "" : prefix)),
  };
}

function roomsOf(names: readonly { readonly room: string }[]): readonly string[] {
  return [...new Set(names.map(({ room }) => room))];
}

/** Whether each word is the start of a word in the name, in the same order: "meet", "open sp". */
function abbreviates(words: Words, name: Words): boolean {
  let from = 0;
  for (const word of words) {
    const short = singular(word);
    const isLong = word.length >= PREFIX_LENGTH_MIN;
    const matchIndex = name.findIndex(
      (part, index) => index >= from && (part === short || (isLong && part.startsWith(short))),
    );
    if (matchIndex < 0) return false;
    from = matchIndex + 1;
  }
  return words.length > 0;
}

/** Returns the form in which names are compared: "meeting rooms" becomes "meetingroom". */
function joined(words: Words): string {
  return words.map(singular).join("");
}

/** Removes a final "s" from a word of at least four letters, so "labs" changes but "ops" stays. */
function singular(word: string): string {
  return word.length > PREFIX_LENGTH_MIN + 1 && word.endsWith("s") ? word.slice(0, -1) : word;
}
