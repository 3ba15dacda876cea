import { answerNodes } from "./answer-nodes.ts";
import { answerPast, answerVisits } from "./answer-past.ts";
import { answerWho } from "./answer-presence.ts";
import {
  answerReading,
  freshReadings,
  isSo,
  lineOf,
  noSensor,
  roomsOf,
  sorted,
  withValues,
} from "./answer-readings.ts";
import type { Intent, Where } from "./intent.ts";
import type { Phrasing } from "./phrasing.ts";
import type { TimeSpan } from "./time.ts";
import type { AnswerLine, AskView } from "./view.ts";

const EVERYWHERE = { scope: "office" } as const;

/** "Quick summary", "anything new since yesterday": people, climate, open windows, faulty Pis. */
export async function answerSummary(
  view: AskView,
  phrasing: Phrasing,
  { span, isUntilNow = false, where = EVERYWHERE }: Extract<Intent, { type: "summary" }>,
): Promise<readonly AnswerLine[]> {
  const visits = { where, span, wanted: "taken", isYesNo: false } as const;
  const people =
    span === undefined
      ? await answerWho(view, phrasing, { type: "who", where: EVERYWHERE })
      : (await answerVisits(view, phrasing, { type: "visits", ...visits })).slice(-1);
  if (span !== undefined && !isUntilNow) {
    return [...people, ...(await valuesThen(view, phrasing, span, where))];
  }
  const temperatures = sorted(freshReadings(view, "temperature"), "above");
  const [high, low] = [temperatures[0], temperatures.at(-1)];
  const range = high && low && high !== low ? withValues(phrasing, [low, high]) : undefined;
  return [
    ...people,
    ...(range === undefined
      ? []
      : [lineOf(phrasing.text("climate", { rooms: range }), temperatures)]),
    ...answerStuffy(view, phrasing, EVERYWHERE),
    ...openLines(view, phrasing),
    ...answerNodes(view, phrasing, { where: EVERYWHERE }),
  ];
}

/** Names the stuffy rooms, if there are some. */
export function answerStuffy(
  view: AskView,
  phrasing: Phrasing,
  where: Where,
): readonly AnswerLine[] {
  const asked = roomsOf(view, where);
  const part = { ...view, rooms: view.rooms.filter(({ room }) => asked.includes(room)) };
  if (!freshReadings(part, "co2").some((reading) => isSo(reading, "above"))) return [];
  const air = { type: "reading", kind: "co2", where: EVERYWHERE, is: "above" } as const;
  return answerReading(part, phrasing, air);
}

/** The highest and lowest values of an earlier time. */
async function valuesThen(view: AskView, phrasing: Phrasing, span: TimeSpan, where: Where) {
  const about = { type: "past", where, span, isYesNo: false, form: "range" } as const;
  const rooms = roomsOf(view, where);
  const extremes = [
    ...([
      ["temperature", "above"],
      ["temperature", "below"],
      ["co2", "above"],
    ] as const),
  ].filter(([kind]) => freshReadings(view, kind).some(({ room }) => rooms.includes(room)));
  const lines = await Promise.all(
    extremes.map(([kind, side]) => answerPast(view, phrasing, { ...about, kind, side })),
  );
  // A moment has one value, which is both.
  return lines
    .flat()
    .filter(({ text }, at, all) => all.findIndex((one) => one.text === text) === at);
}

/** "Did I forget anything", "is everything off": what is open or switched on. */
export function answerLeftOn(view: AskView, phrasing: Phrasing): readonly AnswerLine[] {
  const rooms = view.rooms.map(({ room }) => room);
  const on = (view.outputs ?? []).filter(
    ({ state, room }) => state === "on" && rooms.includes(room),
  );
  const outputs = phrasing.list(on.map(({ output, room }) => `${output} (${phrasing.room(room)})`));
  const empty = new Set(
    view.rooms.flatMap(({ room, occupancy }) => (occupancy?.state === "empty" ? room : [])),
  );
  const lit = freshReadings(view, "light").filter(
    (reading) => empty.has(reading.room) && !isSo(reading, "below"),
  );
  const lines = [
    ...openLines(view, phrasing),
    ...(on.length === 0
      ? []
      : [{ text: phrasing.text("outputsOn", { outputs }), sources: on.map(({ node }) => node) }]),
    ...(lit.length === 0
      ? []
      : [lineOf(phrasing.text("litRooms", { rooms: withValues(phrasing, lit) }), lit)]),
  ];
  const isWatched = freshReadings(view, "contact").length > 0;
  const unwatched = isWatched ? [] : [noSensor(view, phrasing, [], "contact")];
  return [...(lines.length === 0 ? [{ text: phrasing.text("nothingLeft") }] : lines), ...unwatched];
}

function openLines(view: AskView, phrasing: Phrasing): readonly AnswerLine[] {
  const isOpen = freshReadings(view, "contact").some(({ value }) => value === false);
  const open = { type: "reading", kind: "contact", where: EVERYWHERE, is: "below" } as const;
  return isOpen ? answerReading(view, phrasing, open) : [];
}
