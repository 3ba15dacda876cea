import { oncePer } from "#base/once-per";
import { editDistance } from "#base/text/edits";
import { roomKey } from "#base/text/room-name";
import { type Words, wordsOf } from "#base/text/words";

/**
 * Longer texts can't be the name of a room: names have up to 63 letters (`reading.ts`), plus some
 * typos.
 */
const TEXT_LENGTH_MAX = 72;
/** Names with more words are only found by their first words. */
const NAME_WORDS_MAX = 12;
/** One typo per this many letters is accepted. A guess: "metting rom". */
const LETTERS_PER_TYPO = 4;
/** Shorter words must match exactly: "hub" is not a typo of "lab". */
const TYPO_LENGTH_MIN = 4;
/** Minimum length of an abbreviation. */
const PREFIX_LENGTH_MIN = 2;

/** A room with its key and, if somebody named it, its name: `kuche` and "Küche". */
export interface NamedRoom {
  readonly room: string;
  readonly name?: string | undefined;
}

/**
 * Finds the room that a person named, by its key or name. Ignores case, accents, spaces and
 * punctuation. Undefined if no room has this name, or several have.
 */
export function findRoom(text: string, rooms: readonly NamedRoom[]): string | undefined {
  const key = roomKey(text);
  if (rooms.some(({ room }) => room === key)) return key;
  const [found, ...others] = new RoomFinder(rooms).named(wordsOf(text));
  return others.length === 0 ? found : undefined;
}

/** The other room that this name already means, by its key or name. */
export function roomCalled(
  name: string,
  except: string,
  rooms: readonly NamedRoom[],
): string | undefined {
  const others = rooms.filter(({ room }) => room !== except);
  const key = roomKey(name);
  const same = others.find((one) => one.room === key || keyOfName(one) === key);
  return same?.room ?? new RoomFinder(others).named(wordsOf(name))[0];
}

/** One of a room's names: its key, or what people call it. */
interface RoomName {
  readonly room: string;
  readonly words: Words;
  readonly text: string;
  /** The first word, the first two words and so on, to allow a typo with a missing word. */
  readonly heads: readonly string[];
}

/** A room's name in a text. */
export interface FoundRoom {
  readonly rooms: readonly string[];
  /** The position and the number of its words. */
  readonly at: number;
  readonly length: number;
}

/**
 * Finds rooms by their names. Ignores spaces and plurals. After a cut of the mesh, a room can be
 * called like the key of another one. The name then means the room with the key.
 */
export class RoomFinder {
  private readonly names: readonly RoomName[];
  private readonly exact = new Map<string, string[]>();

  constructor(rooms: readonly NamedRoom[]) {
    this.names = rooms.flatMap(namesOf);
    const keys = new Map(rooms.map((one) => [one.room, namesOf(one)[0]?.text]));
    const taken = new Set(keys.values());
    for (const { text, room } of this.names) {
      const known = this.exact.get(text) ?? [];
      if (text === "" || known.includes(room)) continue;
      if (!taken.has(text) || keys.get(room) === text) this.exact.set(text, [...known, room]);
    }
  }

  /** The rooms with exactly this name. */
  named(words: Words): readonly string[] {
    return this.exact.get(joined(words)) ?? [];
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
    const short = this.names.filter((name) => abbreviates(words, name.words));
    return roomsOf(short.length > 0 ? short : this.closest(text, words.length));
  }

  /** The rooms that have all these words in their name. */
  containing(words: Words): readonly string[] {
    return roomsOf(this.names.filter((name) => words.every((word) => name.words.includes(word))));
  }

  private closest(text: string, wordCount: number): readonly RoomName[] {
    if (text.length < TYPO_LENGTH_MIN) return [];
    let best: RoomName[] = [];
    let fewest = Math.max(1, Math.floor(text.length / LETTERS_PER_TYPO));
    // Many names begin with the same words.
    const known = new Map<string, number>();
    const editsTo = (head: string) => {
      const edits = known.get(head) ?? editDistance(text, head);
      known.set(head, edits);
      return edits;
    };
    for (const name of this.names) {
      const near = name.heads.filter(
        (head, at) => at + 1 >= wordCount && Math.abs(head.length - text.length) <= fewest,
      );
      const edits = Math.min(...near.map(editsTo), Infinity);
      if (edits < fewest) best = [];
      if (edits > fewest) continue;
      fewest = edits;
      best.push(name);
    }
    return best;
  }
}

// Taking names apart is slow, so it happens once for each room, and not for each request.
const keyOfName = oncePer(({ room, name }: NamedRoom) => roomKey(name ?? room));
const namesOf = oncePer(({ room, name }: NamedRoom) =>
  [room, ...(name === undefined ? [] : [name])].map((one) => nameOf(room, wordsOf(one))),
);

function nameOf(room: string, words: Words): RoomName {
  const heads = words.map((_, at) => joined(words.slice(0, at + 1)));
  return {
    room,
    words: words.map(singular),
    text: joined(words),
    heads: heads.map((head) => (head.length < TYPO_LENGTH_MIN ? "" : head)),
  };
}

function roomsOf(names: readonly RoomName[]): readonly string[] {
  return [...new Set(names.map(({ room }) => room))];
}

/** Whether each word is the start of a word in the name, in the same order: "meet", "open sp". */
function abbreviates(words: Words, name: Words): boolean {
  let from = 0;
  for (const word of words) {
    const short = singular(word);
    const isLong = word.length >= PREFIX_LENGTH_MIN;
    const at = name.findIndex(
      (part, place) => place >= from && (part === short || (isLong && part.startsWith(short))),
    );
    if (at < 0) return false;
    from = at + 1;
  }
  return words.length > 0;
}

function joined(words: Words): string {
  return words.map(singular).join("");
}

function singular(word: string): string {
  return word.length > PREFIX_LENGTH_MIN + 1 && word.endsWith("s") ? word.slice(0, -1) : word;
}
