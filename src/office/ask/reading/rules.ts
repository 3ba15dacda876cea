// The grammar of questions: one rule for each kind of question that Watercooler can answer.
//
// A question arrives as a list of terms, which are words or phrases. Each term has tags for its
// roles, and `sentence.has(a, b)` checks for either tag. These tags aren't self-explanatory:
// - About readings: kind ("humidity"), quality ("warm"), degree ("warmer", "warmest"), level
//   ("high"), most ("highest") and limit ("above"). They set `side`, which says whether the
//   question is about high ("above") or low ("below") values.
// - Others: works ("online", "okay"), nodes ("Pi", "sensor"), device ("phone"), act ("turn on"),
//   self ("I am", "it feels") and purpose ("take a call").
//
// A rule lists the tags that a question must have, and the tags that it may have. The first rule
// that accounts for every term decides the intent, so the order of the rules matters. If no rule
// does, the question isn't understood. The comments in quotes are examples of matching questions.
//
// In an intent, `isYesNo` lets the answer begin with yes or no, and `wanted` says whether a yes
// means "free" or "taken". `isRated` makes the answer say whether the values are comfortable.

import { isBooleanKind, type Kind } from "#base/readings/kind";
import { findCountedLimit } from "../../report/shared/limits.ts";
import { isThermostatJob } from "../../thermostats/turn.ts";
import { type Intent, type Side, type Write, whereOf } from "../intent.ts";
import { type AskedTime, is, type Sentence, type Tag } from "./sentence.ts";

interface QuestionRule {
  /** The question must contain at least one tag from each of these lists. */
  readonly needs: readonly (readonly Tag[])[];
  /** Optional tags, in addition to `ANYWHERE`. A term with no accepted tag prevents a match. */
  readonly takes?: readonly Tag[];
  /** The tenses that the rule accepts. The default is `PRESENT`. */
  readonly tenses?: readonly AskedTime["tense"][];
  /** Lets the rule accept a limit ("above 25"), or more than one kind of reading. */
  readonly explains?: "limit" | "kinds";
  /** An additional condition that the question must meet. */
  readonly applies?: (sentence: Sentence) => boolean;
  /** Builds the intent. It is never a write, because only command templates can ask for changes. */
  readonly means: (sentence: Sentence) => Exclude<Intent, Write>;
}

/** The tags that are allowed in every question. */
export const ANYWHERE: readonly Tag[] = [
  ...(["filler", "hello", "thanks", "be", "was", "did", "which", "how", "why", "where"] as const),
  ...(["or", "at", "from", "to", "all", "here", "office", "source", "fahrenheit"] as const),
];
const PLACE: readonly Tag[] = ["roomName", "room"];
const PRESENCE: readonly Tag[] = ["anyone", "nobody", "everyone", "free", "taken", "gone"];
const PRESENT = ["now", "today"] as const;
const UNTIL_NOW = [...PRESENT, "past"] as const;
const OPPOSITE_STATE = { free: "taken", taken: "free" } as const;

const SMALL_TALK: readonly QuestionRule[] = [
  {
    needs: [["help"]],
    applies: (sentence) => !sentence.has("thanks"),
    means: () => ({ type: "help" }),
  },
  {
    needs: [["thanks"]],
    takes: ["works", "help"],
    applies: isNoQuestion,
    means: () => ({ type: "thanks" }),
  },
  { needs: [["hello"]], applies: isNoQuestion, means: () => ({ type: "greeting" }) },
];

/**
 * The tags in questions about a host. They all lead to the same answer, which gives the host's
 * addresses and when it was seen.
 */
const HOST_QUESTION: readonly Tag[] = [
  ...(["address", "device", "who", "nodes", "works", "broken", "gone", "when", "last"] as const),
];

