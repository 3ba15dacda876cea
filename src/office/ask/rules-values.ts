import { isBooleanKind, isSlowKind } from "../../base/kind.ts";
import type { Intent, Side } from "./intent.ts";
import {
  HABIT,
  isAboutPeople,
  kindOfValue,
  PLACE,
  type QuestionRule,
  qualityOf,
  sideOf,
  TIME,
  VALUE,
} from "./rule.ts";
import type { Sentence } from "./sentence.ts";

const SAME_TIME = /^(?:this time|a esta hora)$/;
const DIFFERENCE = /^(?:diff|gap|diferenca)/;
const BETTER = /^(?:better|worse)$/;

/** Values of the past, and comparisons. */
export const VALUE_RULES: readonly QuestionRule[] = [
  {
    // "Temperature and humidity in the lab"
    needs: [["kind"]],
    takes: [...PLACE, "kind", "than", "range", "level", "purpose"],
    isOneKind: false,
    applies: (said) => said.kinds.length > 1,
    means: (said) => ({ type: "room", where: said.where, kinds: said.kinds }),
  },
  {
    // "The difference between the lab and the kitchen", "is CO2 worse in the lab or the kitchen"
    needs: [["kind"], ["roomName"], ["than", "trend"]],
    takes: ["range", "howMany"],
    applies: (said) =>
      said.roomCount === 2 &&
      isSlowKind(said.kind ?? "motion") &&
      !said.has("quality", "degree") &&
      (said.matches(DIFFERENCE) || (said.matches(BETTER) && said.has("or", "than"))),
    means: (said) => ({
      ...{ type: "compare", kind: said.kind ?? "temperature", side: "above", rooms: said.rooms },
      ...{ isYesNo: false, isAmount: said.matches(DIFFERENCE) },
    }),
  },
  {
    // "Is 26 too hot"
    needs: [["number"], ["quality"]],
    takes: ["kind", "purpose"],
    applies: (said) => said.has("be") && said.roomCount === 0 && !said.has("room", "here"),
    means: (said) => ({ type: "comfort", kind: said.kind ?? "temperature" }),
  },
  {
    needs: [
      ["trend", "comparative"],
      ["kind", "quality", "degree"],
    ],
    takes: [...PLACE, "trend", "kind", "quality", "most", "howMany"],
    // "Is the lab warmer now", but not "the warmer room".
    applies: (said) =>
      !said.has("when", "howLong") &&
      !isAboutWholeDay(said) &&
      !(said.has("most") && said.has("time")) &&
      isSlowKind(said.kind ?? "temperature") &&
      (said.has("trend") ||
        (said.isYesNo &&
          said.roomCount < 2 &&
          !said.has("room", "than") &&
          !said.matches(/^(?:any|some)where$/))),
    means: (said) => ({ type: "trend", kind: said.kind ?? "temperature", where: said.where }),
  },
  {
    needs: [["degree", "most"], ["degree", "kind"], ["roomName"]],
    takes: ["kind", "howMany", "than", "range", "quality", "room"],
    applies: (said) => said.roomCount > 1,
    means: (said) => ({
      type: "compare",
      ...qualityOf(said),
      rooms: said.rooms,
      isYesNo: said.isYesNo && isAboutFirstRoom(said),
      isAmount: said.has("howMany"),
    }),
  },
  {
    needs: [
      ["when", "howLong"],
      ["quality", "trend", "comparative"],
    ],
    takes: [...PLACE, "time", "kind", "trend", "self", "act"],
    // "Since when is it this cold". "Mais frio" is also "the coldest".
    applies: (said) =>
      said.has("quality", "trend") || /^this /.test(said.first("comparative")?.text ?? ""),
    means: (said) => ({
      type: "since",
      ...qualityOf(said),
      where: said.where,
      isChange: said.has("trend"),
    }),
  },
  {
    // "When did the noise start"
    needs: [["when", "howLong"], ["kind"]],
    takes: [...PLACE, "act", "since"],
    applies: (said) => said.kind === "sound" && !said.has("degree", "most", "quality"),
    means: ({ where }) => ({ type: "since", kind: "sound", side: "above", where }),
  },
  {
    // "When was it above 25"
    needs: [["when", "howLong"], ["limit", "comparative"], ["number"]],
    takes: [...PLACE, "time", "kind", "than"],
    applies: (said) => said.limit !== undefined,
    means: (said) => ({
      type: "since",
      kind: said.kind ?? kindOfValue(said.limit) ?? "temperature",
      side: limitSideOf(said),
      limit: said.limit,
      where: said.where,
    }),
  },
  {
    // "Has it stayed under 28": the range tells it. A yes would mean "at some time".
    needs: [["stayed"], ["kind", "quality", "limit"]],
    takes: [...PLACE, ...TIME, "works", "ideal"],
    applies: (said) => isSlowKind(said.kind ?? "temperature"),
    means: (said) => ({
      ...{ ...past(said), kind: said.kind ?? kindOfValue(said.limit) ?? "temperature" },
      ...{ side: undefined, limit: said.limit, isYesNo: false, form: "range" },
    }),
  },
  {
    // "Was it ever above 25 today"
    needs: [["limit", "comparative"], ["number"]],
    takes: [...PLACE, ...TIME, "howOften", "kind", "than"],
    applies: (said) =>
      said.limit !== undefined && (said.isPast || said.isPastTense || said.has("time")),
    means: (said) => ({
      ...past(said),
      kind: said.kind ?? kindOfValue(said.limit) ?? "temperature",
      ...{ side: limitSideOf(said), limit: said.limit, isYesNo: said.isYesNo, form: "range" },
      isList: isListOfRooms(said),
    }),
  },
  {
    needs: [
      ["time", "clock", "at", "since", "range", "when", "mean", "was", "howOften"],
      ["kind", "quality", "degree"],
    ],
    takes: [
      ...PLACE,
      ...TIME,
      ...VALUE,
      "than",
      "when",
      "howMany",
      "arrived",
      "trend",
      "level",
      "anyone",
    ],
    applies: (said) =>
      !isAboutPeople(said) &&
      // "A luz ficou acesa" asks if it is on.
      (said.isPast || !said.has("lamp")) &&
      (said.isPast ||
        said.isPastTense ||
        isAboutWholeDay(said) ||
        said.has("when", "mean", "degree", "most")),
    means: past,
  },
  {
    needs: [["degree", "limit"], ["number"]],
    takes: [...PLACE, "kind", "howMany", "than", "not"],
    // "More than 2 rooms" is about no value.
    applies: (said) =>
      said.limit !== undefined && (said.kind ?? kindOfValue(said.limit)) !== undefined,
    means: (said) => ({
      type: "reading",
      kind: said.kind ?? kindOfValue(said.limit) ?? "temperature",
      where: said.where,
      // "Is the lab not above 30": a no could mean both.
      is: said.has("not") && said.roomCount > 0 ? undefined : limitSideOf(said),
      limit: said.limit as number,
      isNot: said.has("not") && said.isList,
      isAboutEvery: said.isAboutEvery,
    }),
  },
  {
    // "Is the lab at least 20 degrees"
    needs: [["at"], ["most"], ["number"], ["roomName"]],
    takes: ["kind"],
    applies: (said) => said.has("be") && !said.isPast,
    means: ({ kind, number, where }) => ({
      type: "reading",
      kind: kind ?? kindOfValue(number) ?? "temperature",
      where,
    }),
  },
  {
    // "Lab 21?"
    needs: [["number"], ["kind", "quality", "roomName"]],
    takes: [...PLACE, "kind", "quality", "at"],
    // "Room 12" is a name, and "from 9 to 12" a time.
    applies: (said) => {
      const meant = kindOfValue(said.number);
      const { kind = meant } = said;
      const isValue = kind !== undefined && (kind !== "temperature" || kind === meant);
      return isValue && said.isOneNumber && !said.isPast && !said.has("room");
    },
    means: (said) => ({
      type: "reading",
      kind: said.kind ?? kindOfValue(said.number) ?? "temperature",
      where: said.where,
    }),
  },
  {
    needs: [
      ["most", "time", "clock", "at", "since", "range"],
      ["roomName", "most"],
    ],
    takes: [...PLACE, ...TIME, "kind", "when", "most", "than", "howMany"],
    applies: (said) =>
      said.has("roomName") &&
      !isAboutPeople(said) &&
      // "Is the lab bigger than the kitchen" is about no value.
      (said.roomCount < 2 || said.kind !== undefined) &&
      (said.isPast || said.has("most")),
    means: past,
  },
  {
    // "Is the lab the driest room", "the gap between the warmest and the coldest": all, in order.
    needs: [["degree"], ["than", "roomName"], ["room", "office", "everyone"]],
    takes: [...PLACE, "kind", "than"],
    applies: (said) =>
      said.roomCount === 1
        ? said.isYesNo && said.isBefore("roomName", "degree")
        : sideOf(said) === undefined,
    means: (said) => {
      const { kind, side: first } = qualityOf(said);
      return { type: "reading", kind, first, where: { scope: "office" } };
    },
  },
  {
    needs: [["degree", "most"]],
    takes: [...PLACE, "kind", "find", "floor", "rooms", "range"],
    applies: (said) => said.kind !== undefined && !isBooleanKind(said.kind),
    // "The coldest and the warmest room"
    means: (said) =>
      sideOf(said) === undefined
        ? { type: "reading", kind: said.kind ?? "temperature", where: said.where, first: said.side }
        : { type: "extreme", ...qualityOf(said) },
  },
];

