import type { RuleMeaning } from "./class-or-rules.ts";
import { type Understood, understand } from "./grammar.ts";
import type { Intent, IntentName } from "./intent.ts";
import type { WordTag } from "./language.ts";
import { isUnknown } from "./lexicon.ts";
import { matters } from "./rule.ts";
import type { Sentence } from "./sentence.ts";
import { longAgo } from "./tense.ts";

/** Questions that can be left open in an answer. */
export const OPEN = [
  "which",
  "how",
  "who",
  "when",
  "howLong",
  "howMany",
  "howOften",
  "why",
] as const satisfies readonly WordTag[];
export type OpenQuestion = (typeof OPEN)[number];

/** Questions about the present, which can answer one about the future in part. */
const PRESENT: readonly IntentName[] = [
  ...(["reading", "occupancy", "where", "who", "extreme", "find", "advice"] as const),
];

/** In a question with so few words, an unknown one is probably a room. */
const SHORT_MAX = 2;
const BEFORE_PLACE = /(?:^| )(?:the|in|at|em|[dn]?[ao])$/;

/** Questions about all rooms, in which an unknown word is hardly the name of one. */
const LISTS: readonly IntentName[] = ["reading", "find", "advice", "occupancy", "extreme", "nodes"];

/**
 * Unknown words can change the meaning: "kitchen temperature on Mars". So a question with such
 * words is only answered if it is about a named room or person, and the answer names the words.
 */
export function settled(
  found: Understood | undefined,
  said: Sentence,
  typos: ReadonlyMap<string, string>,
): RuleMeaning & { readonly open: readonly OpenQuestion[] } {
  const unanswered = said.terms.filter(
    (term) => term.tags.includes("why") || found?.left.includes(term),
  );
  const open = OPEN.filter((tag) => unanswered.some(({ tags }) => tags[0] === tag));
  const typed = (text: string) => text.split(" ").map((word) => typos.get(word) ?? word);
  const unread = found?.left ?? said.terms.filter(matters);
  const left = unread.map(({ text }) => typed(text).join(" "));
  const places = said.terms.filter(({ tags }) => tags.includes("otherRoom"));
  if (places.length > 0 && found?.intent.type !== "topic") {
    const words = places.map(({ text }) => text);
    return { intent: { type: "unknown", words, place: true }, ignored: [], open: [] };
  }
  if (found?.intent.type === "future") return { intent: withPresent(said), ignored: [], open: [] };
  const past = found && longAgo(said, found.intent);
  if (past !== undefined) return { intent: past, ignored: [], open };
  if (found !== undefined && left.length === 0) return { intent: found.intent, ignored: [], open };
  // "The server room" is a room that nobody knows.
  const isOtherRoom = said.terms.some(
    (term, at) => isUnknown(term) && said.terms[at + 1]?.tags.includes("room"),
  );
  if (isOtherRoom && !said.has("roomName")) {
    const words = said.terms.filter(isUnknown).map(({ text }) => typed(text).join(" "));
    return { intent: { type: "unknown", words, place: true }, ignored: [], open: [] };
  }
  const ignored = unread.filter(({ tags }) => !OPEN.some((tag) => tags[0] === tag));
  const isMostlyClear = left.length * 2 <= said.terms.length && isWorthAnswering(found, said);
  if (found !== undefined && (isMostlyClear || ignored.length === 0)) {
    // A yes or no could be wrong if a word is not understood. The data is not.
    return {
      intent: understand(said.withoutYesNo)?.intent ?? found.intent,
      ignored: ignored.map(({ text }) => typed(text).join(" ")),
      open,
    };
  }
  const isUnclear = found?.left.length === 1 && found.left.every(isUnknown);
  const isAboutPlace = isUnclear && (found.intent.type !== "who" || said.has("here"));
  const place =
    isAboutPlace && "where" in found.intent && !said.has("roomName") && hasUnknownPlace(said);
  return { intent: { type: "unknown", words: left, place }, ignored: [], open: [] };
}

/** An answer quotes words as they were typed: "award" may have been read as "aware". */
export function asTyped(intent: Intent, typos: ReadonlyMap<string, string>): Intent {
  if (intent.type !== "topic") return intent;
  return { ...intent, words: intent.words.map((word) => typos.get(word) ?? word) };
}

/** "Temp cellar", "how warm is the cellar", but not "are we hitting the targets". */
function hasUnknownPlace({ terms }: Sentence): boolean {
  const at = terms.findIndex(isUnknown);
  return terms.length <= SHORT_MAX || BEFORE_PLACE.test(terms[at - 1]?.text ?? "");
}

/** "Will the lab be free at 5": whether it is free now is known. */
function withPresent(said: Sentence): Intent {
  const present = understand(said.withoutTime);
  const isClear = present?.left.length === 0 && PRESENT.includes(present.intent.type);
  return { type: "future", ...(isClear && { now: present.intent }) };
}

/** Whether the part that was understood is a question by itself. */
function isWorthAnswering(found: Understood | undefined, said: Sentence): boolean {
  if (found === undefined) return false;
  const { intent, left } = found;
  if (said.has("roomName", "person")) return intent.type !== "room";
  if (intent.type === "who") return said.has("anyone", "nobody", "everyone", "lockUp");
  if (intent.type === "reading" && intent.is === undefined) return false;
  const clear = said.terms.filter((term) => matters(term) || term.tags.includes("room"));
  return LISTS.includes(intent.type) && clear.length >= 3 * left.length;
}
