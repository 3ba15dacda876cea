// Defines terms and their tags, which the lexicon produces, and `Sentence`, through which the rules
// in `rules.ts` inspect a question.
//
// For example, "is the lab too warm" has the term "lab" with the tag `roomName`, and "warm" with
// the tag `quality`. A `WordTag` stands for a group of synonyms: `taken` covers "occupied" and
// "busy", and `gone` covers "left" and "went home".

import { toCelsius } from "#base/language/degrees";
import type { Kind } from "#base/readings/kind";
import {
  type NamedActuator,
  type Occupied,
  type Side,
  type TimeSpan,
  type Where,
  whereOf,
} from "../intent.ts";
import type { TimeWord, WordTag } from "../languages/english-words.ts";

/** The roles that a part of a question can have. */
export type Tag =
  | WordTag
  /** A kind of reading, such as "temperature". */
  | "kind"
  /** An adjective, such as "warm". */
  | "quality"
  /** A superlative or a comparative, such as "warmest" or "warmer". */
  | "degree"
  /** A comparative, such as "warmer". */
  | "comparative"
  /** A superlative for any kind, such as "highest". */
  | "most"
  /** An adjective for any kind, such as "high". */
  | "level"
  /** A word before a number, such as "above". */
  | "limit"
  | "actuator"
  | "time"
  /** A time of day, such as "9:30". */
  | "clock"
  /** A day or a month, such as "2015-02-05" or "2015-02". */
  | "date"
  | "number"
  | "ordinal"
  | "mac"
  | "ip"
  | "roomName"
  /** The name of a floor or a building. */
  | "place"
  | "person"
  /** The name of a host on the network, or one word of that name. */
  | "host"
  | "unknown";

/** A part of a question: one phrase with all its roles. */
export interface Term extends NamedActuator {
  readonly tags: readonly Tag[];
  readonly kind?: Kind;
  /** Whether the term is about high values ("above") or low ones ("below"). */
  readonly side?: Side;
  readonly time?: TimeWord;
  readonly number?: number;
  /** The room that the term names, or several rooms if the name fits them equally well. */
  readonly rooms?: readonly string[];
  readonly place?: string;
  readonly person?: string;
}

/** Whether a term has at least one of these tags. */
export function is(term: Term | undefined, ...tags: readonly Tag[]): boolean {
  return term?.tags.some((tag) => tags.includes(tag)) === true;
}

/** The time that a question is about. */
export interface AskedTime {
  /**
   * `today` is a separate tense because its meaning depends on the question: "who is in today" is
   * about now, but "highest CO2 today" is about the past. `length` is a duration, as in "for an
   * hour" or "in 10 minutes".
   */
  readonly tense: "now" | "today" | "past" | "future" | "length";
  /** Defaults to today if the question names no time. */
  readonly span: TimeSpan;
  /** Whether the question names a time. */
  readonly isNamed: boolean;
  readonly isBeforeToday: boolean;
}

/** A question with one of these tags needs more than yes or no, or a no would be ambiguous. */
const OPEN_QUESTION_TAGS: readonly Tag[] = [
  ...(["which", "how", "why", "where", "who", "howMany", "when", "howLong"] as const),
  ...(["not", "or", "first", "last"] as const),
];

/** The terms of a question that remain after its time and its scope have been extracted. */
export class Sentence {
  readonly terms: readonly Term[];
  /** The limit in a phrase such as "above 25" or "warmer than 25". Temperatures are in Celsius. */
  readonly limit: { readonly value: number; readonly side: Side } | undefined;

  constructor(
    terms: readonly Term[],
    readonly time: AskedTime,
  ) {
    // Find a phrase such as "above 25", and move its number from the terms into `limit`.
    const limitWord = terms.find(
      (term, index) => is(term, "limit", "comparative") && numberAfter(terms, index) !== undefined,
    );
    const number = limitWord && numberAfter(terms, terms.indexOf(limitWord));
    this.terms = terms.filter((term) => term !== number);

    const written = number?.number ?? 0;
    const value = this.has("fahrenheit") ? toCelsius(written, "F") : written;
    this.limit = limitWord?.side && { value, side: limitWord.side };
  }

  /** Whether any term has one of these tags. */
  has(...tags: readonly Tag[]): boolean {
    return this.terms.some((term) => is(term, ...tags));
  }

  /** Returns all terms that have this tag. */
  all(tag: Tag): readonly Term[] {
    return this.terms.filter((term) => is(term, tag));
  }

  /** Whether the question has both tags, and `first` appears before `second`. */
  isBefore(first: Tag, second: Tag): boolean {
    const indexOf = (tag: Tag) => this.terms.findIndex((term) => is(term, tag));
    return indexOf(first) >= 0 && indexOf(first) < indexOf(second);
  }

  /** The named rooms, in the order of the question. */
  get rooms(): readonly string[] {
    return [...new Set(this.terms.flatMap(({ rooms = [] }) => rooms))];
  }

  /** The number of room names in the question. One name can fit several rooms. */
  get roomCount(): number {
    return this.all("roomName").length;
  }

  get where(): Where {
    return whereOf(this.rooms);
  }

  /** Like `where`, except that "office" means all rooms even if a room has that name. */
  get whereOrWholeOffice(): Where {
    return this.all("roomName").some((term) => is(term, "office")) ? whereOf([]) : this.where;
  }

  get people(): readonly string[] {
    return this.terms.flatMap(({ person }) => person ?? []);
  }

  /** The kinds of reading that the question names, or implies with a word such as "hot". */
  get kinds(): readonly Kind[] {
    return [...new Set(this.terms.flatMap(({ kind }) => kind ?? []))];
  }

  get kind(): Kind | undefined {
    return this.kinds[0];
  }

  /**
   * Whether the question is about high or low values. It is undefined if the question names
   * neither, or both: "min and max" asks for the range.
   */
  get side(): Side | undefined {
    if (this.limit !== undefined) return this.limit.side;
    const words = this.terms.filter((term) => is(term, "quality", "degree", "most", "level"));
    const [side, other] = new Set(words.map((term) => term.side));
    return other === undefined ? side : undefined;
  }

  /** Whether the answer may begin with yes or no. */
  get isYesNo(): boolean {
    // A yes would be ambiguous after "can I lock up, is anybody in" or "has anybody left".
    const isAmbiguous =
      this.has("anyone", "taken") &&
      (this.has("nobody", "free", "lockUp") || (this.has("gone") && !this.has("here", "office")));
    return this.kind !== "count" && !this.has(...OPEN_QUESTION_TAGS) && !isAmbiguous;
  }

  /**
   * The state that a yes would confirm: "free" for "is the lab empty", and "taken" for "is anybody
   * in".
   */
  get wanted(): Occupied {
    if (this.has("nobody")) return "free";
    if (this.has("anyone", "taken")) return "taken";
    return this.has("free", "gone", "lockUp") ? "free" : "taken";
  }
}

/** Returns the number that follows the term at `index`, skipping "than" and filler words. */
function numberAfter(terms: readonly Term[], index: number): Term | undefined {
  const next = terms.slice(index + 1).find((term) => !is(term, "than", "filler"));
  // The word "one" has both tags, and in "a warmer one" it stands for a room.
  return is(next, "number") && !is(next, "room") ? next : undefined;
}