const EQUIPMENT: readonly QuestionRule[] = [
  {
    // "Which subnets are covered"
    needs: [["subnet"]],
    takes: ["nodes", "not", "howMany"],
    means: () => ({ type: "subnets" }),
  },
  {
    // "Are there unknown devices on the network"
    needs: [["stranger"], ["device"]],
    takes: ["nodes", "works", "howMany", "anyone"],
    means: () => ({ type: "unknown-hosts" }),
  },
  {
    // "How much energy did we use last week", "which room used the most power"
    needs: [["energy"]],
    takes: [...PLACE, "howMany", "taken", "most"],
    tenses: UNTIL_NOW,
    means: ({ where, time }) => ({ type: "energy", where, span: time.span }),
  },
  {
    // "Any new devices"
    needs: [["new"], ["device"]],
    takes: ["nodes", "works", "howMany", "anyone"],
    tenses: UNTIL_NOW,
    means: () => ({ type: "new-hosts" }),
  },
  {
    // "Is the printer online", "is 192.168.1.20 down"
    needs: [["host", "ip"]],
    takes: HOST_QUESTION,
    means: toDevicesIntent,
  },
  {
    // "Whose is 3c:22:fb:01:02:03"
    needs: [["mac"]],
    takes: HOST_QUESTION,
    applies: (sentence) => sentence.all("mac").length === 1,
    means: (sentence) => ({ type: "device", mac: textOf(sentence, "mac") }),
  },
  {
    // "IP of Ana's phone", "who has 192.168.1.20"
    needs: [["address", "ip"]],
    takes: ["person", "device", "nodes", "roomName", "unknown", "who", "new"],
    applies: (sentence) => sentence.all("unknown").length <= NAME_WORDS_MAX,
    means: toDevicesIntent,
  },
  {
    // "How many devices are online"
    needs: [["device"], ["which", "all", "howMany"]],
    takes: ["person", "works", "nodes"],
    means: toDevicesIntent,
  },
  {
    // "What is the lab set to"
    needs: [["target"]],
    takes: [...PLACE, "kind", "who", "actuator", "howMany"],
    means: ({ kind, where }) => ({ type: "target", kind, where }),
  },
  {
    // "Should I turn the heating on"
    needs: [["should"], ["actuator"]],
    takes: [...PLACE, "act", "state"],
    applies: (sentence) =>
      sentence.all("actuator").every(({ actuatorKind }) => isThermostatJob(actuatorKind)),
    means: (sentence) => {
      const side = sentence.all("actuator")[0]?.actuatorKind === "cooling" ? "above" : "below";
      return {
        type: "recommendation",
        about: "heating",
        kind: "temperature",
        side,
        where: sentence.where,
      };
    },
  },
  {
    // "Why is the heater on", but not "light in the kitchen"
    needs: [["actuator"]],
    takes: [
      ...PLACE,
      "state",
      "not",
      "who",
      "anyone",
      "gone",
      "works",
      "broken",
      "howLong",
      "when",
    ],
    applies: (sentence) =>
      sentence.all("actuator").length === 1 && (!sentence.has("kind") || sentence.has("state")),
    means: (sentence) => {
      const [actuator = { text: "" }] = sentence.all("actuator");
      return { type: "actuator", actuator, where: sentence.where };
    },
  },
  {
    // "Which batteries are low"
    needs: [["battery"]],
    takes: [
      ...PLACE,
      "level",
      "free",
      "find",
      "new",
      "nodes",
      "device",
      "works",
      "broken",
      "howMany",
    ],
    means: ({ where }) => ({ type: "nodes", where, about: "batteries" }),
  },
  {
    // "Any Pi down", "is the CO2 sensor in the lab broken"
    needs: [["nodes", "broken"]],
    takes: [...PLACE, "works", "not", "kind", "howMany", "howLong", "when"],
    // "What does the CO2 sensor say" asks for a value.
    applies: (sentence) =>
      !sentence.has("kind") || (sentence.has("nodes") && sentence.has("broken", "works")),
    means: ({ where, kind }) => ({ type: "nodes", where, kind }),
  },
  {
    // "Is everything working"
    needs: [["works"]],
    takes: ["not"],
    applies: (sentence) => !sentence.has("room", "office", "find", "taken"),
    means: ({ where }) => ({ type: "nodes", where }),
  },
];

const RECOMMENDATIONS: readonly QuestionRule[] = [
  {
    // "Should we open a window", "can I close the window"
    needs: [["airing", "closing"]],
    takes: [...PLACE, "should", "find"],
    means: (sentence) => {
      const about = sentence.has("closing") ? "closing" : "window";
      return { type: "recommendation", about, kind: "co2", side: "above", where: sentence.where };
    },
  },
  {
    // "I'm cold"
    needs: [["self"], ["quality"]],
    takes: ["kind"],
    applies: ({ kind, side }) => kind !== "contact" && side !== undefined,
    means: (sentence) => ({
      type: "recommendation",
      about: "feeling",
      ...qualityOf(sentence),
      where: sentence.where,
    }),
  },
];