/** A yes is about the first room. It does not fit "are the lab and the hall warmer than". */
function isAboutFirstRoom(said: Sentence): boolean {
  const at = said.terms.findIndex(({ side }) => side !== undefined);
  // "As warm as" does not ask if it is warmer.
  const isEqual = said.terms[at]?.text.startsWith("as ") === true;
  return !isEqual && said.only(said.terms.slice(0, at)).roomCount < 2;
}

/** "Has it been stable today" */
function isAboutWholeDay(said: Sentence): boolean {
  return said.has("time") && said.matches(/\bbeen\b|^(?:stable|steady|estavel|changed|trend)$/);
}

/** The side of "above 25" and "colder than 20". */
function limitSideOf(said: Sentence): Side {
  return (said.first("limit") ?? said.first("degree"))?.side ?? "above";
}

function past(said: Sentence): Extract<Intent, { type: "past" }> {
  const { where, kind = "temperature" } = said;
  // "Has it been this stuffy all day" and "how much did it cool" ask for the range.
  const isRange =
    said.matches(/^all day$/) ||
    (said.has("howMany") && said.has("quality")) ||
    (said.has("trend") && said.has("most"));
  const side = isRange ? undefined : sideOf(said);
  if (isComparedWithNow(said)) {
    // "Is it always this cold" does not ask if it is colder.
    const isHabit = said.has("mean") && !said.has("than");
    // The answer has the value of now, not that of this week.
    const isTwoWeeks = said.matches(/^(?:this|est[ae]) (?:week|month|semana|mes)$/);
    // "Was it this cold" does not ask if it was colder.
    const isEqual = /^(?:this|as) /.test(said.first("comparative")?.text ?? "");
    const isYesNo = said.isYesNo && !isHabit && !isTwoWeeks && !isEqual;
    const form = said.isAboutNow ? "nowOverThen" : "thenOverNow";
    return { type: "past", kind, where, span: said.spanBefore, side, isYesNo, form };
  }
  const isYesNo = side !== undefined && said.has("quality") && said.isYesNo;
  // "Was the lab warmer than the kitchen" needs the values of both.
  const isOfRooms = said.roomCount > 1 && said.has("comparative", "than");
  const form = said.has("mean") || isOfRooms ? "mean" : "range";
  const span = said.span ?? (said.matches(HABIT) ? said.spanOfLast("week") : said.spanOrToday);
  // "Did it warm up this morning" does not ask if it was warm.
  if (isYesNo && said.has("trend")) {
    return { type: "past", kind, where, span, isYesNo: false, form };
  }
  return { type: "past", kind, where, span, side, isYesNo, form, isList: isListOfRooms(said) };
}

/** "Which rooms were hot yesterday", but not "which room was the hottest". */
function isListOfRooms(said: Sentence): boolean {
  return (
    said.has("which", "howMany") &&
    said.has("room") &&
    said.has("quality", "limit") &&
    !said.has("degree")
  );
}

/**
 * "Was it warmer yesterday", "has it warmed up since this morning", but not "the warmest room
 * yesterday".
 */
function isComparedWithNow(said: Sentence): boolean {
  if (said.roomCount > 1 || said.has("when") || said.matches(/^all day$/)) return false;
  if (said.has("trend") && said.has("since")) return true;
  // "This time last week"
  if (said.terms.some(({ text }) => SAME_TIME.test(text))) return true;
  // "Que temperatura" is no comparison.
  const isThan = said.terms.some(
    ({ tags }, at) => tags.includes("than") && (at > 0 || !tags.includes("filler")),
  );
  return isThan || (said.has("comparative") && said.isYesNo && !said.has("room"));
}
