import type { Intent } from "./intent.ts";
import type { Sentence } from "./sentence.ts";
import { isDay, isOneOf, isPartOfDay, type Tag, type Term } from "./term.ts";

/** These answers have no data that could be about something else than the question. */
const WITHOUT_DATA: readonly Intent["type"][] = [
  ...(["help", "greeting", "thanks", "about", "cannot", "future", "topic", "booking"] as const),
  ...(["register", "iam", "device", "devices", "set-how", "comfort", "bye", "follow-up"] as const),
  ...(["sorry", "passes", "left-on"] as const),
];

/** The answers that contain a name, a time or an amount. */
const ANSWERS: Partial<Record<Tag, readonly Intent["type"][]>> = {
  who: ["who", "away", "arrivals", "occupancy", "target", "room", "visits"],
  when: ["visits", "since", "where", "past", "arrivals", "nodes", "periods", "usual"],
  howLong: ["visits", "since", "where", "past", "arrivals", "nodes", "periods"],
  howOften: ["periods", "nodes"],
  howMany: [
    ...(["who", "away", "arrivals", "occupancy", "visits", "reading", "compare", "nodes"] as const),
    ...(["rooms", "room", "past", "trend", "extreme", "target", "periods"] as const),
  ],
};

const MEETS = /\b(?:talk|speak|catch|chat|word|ask|borrow|falar|reunir|conversar)\b/;
const QUESTIONS: readonly Tag[] = ["who", "howMany", "howOften", "when", "howLong"];

/**
 * The names, numbers and questions that a rule accepts, but that are not in its intent. So a rule
 * can't ignore half of a question, whatever it accepts.
 */
export function unusedBy(said: Sentence, intent: Intent): readonly Term[] {
  if (WITHOUT_DATA.includes(intent.type)) return [];
  const rooms = roomsIn(intent);
  const numbers = said.terms.filter(({ tags }) => tags.includes("number"));
  const used = numbers.filter((term) => isNumberUsed(term, said, intent));
  return said.terms.filter((term, at) => {
    const { tags, person } = term;
    // "What is Ana working on", "how is Ana"
    const isAboutMore = tags[0] === "which" || tags[0] === "how";
    if (isAboutMore && intent.type === "where" && intent.people.length === 1)
      return !said.has("when", "room", "device", "floor");
    // "Can I talk to Ana", but not "does Ana have a meeting"
    const isVisit = MEETS.test(term.text);
    if (intent.type === "where" && tags.includes("purpose") && !tags.includes("device") && !isVisit)
      return true;
    // "Is Ben's manager in"
    if (intent.type === "where" && tags[0] === "topic" && isOwner(said.terms[at - 1])) return true;
    if (tags[0] === "anyone" && isOnlyAboutValues(intent)) return true;
    if (isAskedAgain(said.terms, at) || isOtherSide(term, intent)) return true;
    if (term.rooms !== undefined) {
      // The answer says where somebody is.
      if (intent.type === "where" && said.has("person") && !intent.isPast) return false;
      // The room that somebody wants to leave.
      if (intent.type === "find") return false;
      if (intent.type === "extreme" && said.has("comparative") && said.has("where", "office"))
        return false;
      const isRanking =
        (intent.type === "reading" && intent.first !== undefined) ||
        (said.matches(/^(?:only|unic[oa])\b/) && "where" in intent);
      return (
        !isRanking && !tags.includes("office") && !term.rooms.every((room) => rooms.includes(room))
      );
    }
    if (person !== undefined) return !peopleIn(intent, said).includes(person);
    if (isOtherTime(term, said) || isOtherLimit(term, said, intent)) return true;
    if (tags.includes("number")) return !used.includes(term);
    return tags.some((tag) => ANSWERS[tag]?.includes(intent.type) === false) && !isMore(tags);
  });
}

/**
 * The words that change a question, but that the plain question of its class does not have: "is the
 * heating on with a window open", "are the balcony sensors working".
 */
export function lostByClass(said: Sentence, intent: Intent): readonly string[] {
  if (!("where" in intent) || WITHOUT_DATA.includes(intent.type)) return [];
  const { terms } = said;
  const lost = terms.filter((term, at) => {
    const { tags } = term;
    if (tags[0] === "heating") return "kind" in intent && intent.kind === "contact";
    // "Has the humidity spiked" does not ask for its value.
    if (tags[0] === "trend") return intent.type === "reading" && terms[0]?.text === "has";
    if (term === said.limitTerm) return said.has("limit") && !isNumberUsed(term, said, intent);
    if (term.time !== undefined) return "span" in intent && isOtherTime(term, said);
    return tags[0] === "unknown" && !said.has("roomName") && isPlaceAt(terms, at);
  });
  return lost.map(({ text }) => text);
}

function isOwner(term: Term | undefined): boolean {
  return term?.person !== undefined && term.text.endsWith("s") && !term.person.endsWith("s");
}

/** Whether a word stands where the name of a room would: "the balcony Pi", "CO2 da varanda". */
function isPlaceAt(terms: readonly Term[], at: number): boolean {
  const isSubject = (term: Term | undefined) => isOneOf(term?.tags ?? [], "kind", "nodes");
  const hasArticle = terms[at - 1]?.text === "the";
  if (hasArticle && isSubject(terms[at + 1])) return true;
  const before = at - (hasArticle ? 2 : 1);
  const place = hasArticle ? /^(?:in|at|on|of)$/ : /^(?:in|[dn][ao])$/;
  const subject = terms[before - 1];
  return (
    place.test(terms[before]?.text ?? "") && (isSubject(subject) || subject?.kind !== undefined)
  );
}