const PEOPLE: readonly QuestionRule[] = [
  {
    // "Is the lab booked", "how long is it booked"
    needs: [["booked"]],
    takes: [...PLACE, "when", "howLong", "before"],
    applies: (sentence) => !sentence.has("was", "did"),
    means: ({ where }) => ({ type: "bookings", where }),
  },
  {
    // "Can I lock up". The asker needs to know about all rooms, even if they only name one.
    needs: [["lockUp"]],
    takes: [...PRESENCE, ...PLACE, "should", "self", "who"],
    means: (sentence) => {
      const wantsYesOrNo = sentence.isYesNo && sentence.roomCount === 0 && sentence.has("should");
      return {
        type: "who",
        where: whereOf([]),
        wanted: wantsYesOrNo ? sentence.wanted : undefined,
      };
    },
  },
  {
    // "Where is Ana", "when did Ana arrive"
    needs: [["person"]],
    takes: [...PLACE, "arrived", "gone", "absent", "not", "when", "howLong", "last", "device"],
    tenses: UNTIL_NOW,
    applies: ({ time }) => !time.isBeforeToday,
    means: (sentence) => ({
      type: "where",
      people: sentence.people,
      isInRoom: sentence.has("where", ...PLACE),
    }),
  },
  {
    // "Who is out", "is everybody in". "Has everybody left" asks who is still in.
    needs: [
      ["who", "everyone"],
      ["gone", "absent", "not", "here", "arrived"],
    ],
    applies: asksWhoIsAway,
    means: (sentence) => ({ type: "away", isYesNo: sentence.isYesNo && !sentence.has("absent") }),
  },
  {
    // "Was anybody in the lab this morning", "how long has the lab been empty"
    needs: [[...PRESENCE, "who", "kind", "arrived"]],
    takes: [...PLACE, "when", "howLong", "first", "last", "howMany"],
    tenses: UNTIL_NOW,
    applies: asksAboutPastVisits,
    means: (sentence) => {
      const { time, whereOrWholeOffice: where, wanted } = sentence;
      // "How long has it been empty" looks back from now, so it isn't limited to today.
      const isUntilNow =
        sentence.has("howLong", "last", "when") && !sentence.has("first", "arrived", "who");
      return {
        type: "visits",
        where,
        span: isUntilNow && !time.isNamed ? undefined : time.span,
        wanted,
        // A yes would mean "at some time", which is wrong for "all rooms" and "everybody".
        isYesNo: sentence.isYesNo && !sentence.has("everyone", "all", "gone"),
        isAboutNames: sentence.has("who", "howMany") || sentence.kind === "count",
        isAboutFirst: sentence.has("first", "arrived"),
      };
    },
  },
  {
    // "Find me a quiet room", "where can I take a call"
    needs: [["find", "purpose"]],
    takes: [...PLACE, "quality", "degree", "free", "number", "anyone", "should", "works"],
    tenses: [...PRESENT, "length"],
    applies: (sentence) => sentence.has("find", "should", "free", "room", "where"),
    means: toFindIntent,
  },
  {
    // "A quiet free room"
    needs: [["free"], ["quality", "degree"], ["room", "office"]],
    applies: ({ kind }) => kind !== "contact",
    means: toFindIntent,
  },
  {
    // "Is the lab free", "which rooms have people", but not "is the office empty"
    needs: [["free", "taken", "anyone", "nobody"]],
    takes: [...PLACE, "howMany", "not"],
    applies: (sentence) =>
      sentence.whereOrWholeOffice.scope === "rooms"
        ? sentence.has("free", "taken")
        : sentence.has("room") ||
          (sentence.has("free", "taken") && !sentence.has("office", "here")),
    means: (sentence) => ({
      type: "occupancy",
      where: sentence.where,
      // "Which rooms are not free" asks for the taken ones.
      wanted: sentence.has("not") ? OPPOSITE_STATE[sentence.wanted] : sentence.wanted,
      isYesNo: sentence.isYesNo && sentence.roomCount === 1,
    }),
  },
  {
    // "Who is in", "is anybody still here"
    needs: [["who", "kind", ...PRESENCE]],
    takes: [...PLACE, "works", "howMany", "self"],
    applies: ({ kind = "count" }) => kind === "count",
    means: (sentence) => ({
      type: "who",
      where: sentence.whereOrWholeOffice,
      isAboutNames: sentence.has("who", "howMany", "kind"),
      // "Has everybody left" gets a yes or no. Other questions about everybody don't.
      wanted:
        sentence.isYesNo && (sentence.has("gone") || !sentence.has("everyone"))
          ? sentence.wanted
          : undefined,
    }),
  },
];

