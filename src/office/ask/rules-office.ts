import type { Side } from "./intent.ts";
import {
  isAboutPeople,
  kindOfValue,
  PLACE,
  PRESENCE,
  type QuestionRule,
  qualityOf,
  TIME,
} from "./rule.ts";
import { FIND_RULE, isAboutMeeting } from "./rule-find.ts";
import type { Sentence } from "./sentence.ts";
import type { TimeSpan } from "./time.ts";
import { CROWDED, LAST_ONE } from "./yes-no.ts";

/** Rooms, and how it is now. */
export const OFFICE_RULES: readonly QuestionRule[] = [
  {
    // "Which room is comfortable"
    needs: [["works"], ["room", "office"]],
    takes: ["not", "most"],
    applies: (said) => said.matches(/comf|conf|cos[yi]|coz|pleasant|agrad/),
    means: ({ where }) => ({ type: "room", where, isRated: true }),
  },
  {
    needs: [["works"]],
    takes: ["not"],
    applies: (said) => said.rooms.length === 0,
    means: (said) => ({ type: "nodes", where: said.where, isAboutRooms: said.matches(OK) }),
  },
  {
    // "Is it ok to work in the lab"
    needs: [["purpose"], ["should", "works", "enough", "find"], ["roomName"]],
    isAlone: true,
    applies: (said) =>
      said.roomCount === 1 &&
      said.isYesNo &&
      said.matches(/\b(?:ok|okay|good|fine|bo[ma])\b/) &&
      said.matches(/work|trabalh|focus|concentr/),
    means: ({ where }) => ({ type: "room", where, isRated: true }),
  },
  {
    // "Is somebody in the lab with the lights off", "should I turn the lab lights off"
    needs: [["kind"], ["anyone", "nobody", "should"], ["roomName"]],
    takes: ["quality", "lamp", "act", "anyone", "nobody", "should"],
    isAlone: true,
    applies: (said) =>
      (said.kind === "light" || (said.kind === "contact" && !said.has("should"))) &&
      (said.has("should") || said.matches(/^(?:with|com|sem)\b/)),
    means: ({ kind = "light", where }) => {
      return { type: "reading", kind, where, isRated: true, isWithPeople: true };
    },
  },
  {
    // "Is the lab the only free room", "is the lab window the only one open"
    needs: [["nobody"], ["roomName"], ["free", "taken", "quality", "limit"]],
    takes: ["room", "kind", "number"],
    isAlone: true,
    applies: (said) =>
      said.matches(/^(?:only|unic[oa])\b/) &&
      said.isBefore("roomName", "nobody") &&
      !said.has("or"),
    means: (said) => {
      const where = { scope: "office" } as const;
      const { limit } = said;
      if (limit !== undefined) {
        const kind = said.kind ?? kindOfValue(limit) ?? "temperature";
        return { type: "reading", kind, where, is: said.first("limit")?.side, limit };
      }
      const wanted = said.has("free") ? "free" : "taken";
      if (!said.has("quality")) return { type: "occupancy", where, wanted, isYesNo: false };
      return { type: "reading", kind: qualityOf(said).kind, where, is: said.side };
    },
  },
  {
    // "Is the office open" asks whether somebody is in, and not for a door.
    needs: [["quality"], ["office"]],
    isAlone: true,
    applies: (said) =>
      said.kind === "contact" &&
      said.matches(/(?:office|escritorio)$/) &&
      !said.has("all", "which", "kind", "was", "how", "why"),
    means: ({ where }) => ({ type: "who", where }),
  },
  {
    needs: [["enough"], ["kind", "quality"]],
    takes: [...PLACE, "kind", "quality", "purpose", "self"],
    means: (said) => ({
      type: "reading",
      kind: said.kind ?? "temperature",
      where: said.where,
      is: said.isYesNo ? "fine" : undefined,
      enough: enoughSide(said),
    }),
  },
  {
    // "Is there a meeting now"
    needs: [["purpose"]],
    takes: ["roomName"],
    isAlone: true,
    applies: isAboutMeeting,
    means: ({ where }) => ({ type: "occupancy", where, wanted: "taken", isYesNo: false }),
  },
  FIND_RULE,
  {
    needs: [
      ["time", "clock", "when", "howLong", "last", "was", "at"],
      [...PRESENCE, "kind", "who", "arrived", "here"],
    ],
    takes: [
      ...([...PRESENCE, ...PLACE, ...TIME, "when", "last", "who", "arrived", "kind"] as const),
      ...(["howMany", "howLong", "purpose", "stayed"] as const),
    ],
    applies: (said) =>
      // "How long have they been in the meeting room"
      (isAboutPeople(said) || (said.has("howLong") && said.has("roomName"))) &&
      (said.isPast ||
        said.has("when", "howLong", "last") ||
        // "Who was in the kitchen", "was the lab free"
        said.isAboutState),
    means: (said) => ({
      type: "visits",
      where: said.whereAbout,
      // "How long was the lab empty today" asks since when.
      span:
        said.has("howLong") && !said.isBeforeToday
          ? undefined
          : isAboutFirst(said) || (said.isPastTense && !said.has("when", "last"))
            ? (leavingSpan(said) ?? said.spanOrToday)
            : leavingSpan(said),
      wanted: said.wanted,
      // "Last one out yesterday", "were all rooms used"
      isYesNo: said.isYesNo && !said.matches(LAST_ONE) && !(said.has("every") && said.has("taken")),
      isAboutNames: said.has("who", "howMany", "howOften", "how") || said.kind === "count",
      isAboutFirst: isAboutFirst(said),
      isLongestFirst: said.has("which") && said.has("free"),
    }),
  },
  {
    needs: [
      ["free", "taken", "room"],
      ["free", "taken", "anyone", "nobody"],
    ],
    takes: [
      ...PLACE,
      ...(["free", "taken", "anyone", "howMany", "kind", "purpose", "number"] as const),
      ...(["not", "than", "most", "limit"] as const),
    ],
    applies: (said) =>
      (said.kind ?? "count") === "count" &&
      !(said.matches(CROWDED) && said.has("roomName")) &&
      // "Which rooms have people"
      (said.has("free", "taken") || (said.isList && said.kind === undefined)) &&
      (said.whereAbout.scope === "rooms" || !(said.has("office") || isAboutWholeFloor(said))),
    means: (said) => ({
      type: "occupancy",
      where: said.where,
      // "Which rooms are not free"
      wanted: said.has("not") && said.isList ? said.unwanted : said.wanted,
      isYesNo: said.isYesNo && said.roomCount === 1,
      isAboutEvery: said.isAboutEvery,
    }),
  },
  {
    needs: [["who", "kind", ...PRESENCE]],
    takes: [
      ...([...PRESENCE, ...PLACE, "who", "works", "howMany", "should", "self", "kind"] as const),
      // "Is Ana alone"
      ...(["not", "person", "stayed"] as const),
    ],
    // "Is Ana busy"
    applies: (said) =>
      (said.kind ?? "count") === "count" && !(said.has("person") && said.has("taken", "free")),
    means: (said) => ({
      type: "who",
      where: said.whereAbout,
      isAboutNames: said.has("who", "howMany") || said.kind === "count" || said.matches(CROWDED),
      wanted:
        said.isYesNo && !said.has("person") && (said.has("gone") || !said.has("everyone"))
          ? said.wanted
          : undefined,
    }),
  },
  {
    needs: [["kind", "quality"]],
    takes: [
      ...([
        ...PLACE,
        "kind",
        "quality",
        "works",
        "nodes",
        "howMany",
        "self",
        "act",
        "find",
        "not",
        "than",
      ] as const),
      // "Did somebody leave the lights on"
      ...([
        "anyone",
        "gone",
        "who",
        "absent",
        "level",
        "arrived",
        "ideal",
        "rooms",
        "range",
        "lamp",
      ] as const),
    ],
    // "Rooms without a CO2 sensor"
    applies: (said) => !(said.has("not") && said.has("nodes")),
    means: (said) => ({
      type: "reading",
      kind: said.kind ?? "temperature",
      where: said.where,
      // "Which rooms are hot" is not answered with all rooms.
      isNot: said.has("not") && said.isList,
      isAboutEvery: said.isAboutEvery,
      isOneDoor: said.kind === "contact" && DOORS.test(said.first("kind")?.text ?? ""),
      // "How is the air", "isn't it too humid"
      isRated:
        said.isAboutAir ||
        said.has("not", "ideal", "works") ||
        isStatement(said) ||
        said.matches(/^(?:lights?|luz|luzes)$/),
      is:
        // "I have a headache, is the air ok": both a yes and a no could mean that it is.
        (said.has("works") && said.has("quality")) || isStatement(said)
          ? undefined
          : said.isYesNo || (said.rooms.length === 0 && !said.has("how"))
            ? (said.first("quality")?.side ?? said.first("level")?.side ?? fine(said))
            : undefined,
    }),
  },
  {
    // "Is it hot everywhere or only in the kitchen": all rooms, in order.
    needs: [["quality"], ["every", "office"], ["or"], ["nobody"], ["roomName"]],
    means: (said) => {
      const { kind, side: first } = qualityOf(said);
      return { type: "reading", kind, first, where: { scope: "office" } };
    },
  },
  {
    // "Is it too hot to work in the lab"
    needs: [["quality"], ["purpose"], ["roomName"]],
    applies: (said) => said.matches(/^too$/) && said.isYesNo,
    means: (said) => ({
      type: "reading",
      kind: qualityOf(said).kind,
      where: said.where,
      is: said.side,
    }),
  },
  {
    // "Is the lab lit"
    needs: [["lamp"]],
    takes: PLACE,
    applies: (said) => said.matches(/^lit$/),
    means: ({ where }) => ({ type: "reading", kind: "light", where, isRated: true }),
  },
  {
    // "Overview of all rooms"
    needs: [["rooms"]],
    applies: (said) => said.matches(/^overview$/) && said.has("room"),
    means: ({ where }) => ({ type: "room", where }),
  },
  {
    // "Are they still in the lab"
    needs: [["be"], ["here"], ["roomName"]],
    applies: (said) => said.matches(/^(?:they|eles)$/),
    means: ({ where }) => ({ type: "who", where }),
  },
  {
    // "How are all the rooms"
    needs: [["how"], ["room", "rooms"]],
    isAlone: true,
    applies: (said) => said.has("every") && said.roomCount === 0,
    means: ({ where }) => ({ type: "room", where }),
  },
  { needs: [["rooms"]], means: () => ({ type: "rooms" }) },
  {
    needs: [["where", "floor"], ["roomName"]],
    means: (said) => ({ type: "place", where: said.where }),
  },
  {
    needs: [["roomName"]],
    takes: ["works", "nodes", "howMany", "than"],
    means: (said) => ({
      type: "room",
      where: said.where,
      isRated: said.has("works") || said.matches(/worr/),
    }),
  },
  {
    needs: [["room", "all"]],
    takes: ["howMany"],
    // "Anything here"
    applies: (said) => said.has("room") || !said.has("here"),
    means: () => ({ type: "rooms" }),
  },
];

