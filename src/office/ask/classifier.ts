import { QUESTION_CLASSES, type QuestionClass } from "./question-classes.ts";
import type { Term } from "./term.ts";

/** Parts of questions share this many rows of weights. More need more memory and help little. */
const ROWS = 2 ** 14;
/** One column for each class, and one for the language. */
export const COLUMNS = QUESTION_CLASSES.length + 1;
export const WEIGHTS_LENGTH = ROWS * COLUMNS;
/** Bytes of the filter with the words of all examples. */
export const WORDS_LENGTH = 2 ** 17;
/** Weights are stored in steps of this size. */
export const WEIGHT_STEP = 1 / 16;

/** The weight of each kind of part. Found by trying. */
const WORD = 0.7;
const TAG = 0.7;
const TAG_PAIR = 0.4;
/** A sure guess of the language has at least this score. */
const LANGUAGE_SCORE_MIN = 2;
/** Less likely classes are not worth a look. */
const OTHER_MIN = 0.02;
const LETTERS_MIN = 3;
const LETTERS_MAX = 4;

/** The probable class of a question. */
export interface Classified {
  readonly name: QuestionClass;
  /** From 0 to 1 */
  readonly confidence: number;
  /** The next likely classes, with their confidences. */
  readonly others: readonly (readonly [name: QuestionClass, confidence: number])[];
  /** Undefined if both are likely: "wtf". */
  readonly language: "en" | "pt" | undefined;
}

/** Rows of weights, and how much each counts. */
export interface Features {
  readonly rows: Uint16Array;
  readonly values: Float32Array;
}

/**
 * The parts of a question that tell its class: words, pairs of words, groups of letters, and the
 * roles that the lexicon knows. Names of rooms and people are all the same.
 */
export function featuresOf(terms: readonly Term[]): Features {
  const features = new Map<number, number>();
  const add = (part: string, value: number) => {
    const row = rowOf(part);
    features.set(row, (features.get(row) ?? 0) + value);
  };
  const words = terms.flatMap(wordsIn);
  const share = WORD / Math.sqrt(words.length || 1);
  for (const [at, word] of [...words, "$"].entries()) {
    add(`${words[at - 1] ?? "^"} ${word}`, share);
    if (word === "$") continue;
    add(word, share);
    if (word.startsWith("{")) continue;
    const groups = lettersOf(word);
    for (const letters of groups) add(letters, share / Math.sqrt(groups.length));
  }
  const tags = [...new Set(terms.flatMap(tagsOf))].sort();
  const weight = 1 / Math.sqrt(tags.length || 1);
  for (const [at, tag] of tags.entries()) {
    add(`#${tag}`, TAG * weight);
    for (const other of tags.slice(at + 1)) add(`#${tag}+${other}`, TAG_PAIR * weight);
  }
  return { rows: Uint16Array.from(features.keys()), values: Float32Array.from(features.values()) };
}

function wordsIn({ text, tags, rooms, person }: Term): readonly string[] {
  if (rooms !== undefined) return ["{room}"];
  if (person !== undefined) return ["{person}"];
  return tags.includes("number") ? ["0"] : text.split(" ");
}

function lettersOf(word: string): readonly string[] {
  const text = `<${word}>`;
  const groups: string[] = [];
  for (let length = LETTERS_MIN; length <= LETTERS_MAX; length++) {
    for (let at = 0; at + length <= text.length; at++)
      groups.push(`-${text.slice(at, at + length)}`);
  }
  return groups;
}

function tagsOf({ tags, kind, side, time }: Term): readonly string[] {
  if (tags[0] === "filler" || tags[0] === "unknown") return [];
  return tags.map((tag) => [tag, kind, side, time].filter(Boolean).join(":"));
}

function rowOf(part: string): number {
  return hashOf(part) % ROWS;
}

/** FNV-1a, with its bits mixed once more. */
function hashOf(part: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < part.length; at++) {
    hash = Math.imul(hash ^ part.charCodeAt(at), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return (hash ^ (hash >>> 12)) >>> 0;
}

/** Adds the weights of all features, for each column. */
export function scoresOf(
  { rows, values }: Features,
  weights: Int8Array | Float32Array,
  scores: Float32Array<ArrayBuffer> = new Float32Array(COLUMNS),
): Float32Array<ArrayBuffer> {
  scores.fill(0);
  for (let at = 0; at < rows.length; at++) {
    const from = (rows[at] ?? 0) * COLUMNS;
    const value = values[at] ?? 0;
    for (let column = 0; column < COLUMNS; column++) {
      scores[column] = (scores[column] ?? 0) + (weights[from + column] ?? 0) * value;
    }
  }
  return scores;
}

/** The probabilities of the classes (softmax). */
export function sharesOf(scores: Float32Array): Float32Array {
  const classes = scores.subarray(0, QUESTION_CLASSES.length);
  const highest = Math.max(...classes);
  const shares = classes.map((score) => Math.exp(score - highest));
  const sum = shares.reduce((all, share) => all + share, 0);
  return shares.map((share) => share / sum);
}

/** The bit for a word in the filter of known words (a Bloom filter). */
export function bitOf(word: string): readonly [byte: number, bit: number] {
  const hash = hashOf(word);
  return [hash % WORDS_LENGTH, 1 << (hash >>> 29)];
}

/** Finds the class of a question, with weights that were learned from examples. */
export class Classifier {
  /** `data`: the weights, then the filter of known words. */
  constructor(data: Int8Array) {
    this.weights = data.subarray(0, WEIGHTS_LENGTH);
    this.words = data.subarray(WEIGHTS_LENGTH);
  }

  private readonly weights: Int8Array;
  private readonly words: Int8Array;

  /** True if a question that can be answered had this word, and sometimes for other words. */
  knows(word: string): boolean {
    const [byte, bit] = bitOf(word);
    return ((this.words[byte] ?? 0) & bit) !== 0;
  }

  classify(terms: readonly Term[]): Classified {
    const scores = scoresOf(featuresOf(terms), this.weights).map((score) => score * WEIGHT_STEP);
    const shares = sharesOf(scores);
    const confidence = Math.max(...shares);
    const name = QUESTION_CLASSES[shares.indexOf(confidence)] ?? "outside";
    const portuguese = scores.at(-1) ?? 0;
    const isClear = Math.abs(portuguese) > LANGUAGE_SCORE_MIN;
    const others = QUESTION_CLASSES.map((one, at) => [one, shares[at] ?? 0] as const).filter(
      ([one, share]) => one !== name && share >= OTHER_MIN,
    );
    return {
      name,
      confidence,
      others,
      language: isClear ? (portuguese > 0 ? "pt" : "en") : undefined,
    };
  }
}