const VALUES: readonly QuestionRule[] = [
  {
    // "Temperature and humidity in the lab"
    needs: [["kind"]],
    takes: PLACE,
    explains: "kinds",
    applies: ({ kinds }) => kinds.length > 1,
    means: ({ where, kinds }) => ({ type: "room", where, kinds }),
  },
  {
    // "How long was the lab stuffy last week"
    needs: [["howLong"], ["quality", "limit", "level"]],
    takes: [...PLACE, "kind"],
    tenses: UNTIL_NOW,
    explains: "limit",
    applies: (sentence) =>
      sentence.time.isNamed &&
      hasValue(sentence) &&
      sentence.side !== undefined &&
      findCountedLimit(qualityOf(sentence)) !== undefined,
    means: (sentence) => {
      const { where, time, limit } = sentence;
      const about = { ...qualityOf(sentence), where, span: time.span, limit: limit?.value };
      return { type: "past", form: "hours", isYesNo: false, ...about };
    },
  },
  {
    // "When did the lab get so warm", "how long has the CO2 been above 1000"
    needs: [
      ["when", "howLong"],
      ["quality", "limit", "level"],
    ],
    takes: [...PLACE, "kind", "self"],
    tenses: UNTIL_NOW,
    explains: "limit",
    applies: (sentence) =>
      !sentence.time.isBeforeToday && hasValue(sentence) && sentence.side !== undefined,
    means: (sentence) => {
      return {
        type: "since",
        ...qualityOf(sentence),
        limit: sentence.limit?.value,
        where: sentence.where,
      };
    },
  },
  {
    // "How warm was the lab yesterday", "highest CO2 today"
    needs: [["kind", "quality", "degree", "limit"]],
    takes: [...PLACE, "most", "mean", "level", "when", "howMany"],
    tenses: UNTIL_NOW,
    explains: "limit",
    applies: (sentence) => {
      const { tense } = sentence.time;
      // "Highest" means a peak over time in "highest CO2 today" or "highest CO2 in the lab".
      // Otherwise, it compares the rooms right now, which a later rule handles.
      const isPeak = tense === "today" || sentence.has("when") || sentence.roomCount === 1;
      const isPast =
        tense === "past" || sentence.has("mean") || (sentence.has("most", "degree") && isPeak);
      return isPast && hasValue(sentence) && !comparesWithPast(sentence);
    },
    means: (sentence) => {
      const { where, time, limit } = sentence;
      const { kind } = qualityOf(sentence);
      // Every room is quiet and has fresh air at some point, so report the range instead.
      const isTrivial = (kind === "sound" || kind === "co2") && !sentence.has("most", "degree");
      const side = isTrivial && sentence.side === "below" ? undefined : sentence.side;
      const isYesNo =
        sentence.isYesNo && sentence.has("quality", "limit", "level") && !sentence.has("all");
      const form = sentence.has("mean") ? "mean" : "range";
      return {
        type: "past",
        kind,
        where,
        span: time.span,
        form,
        side,
        limit: limit?.value,
        isYesNo,
      };
    },
  },
  {
    // "Is the lab warmer than the kitchen"
    needs: [["degree", "most", "than"], ["roomName"]],
    takes: ["kind", "howMany", "room", "limit"],
    applies: (sentence) => sentence.roomCount > 1 && sentence.kind !== undefined,
    means: (sentence) => {
      const sideIndex = sentence.terms.findIndex(({ side }) => side !== undefined);
      // A yes or no refers to the first room, so only that room may precede the comparison.
      const isAboutFirst =
        sentence.terms.slice(0, sideIndex).filter((term) => term.rooms).length === 1;
      const isYesNo =
        sentence.isYesNo && sideIndex > 0 && isAboutFirst && sentence.isBefore("roomName", "than");
      return { type: "compare", ...qualityOf(sentence), rooms: sentence.rooms, isYesNo };
    },
  },
  {
    // "Rooms above 25", "is the lab warmer than 20 degrees"
    needs: [["limit", "comparative"]],
    takes: [...PLACE, "kind", "than", "howMany"],
    explains: "limit",
    applies: (sentence) => sentence.limit !== undefined && hasValue(sentence),
    means: (sentence) => {
      const { kind, side } = qualityOf(sentence);
      const wantsValues = sentence.roomCount > 0 && !sentence.isYesNo;
      const asked = wantsValues ? {} : { condition: side, limit: sentence.limit?.value };
      return { type: "reading", kind, where: sentence.where, ...asked };
    },
  },
  {
    // "Warmest room", "highest CO2"
    needs: [["degree", "most"]],
    takes: ["room", "kind"],
    applies: (sentence) =>
      sentence.kind !== undefined &&
      !isBooleanKind(sentence.kind) &&
      sentence.side !== undefined &&
      !comparesWithPast(sentence),
    means: (sentence) => ({ type: "extreme", ...qualityOf(sentence) }),
  },
  {
    // "Meeting room temp", "is it noisy in the open space"
    needs: [["kind", "quality"]],
    takes: [...PLACE, "level", "works", "nodes", "howMany", "self"],
    means: (sentence) => {
      const isAboutAnyRoom = sentence.roomCount === 0 && !sentence.has("how");
      // Don't answer yes or no to a statement ("it's freezing in reception"), or to "warm enough",
      // which doesn't mean "too warm".
      const wantsValues =
        sentence.has("self") || (sentence.has("works") && sentence.side !== undefined);
      const wantsYesOrNo = (sentence.isYesNo || isAboutAnyRoom) && !wantsValues;
      const fine = sentence.has("works") ? "fine" : undefined;
      return {
        type: "reading",
        kind: qualityOf(sentence).kind,
        where: sentence.where,
        condition: wantsYesOrNo ? (sentence.side ?? fine) : undefined,
        isRated: sentence.has("works", "self", "why"),
      };
    },
  },
  {
    // "Kitchen", "how are all rooms"
    needs: [["roomName", "room", "office"]],
    takes: ["works", "howMany"],
    applies: (sentence) => !sentence.has("where"),
    means: (sentence) => ({ type: "room", where: sentence.where, isRated: sentence.has("works") }),
  },
];

