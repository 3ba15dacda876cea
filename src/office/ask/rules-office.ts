import type { Kind } from "../../base/kind.ts";
import type { Side } from "./intent.ts";
import { isAboutPeople, PLACE, PRESENCE, type QuestionRule, qualityOf, TIME } from "./rule.ts";
import type { Sentence } from "./sentence.ts";
import { isOneOf } from "./term.ts";
import type { TimeSpan } from "./time.ts";

/** Rooms, Pis, and how it is now. */
export const OFFICE_RULES: readonly QuestionRule[] = [
  {
    needs: [["nodes", "broken"]],
    takes: [
      ...([...PLACE, "works", "broken", "nodes", "device", "howMany", "howLong", "when"] as const),
      ...(["anyone", "not", "self", "most", "trend"] as const),
    ],
    // "Is anybody down there" is about people, and "my laptop is broken" about no Pi.
    applies: (said) => said.has("nodes") || !said.has("anyone", "device"),
    // "Is the open space dead": the Pi, or nobody there?
    means: (said) => ({
      type: "nodes",
      where: said.where,
      isAboutPeople: !said.has("nodes") && DEAD.test(said.first("broken")?.text ?? ""),
      isAboutRooms: !said.has("nodes") && said.matches(ANY_TROUBLE),
    }),
  },
  {
    // "Is the CO2 sensor in the lab broken"
    needs: [["nodes"], ["broken"], ["kind"]],
    takes: [...PLACE, "not", "works"],
    means: (said) => ({ type: "nodes", where: said.where }),
  },
  {
    // "Is the door counter working"
    needs: [["passes"], ["broken", "works"]],
    takes: [...PLACE, "not", "nodes"],
    means: (said) => ({ type: "nodes", where: said.where }),
  },
  {
    // "Is the kitchen online"
    needs: [["works"], ["roomName"]],
    applies: (said) => said.matches(/^(?:online|connected|reachable|responding|reporting)$/),
    means: (said) => ({ type: "nodes", where: said.where }),
  },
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
    means: (said) => ({ type: "nodes", where: said.where }),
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
    needs: [["find", "purpose"]],
    takes: [
      "howTo",
      "not",
      "time",
      "self",
      ...PLACE,
      "purpose",
      "quality",
      "free",
      "degree",
      "find",
      "taken",
      "number",
      "anyone",
      "should",
      "works",
    ],
    // "Is the lab too hot to work in" is about the lab.
    // "Did anyone work on the weekend" asks for no room.
    applies: (said) =>
      !(said.has("anyone") && said.isPast) &&
      // "Whose phones do you see" is about no call.
      !said.matches(/^phones$/) &&
      // "When is the standup"
      (!said.has("when") || said.has("find", "free", "room")) &&
      // "Is the lab taken, I need it", but not "are all meeting rooms in use".
      (said.has("find") || said.first("taken")?.tags.includes("purpose") !== false) &&
      // "The lab is too warm, what do you suggest" and "does it need heating" ask for no room.
      !(said.roomCount === 1 && said.has("quality", "heating") && !isSearch(said)) &&
      // "Are they back from the meeting"
      !(
        said.has("here") &&
        !said.has("find", "should", "free", "room", "quality", "where", "howTo", "kind")
      ) &&
      (said.roomCount !== 1 || said.has("find", "should", "free", "works")),
    means: (said) => {
      const quality = wantedQuality(said);
      const isForSome = !said.isPast && said.has("number");
      // "The lab is too hot, where can I work" asks for another room.
      const isLeaving = said.matches(COMPLAINT) && said.isBefore("roomName", "find");
      return {
        type: "find",
        quality,
        where: isLeaving ? { scope: "office" } : said.where,
        isForSome,
      };
    },
  },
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
      isYesNo: said.isYesNo,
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
      // "Which rooms have people"
      (said.has("free", "taken") || (said.isList && said.kind === undefined)) &&
      (said.whereAbout.scope === "rooms" || !said.has("office")),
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
    applies: (said) => said.kind === undefined || said.kind === "count",
    means: (said) => ({
      type: "who",
      where: said.whereAbout,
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
        said.has("not") ||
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
  { needs: [["rooms"]], means: () => ({ type: "rooms" }) },
  {
    needs: [["where", "floor"], ["roomName"]],
    means: (said) => ({ type: "place", where: said.where }),
  },
  {
    needs: [["roomName"]],
    takes: ["works", "nodes", "howMany", "than"],
    means: (said) => ({ type: "room", where: said.where, isRated: said.has("works") }),
  },
  {
    needs: [["room", "all"]],
    takes: ["howMany"],
    // "Anything here"
    applies: (said) => said.has("room") || !said.has("here"),
    means: () => ({ type: "rooms" }),
  },
];

const HERE = /^(?:here|in here|aqui)\b/;
const COMPLAINT = /^(?:too|demasiado)$/;

const ANY_TROUBLE = /^(?:wrong|problem|issue|alert|warning|trouble|errado|aviso|needs attention)/;
const DEAD = /^(?:dead|mort[oa]|parad[oa])$|of life$|de vida$/;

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
  const isFelt = /^(?:its|it is|im|i am|i feel|feeling|estou|morrendo)/.test(
    said.terms[0]?.text ?? "",
  );
  return isFelt && said.roomCount === 1 && said.has("quality") && said.kind !== "contact";
}

function isAboutFirst(said: Sentence): boolean {
  return said.terms.some(({ text }) => /^(?:first(?! thing)|earliest|primeir)/.test(text));
}

function isSearch(said: Sentence): boolean {
  const isWhere = said.terms.some(({ text }) => /where|onde|place|sitio|lugar/.test(text));
  return isWhere || said.has("room", "purpose", "free");
}

/** "Warm enough", but not "is the hot lab ok for work". */
function enoughSide(said: Sentence): Side | undefined {
  if (!said.matches(/enough|suficiente/)) return undefined;
  const at = said.terms.findIndex(({ tags }) => tags.includes("enough"));
  const side = said.terms[at - 1]?.side ?? said.terms[at + 1]?.side;
  return side ?? (said.kind === "light" ? "above" : undefined);
}

/** What a room should be like: "somewhere cool", or the opposite of "it is too hot here". */
function wantedQuality(said: Sentence): { kind: Kind; side: Side } | undefined {
  const { kind, side, terms } = said;
  if (kind === undefined || side === undefined) return undefined;
  if (said.has("degree")) return { kind, side };
  // Nobody wants a noisy or stuffy room.
  if (kind === "sound" || kind === "co2") return { kind, side: "below" };
  const before = terms.slice(
    0,
    terms.findIndex(({ tags }) => tags.includes("quality")),
  );
  const nearest = before.findLast(
    ({ tags, text }) => isOneOf(tags, "self", "not", "find") || COMPLAINT.test(text),
  );
  const isWish = nearest?.tags.includes("find") ?? !HERE.test(terms[before.length + 1]?.text ?? "");
  if (isWish) return { kind, side };
  return { kind, side: side === "above" ? "below" : "above" };
}

function fine(said: Sentence): "fine" | undefined {
  return said.has("works") ? "fine" : undefined;
}