const OK = /^(?:ok|okay|fine|alright|all right|all good|em ordem|bem)$/;
/** "The front door", and not all doors. */
const DOORS = /^(?:front|back|main|side|balcony) door$|^porta d|^porta principal$/;

/** "When did everybody leave last night": most people leave before the night begins. */
function leavingSpan(said: Sentence): TimeSpan | undefined {
  const { span } = said;
  const isLate = said.terms.some(({ time }) => time === "night" || time === "evening");
  if (span === undefined || !isLate || !said.has("gone") || said.hours.length > 0) return span;
  return { ...span, fromMs: new Date(span.fromMs).setHours(12) };
}

/** "It's freezing in reception" is no question, so the answer does not begin with no. */
function isStatement(said: Sentence): boolean {
  const isFelt = /^(?:its|it is|it feels|im|i am|i feel|feeling|estou|morrendo)/.test(
    said.terms[0]?.text ?? "",
  );
  return isFelt && said.roomCount === 1 && said.has("quality") && said.kind !== "contact";
}

/** "Is the first floor empty", after the floor was taken out of the question. */
function isAboutWholeFloor(said: Sentence): boolean {
  const isEmpty = said.matches(/^(?:empty|deserted|vazio)$/);
  return isEmpty && said.isYesNo && said.has("be") && !said.has("room", "all");
}

function isAboutFirst(said: Sentence): boolean {
  return said.terms.some(({ text }) =>
    /^(?:first(?! thing)|earliest|primeir|comecou|start|began|g[eo]t going)/.test(text),
  );
}

/** "Warm enough", but not "is the hot lab ok for work". */
function enoughSide(said: Sentence): Side | undefined {
  if (!said.matches(/enough|suficiente/)) return undefined;
  const at = said.terms.findIndex(({ tags }) => tags.includes("enough"));
  const side = said.terms[at - 1]?.side ?? said.terms[at + 1]?.side;
  return side ?? (said.kind === "light" ? "above" : undefined);
}

function fine(said: Sentence): "fine" | undefined {
  return said.has("works") ? "fine" : undefined;
}