/** Matches "where is Zoe" and "is Zoe in". The answer says that nobody has this name. */
const STRANGER: QuestionRule = {
  needs: [["unknown"], ["where", "here"]],
  applies: (sentence) =>
    sentence.all("unknown").length <= NAME_WORDS_MAX &&
    (is(sentence.terms[0], "where") ||
      (is(sentence.terms[0], "be") && is(sentence.terms.at(-1), "here"))),
  means: (sentence) => ({ type: "where", people: [textOf(sentence, "unknown")], isInRoom: false }),
};

const RULES = [...SMALL_TALK, ...EQUIPMENT, ...RECOMMENDATIONS, ...PEOPLE, ...VALUES, STRANGER];

/** At most this many unknown words are accepted as the name of a person or a device. */
const NAME_WORDS_MAX = 2;

/**
 * Returns a question's intent, or undefined if no rule accounts for all its terms. Commands that
 * matched no template, and questions about the future, result in a refusal.
 */
export function understand(sentence: Sentence): Exclude<Intent, Write> | undefined {
  if (isCommand(sentence) || sentence.has("future") || sentence.time.tense === "future") {
    return { type: "refusal" };
  }
  return RULES.find((rule) => matchesRule(rule, sentence))?.means(sentence);
}

function matchesRule(rule: QuestionRule, sentence: Sentence): boolean {
  const { needs, takes = [], tenses = PRESENT, explains, applies } = rule;
  const known = [...ANYWHERE, ...needs.flat(), ...takes];
  return (
    needs.every((tags) => sentence.has(...tags)) &&
    sentence.terms.every((term) => is(term, ...known)) &&
    tenses.some((tense) => tense === sentence.time.tense) &&
    (sentence.limit === undefined || explains === "limit") &&
    (sentence.kinds.length < 2 || explains === "kinds") &&
    applies?.(sentence) !== false
  );
}

