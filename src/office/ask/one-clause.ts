import type { ClassMeaning, RuleMeaning } from "./class-or-rules.ts";
import type { Intent } from "./intent.ts";
import { clausesOf, isAsking } from "./main-clause.ts";

/** Meanings that are worth an answer, although other words of the text are not understood. */
const USEFUL: readonly Intent["type"][] = [
  ...(["reading", "extreme", "compare", "past", "trend", "since", "advice", "find"] as const),
  ...(["who", "away", "occupancy", "visits", "nodes", "sensors", "target", "where"] as const),
  ...(["periods", "usual", "matching", "left-on"] as const),
];
/** These look for a room, so a room in the remark is the one that somebody wants to leave. */
const SEARCHES: readonly Intent["type"][] = ["find", "extreme", "matching"];

/** Limits the work for one question, because anybody on the network can ask. */
const CLAUSES_MAX = 4;
/** "A dark room to check colours", "uma sala para um workshop" */
const PURPOSE = /\s(?:for|to|para|pra)\s/giu;

type Meaning = RuleMeaning & ClassMeaning;

interface ClauseReader<Parsed extends Meaning> {
  /** The meanings of a part of the text. */
  parse(text: string): readonly Parsed[];
  /** The names of rooms in a text, as they were typed. */
  roomsIn(text: string): readonly string[];
}

/**
 * For a text that is not understood as a whole: the meaning of its question without the remark or
 * the purpose. The answer names this question. Undefined if no part is clear.
 */
export function byOneClause<Parsed extends Meaning>(
  text: string,
  whole: Parsed,
  reader: ClauseReader<Parsed>,
): Parsed | undefined {
  const { intent, ignored } = whole;
  const isFuture = intent.type === "future" && intent.now === undefined;
  const isUnknown = intent.type === "unknown" && !intent.place && !intent.isOnlyNow;
  const isRefused = isFuture || isUnknown || intent.type === "topic";
  // The remark may have the time of the question.
  if (!isRefused && (ignored.length === 0 || "span" in intent)) return undefined;
  const found = askedClause(text, reader) ?? (isRefused ? beforePurpose(text, reader) : undefined);
  if (found === undefined) return undefined;
  const meant: Intent = isFuture ? { type: "future", now: found.intent } : found.intent;
  return { ...found, intent: meant, certainty: "likely" };
}

function askedClause<Parsed extends Meaning>(
  text: string,
  reader: ClauseReader<Parsed>,
): Parsed | undefined {
  const clauses = clausesOf(text);
  if (clauses.length < 2 || clauses.length > CLAUSES_MAX) return undefined;
  const [question, ...more] = clauses.filter(isAsking);
  if (more.length > 0) return undefined;
  if (question === undefined) {
    // "Find me a quiet spot, migraine coming"
    const found = clauses.map((clause) => clear(clause, reader));
    // "Current temperature in the lab, clients arriving soon"
    return found.find(isSearch) ?? (found[0]?.intent.type === "reading" ? found[0] : undefined);
  }
  // "We were there at 11, what was the CO2 then"
  if (/\b(?:then|altura)\W*$/i.test(question)) return undefined;
  const alone = clear(question, reader);
  const [room, ...others] = reader.roomsIn(text);
  const hasOwnRoom = room === undefined || reader.roomsIn(question).length > 0;
  // Somebody who locks up needs to know about all rooms, not only the one in the remark.
  if (hasOwnRoom || isSearch(alone) || alone?.intent.type === "who") return alone;
  const inRoom = others.length > 0 ? undefined : clear(`${room} ${question}`, reader);
  return inRoom?.intent.type === "who" ? undefined : inRoom;
}

function beforePurpose<Parsed extends Meaning>(
  text: string,
  reader: ClauseReader<Parsed>,
): Parsed | undefined {
  return [...text.matchAll(PURPOSE)]
    .slice(0, CLAUSES_MAX - 1)
    .reverse()
    .map(({ index }) => clear(text.slice(0, index), reader))
    .find((found) => found !== undefined && isComplete(found));
}

function clear<Parsed extends Meaning>(
  text: string,
  reader: ClauseReader<Parsed>,
): Parsed | undefined {
  const [found, ...more] = reader.parse(text);
  if (found === undefined || more.length > 0 || found.certainty === "guess") return undefined;
  const { intent } = found;
  const isUseful = USEFUL.includes(intent.type) || (intent.type === "room" && intent.isRated);
  // "The lift is making noises, is it safe to use"
  if (intent.type === "find" && !intent.quality && found.certainty !== "sure") return undefined;
  return found.ignored.length === 0 && isUseful ? found : undefined;
}

function isSearch(found: Meaning | undefined): boolean {
  return found !== undefined && SEARCHES.includes(found.intent.type);
}

/** "Is somebody at reception to take a parcel", but not "I need to order paper" or "who to ask". */
function isComplete({ intent, certainty }: Meaning): boolean {
  if (intent.type === "extreme") return certainty === "sure";
  if (intent.type === "who") return intent.where.scope === "rooms";
  return intent.type === "find" ? intent.quality !== undefined : SEARCHES.includes(intent.type);
}
