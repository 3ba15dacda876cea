import type { Kind } from "../../base/kind.ts";
import type { Side } from "./intent.ts";
import type { WordTag } from "./language.ts";
import type { TimeWord } from "./time.ts";

/** The roles that a part of a question can have. */
export type Tag =
  | WordTag
  | "filler"
  | "kind"
  | "quality"
  | "degree"
  | "most"
  /** "high" */
  | "level"
  | "limit"
  | "time"
  | "clock"
  | "number"
  | "mac"
  | "ip"
  /** "warmer", but not "warmest" */
  | "comparative"
  | "roomName"
  | "person"
  | "unknown";

/** A part of a question: one phrase with all its roles. */
export interface Term {
  readonly text: string;
  readonly tags: readonly Tag[];
  readonly kind?: Kind;
  readonly side?: Side;
  readonly time?: TimeWord;
  /** Several, if the name fits them equally well. */
  readonly rooms?: readonly string[];
  readonly person?: string;
}

const PARTS_OF_DAY: readonly string[] = ["morning", "afternoon", "evening", "night"];

export function isOneOf(tags: readonly Tag[], ...wanted: readonly Tag[]): boolean {
  return tags.some((tag) => wanted.includes(tag));
}

/** "Hours", "days", but not "this month" */
export function isUnit(term: Term | undefined): boolean {
  const isWord = term?.text.includes(" ") === false;
  return isWord && ["minute", "hour", "day", "week", "month"].includes(term.time ?? "");
}

export function isHour({ tags, time }: Term): boolean {
  return tags.includes("number") || time === "noon";
}

export function isPartOfDay(term: Term | undefined): boolean {
  return PARTS_OF_DAY.includes(term?.time ?? "");
}

export function isHalf(term: Term | undefined): boolean {
  return term?.time === "am" || term?.time === "pm";
}

export function isEarlier({ time, tags }: Term): boolean {
  return tags.includes("clock") || (time !== undefined && time !== "today");
}