/** Whether a sentence is an order, such as "please open the door" but not "is the door open". */
function isCommand({ terms }: Sentence): boolean {
  const first = terms.find((term) => is(term, "be", "did", "should") || !is(term, ...POLITE));
  return is(first, "act");
}

const POLITE: readonly Tag[] = ["filler", "hello", "thanks"];

function isNoQuestion(sentence: Sentence): boolean {
  return !sentence.has("which", "where", "why", "how", "all", "office");
}

function asksWhoIsAway(sentence: Sentence): boolean {
  // "Who is not in" does, but "who has not left" doesn't.
  if (sentence.has("not")) return !sentence.has("gone", "absent");
  if (sentence.has("absent")) return true;

  // "Who has left" and "is everybody in" do, but "who is in" and "has everybody left" don't.
  return sentence.has("who") ? sentence.has("gone") : !sentence.has("gone");
}

function asksAboutPastVisits(sentence: Sentence): boolean {
  if (!isAboutPeople(sentence)) return false;

  // "How busy was the office" asks for an amount of use, which only the report has.
  const asksHowBusy = sentence.has("how", "howMany") && sentence.has("taken");
  if (asksHowBusy && sentence.kind !== "count") return false;

  // Reject "is the lab free on Thursday", which asks about next Thursday, not the last one.
  if (sentence.time.tense === "past") return sentence.has("was", "did") || !sentence.has("be");
  return sentence.has("when", "howLong", "first", "last", "arrived");
}

function isAboutPeople(sentence: Sentence): boolean {
  const { kind = "motion" } = sentence;
  return kind === "motion" || kind === "count";
}

/**
 * Whether a question compares with an earlier time. "Is it warmer" does, but "which room is warmer"
 * doesn't.
 */
function comparesWithPast(sentence: Sentence): boolean {
  return sentence.has("comparative") && !sentence.has("room", "where", "which", "when");
}

/** Whether the question is about a kind of reading other than motion. */
function hasValue(sentence: Sentence): boolean {
  const kind = sentence.kind ?? guessKindFromLimit(sentence);
  return kind !== undefined && kind !== "motion";
}

/** Guesses the kind from a limit's size: "above 25" is a temperature, and "above 1200" is CO₂. */
function guessKindFromLimit({ limit }: Sentence): Kind | undefined {
  const value = limit?.value ?? 0;
  if (value >= 10 && value <= 35) return "temperature";
  return value >= 400 ? "co2" : undefined;
}

/** Returns the kind and side that a question asks about. The default is a high temperature. */
function qualityOf(sentence: Sentence): { readonly kind: Kind; readonly side: Side } {
  return {
    kind: sentence.kind ?? guessKindFromLimit(sentence) ?? "temperature",
    side: sentence.side ?? "above",
  };
}

function textOf(sentence: Sentence, tag: Tag): string {
  return sentence
    .all(tag)
    .map(({ text }) => text)
    .join(" ");
}

function toFindIntent(sentence: Sentence): Extract<Intent, { type: "find" }> {
  const { kind, side, where } = sentence;
  // Nobody wants a noisy or stuffy room.
  const wanted = kind === "sound" || kind === "co2" ? "below" : side;
  const quality = kind && wanted && { kind, side: wanted };
  const mentionsGroupSize = sentence.all("number").some((term) => !is(term, "room", "filler"));
  return { type: "find", quality, where, mentionsGroupSize };
}

function toDevicesIntent(sentence: Sentence): Extract<Intent, { type: "devices" }> {
  const { people, where } = sentence;
  const name = textOf(sentence, "ip") || textOf(sentence, "host") || textOf(sentence, "unknown");
  return { type: "devices", people, where, name, every: decideListing(sentence) };
}

/** Decides whether a question asks for all Pis, the number of devices, or a list of devices. */
function decideListing(sentence: Sentence): "node" | "count" | "device" | undefined {
  if (sentence.has("nodes") && !sentence.has("device")) return "node";
  if (sentence.has("howMany")) return "count";
  return sentence.has("device") && sentence.has("which", "all") ? "device" : undefined;
}
