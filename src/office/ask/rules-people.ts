import { isUnknown } from "./lexicon.ts";
import { PLACE, PRESENCE, type QuestionRule, TIME } from "./rule.ts";
import type { Sentence } from "./sentence.ts";

const HAS_LEFT = /\b(?:left|leave|gone|went|go home|saiu|sairam|sair|embora)\b/;

/** Where a person is, who is away, and who came when. */
export const PEOPLE_RULES: readonly QuestionRule[] = [
  {
    // "Was Ana the first one in"
    needs: [["person"], ["last", "arrived"]],
    takes: [...TIME, "room", "anyone", "last", "arrived"],
    isAlone: true,
    applies: (said) =>
      said.matches(/^(?:first|primeir[oa])\b/) && !said.isBeforeToday && !said.has("when"),
    means: () => ({ type: "arrivals" }),
  },
  {
    needs: [["person"]],
    takes: [
      ...(["find", "purpose", "self", "should"] as const),
      ...(["anyone", "everyone", "gone", "not"] as const),
      ...PLACE,
      ...TIME,
      "arrived",
      "when",
      "howLong",
      "last",
      "who",
      "works",
      "device",
      "absent",
      "topic",
      "order",
    ],
    // "Is it just Ana" asks for everybody.
    applies: (said) =>
      !said.has("nobody") && !said.matches(/^(?:besides|except|apart from|other than) me$/),
    means: (said) => ({
      type: "where",
      people: said.terms.flatMap(({ person }) => person ?? []),
      isPast: said.isBeforeToday || said.has("howOften"),
      isAboutArrival:
        (said.has("when") && (said.has("arrived") || said.matches(/^back\b/))) ||
        (said.has("howLong") && said.has("here") && said.isPastTense),
      isInRoom: said.has("roomName", "room") || said.matches(/^(?:where|onde|cade|with$|com$)/),
    }),
  },
  {
    needs: [
      ["who", "everyone", "anyone"],
      ["gone", "absent", "here", "not", "arrived"],
    ],
    takes: ["time", "howMany", "kind", "not"],
    // "Has everybody left" asks who is still in.
    applies: (said) =>
      !said.isBeforeToday &&
      (said.kind ?? "count") === "count" &&
      !said.has("nobody", "lockUp") &&
      !isAboutRemaining(said) &&
      (said.has("absent") ||
        said.has("not") ||
        ((!said.has("anyone") || (said.has("everyone") && said.has("arrived"))) &&
          said.has("who") === said.has("gone"))),
    means: (said) => ({
      type: "away",
      isYesNo: said.has("everyone") && !said.has("absent", "not"),
    }),
  },
  {
    // "How many have gone home", "has anybody left", "who left last"
    needs: [["gone"], ["who", "howMany", "anyone", "kind", "nobody"]],
    takes: [...TIME, "last", "nobody", "anyone", "limit"],
    applies: (said) =>
      (said.kind ?? "count") === "count" &&
      !said.isBeforeToday &&
      said.matches(HAS_LEFT) &&
      !isAboutRemaining(said) &&
      (said.has("who", "howMany") || isAboutLeaving(said)),
    means: () => ({ type: "away", isYesNo: false }),
  },
  {
    // "Did anybody arrive in the last hour"
    needs: [["anyone"], ["arrived"], ["time", "clock", "since"]],
    takes: TIME,
    isAlone: true,
    applies: (said) => !said.isBeforeToday && said.matches(/^(?:arriv|cheg|new$)/),
    means: () => ({ type: "arrivals" }),
  },
  {
    // "Is anybody late": nobody here knows when people should come, only when they did.
    needs: [
      ["anyone", "who"],
      ["be", "who"],
    ],
    isAlone: true,
    applies: (said) => said.matches(/^late$/) && !said.has("here", "was", "time"),
    means: () => ({ type: "arrivals" }),
  },
  {
    // "Who came first", "who was last", "who came before 9:30"
    needs: [
      ["arrived", "last"],
      ["who", "everyone", "anyone", "howMany"],
    ],
    takes: [
      "nobody",
      "when",
      "most",
      "last",
      "arrived",
      "who",
      "anyone",
      "order",
      "kind",
      "person",
      ...TIME,
    ],
    applies: (said) =>
      said.has("who", "when", "howMany", "last") &&
      (said.has("arrived") || said.has("who", "last")) &&
      (said.kind ?? "count") === "count" &&
      !said.has("gone", "roomName", "taken") &&
      (said.has("arrived") || !said.has("nobody")) &&
      !said.isBeforeToday,
    means: () => ({ type: "arrivals" }),
  },
  {
    needs: [["where", "here", "arrived", "last", "gone"], ["unknown"]],
    takes: ["unknown", "arrived", "last", "when"],
    applies: isAboutStranger,
    means: (said) => {
      const words = said.terms.filter(isUnknown).map(({ text }) => text);
      return { type: "where", people: [words.join(" ")] };
    },
  },
];

/** "Where is Zoe", "is Zoe in": nothing but one or two unknown words. */
function isAboutStranger(said: Sentence): boolean {
  const unknown = said.terms.filter(isUnknown);
  const last = said.terms.findLast(({ time }) => time !== "today");
  const [first] = said.terms;
  const next = said.terms[said.terms.findLastIndex(isUnknown) + 1];
  const isAsked =
    next?.tags[0] === "arrived" ||
    first?.tags.some((tag) => tag === "where" || tag === "last") ||
    last?.tags.some((tag) => tag === "here" || tag === "arrived" || tag === "gone");
  return (
    isAsked === true &&
    unknown.length <= 2 &&
    !said.has("kind", "quality", "roomName", ...PRESENCE.filter((tag) => tag !== "gone"))
  );
}

/** "Has anybody left", but neither "do we have anybody left" nor "did I leave anybody inside". */
function isAboutLeaving(said: Sentence): boolean {
  if (said.matches(/^ja (?:sai|fo)|^saiu$/)) return !said.has("here", "lockUp", "everyone");
  if (
    said.has("here", "lockUp") ||
    said.isBefore("gone", "anyone") ||
    said.matches(/^(?:we|do we|we have)$/)
  )
    return false;
  const isPerfect = /^(?:has|have|did|ja|ainda|last to leave)\b/.test(said.terms[0]?.text ?? "");
  return isPerfect || said.matches(/^(?:today|have)$/);
}

/** "Who is left", "how many left in the office" and "who hasn't left" ask who is still in. */
function isAboutRemaining(said: Sentence): boolean {
  const isState = said.has("here", "not") || said.matches(/^(?:is|are|whos|who is|still)\b/);
  return said.matches(/^left$/) && isState;
}