/** Whether an answer has what a word such as "when" asks for. */
export function isAnsweredBy(tag: Tag, { type }: Intent): boolean {
  return [...WITHOUT_DATA, "output"].includes(type) || ANSWERS[tag]?.includes(type) !== false;
}

/** A time that is not in the answer, which is about one span of time. */
function isOtherTime(term: Term, said: Sentence): boolean {
  const { terms } = said;
  if (term.tags.includes("clock")) return !said.isInTime(term);
  // "31 February"
  if (term.time === "date" && said.span === undefined) return true;
  // "Yesterday or on Monday". "Friday 20 November" is one day.
  if (isDay(term) && term.time !== "date") {
    return term !== terms.find(isDay) && !said.dayRange.includes(term);
  }
  // "The warmest night" would be answered for the last one.
  const isRanked = terms[terms.indexOf(term) - 1]?.text.endsWith("est") === true;
  if (isRanked && isPartOfDay(term) && !term.text.includes(" ")) return true;
  // "At night this week" would be answered for one night.
  const isLong = term.time === "week" || term.time === "lastWeek" || term.time === "month";
  const isWithinDay = terms.some(isPartOfDay) || said.hours.length > 0;
  return isLong && isWithinDay && !terms.some(isDay) && !said.has("ago", "than");
}

/** "Did somebody leave the lights on" is about the lights, "is anyone there" about no value. */
function isOnlyAboutValues(intent: Intent): boolean {
  const isValue = intent.type === "reading" || intent.type === "past" || intent.type === "trend";
  return isValue && intent.kind !== "light" && intent.kind !== "contact";
}

/** A limit that is not in the answer: "above 1500 ppm for more than an hour". */
function isOtherLimit(term: Term, said: Sentence, intent: Intent): boolean {
  // "Over the weekend"
  if (term.tags[0] !== "limit" || term.tags.includes("filler")) return false;
  if (["matching", "target", "compare", "away"].includes(intent.type)) return false;
  return !("limit" in intent) || intent.limit === undefined || term !== said.first("limit");
}

/** The second question in "who is in and who is out". */
function isAskedAgain(terms: readonly Term[], at: number): boolean {
  const [tag] = terms[at]?.tags ?? [];
  // "Is anyone in the lab and is the window open"
  if (tag === "be" && terms[at - 1]?.text === "and")
    return isOneOf(terms[0]?.tags ?? [], "be", "who");
  // "Is the lab free and how loud is it"
  if (terms[at - 1]?.text === "and" && /^how\b/.test(terms[at]?.text ?? "")) return at > 2;
  // "The lights are on, is anyone there"
  if (tag === "anyone" && terms[at - 1]?.tags[0] === "be") {
    return terms.slice(0, at).some(({ kind }) => kind === "light" || kind === "contact");
  }
  const isOne = tag !== undefined && QUESTIONS.includes(tag);
  return isOne && terms.slice(0, at).some(({ tags }) => tags[0] === tag);
}

/** "Cold" in "is it hot in the lab and cold in the kitchen", which is a question of its own. */
function isOtherSide({ tags, side }: Term, intent: Intent): boolean {
  const asked = intent.type === "reading" ? intent.is : undefined;
  return tags[0] === "quality" && (asked === "above" || asked === "below") && side !== asked;
}

/** A word with another meaning too, such as "first". */
function isMore(tags: readonly Tag[]): boolean {
  return tags.some((tag) => ANSWERS[tag] === undefined);
}

function roomsIn(intent: Intent): readonly string[] {
  if (intent.type === "matching") {
    const than = intent.conditions.flatMap((one) => ("than" in one && one.than) || []);
    return [...than, ...(intent.where.scope === "rooms" ? intent.where.rooms : [])];
  }
  if (intent.type === "compare") return intent.rooms;
  return "where" in intent && intent.where?.scope === "rooms" ? intent.where.rooms : [];
}

function peopleIn(intent: Intent, said: Sentence): readonly string[] {
  if (intent.type === "arrivals") return said.terms.flatMap(({ person }) => person ?? []);
  // "Is Ana alone" is answered with the names of all people.
  const isList =
    intent.type === "who" && intent.wanted === undefined && intent.where.scope === "office";
  if (isList) return said.terms.flatMap(({ person }) => person ?? []);
  return "people" in intent ? intent.people : [];
}

function isNumberUsed(term: Term, said: Sentence, intent: Intent): boolean {
  if ("limit" in intent && intent.limit !== undefined && term === said.limitTerm) return true;
  if ("span" in intent && intent.span !== undefined) return said.isInTime(term);
  if (intent.type === "matching") {
    const limits = intent.conditions.map((one) => "limit" in one && one.limit);
    return limits.includes(said.inCelsius(Number(term.text)));
  }
  if (intent.type === "compare") return intent.isAmount === true;
  // The answer lists all times of arrival, or of leaving.
  if (intent.type === "away") return said.isInTime(term) || term === said.limitTerm;
  if (intent.type === "arrivals") return said.isInTime(term);
  // "Is the lab set to 21"
  if (intent.type === "target") return said.terms[0]?.tags.includes("be") === true;
  if (intent.type === "find") return intent.isForSome === true || said.isInTime(term);
  if (intent.type === "set-target") return term === said.numberTerm;
  return intent.type === "reading" && intent.limit === undefined;
}
