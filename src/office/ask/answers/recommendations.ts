// Answers requests for a recommendation, such as "should I open a window?", "should I turn on the
// heating?" and "I'm cold".

import type { Kind } from "#base/readings/kind";
import type { Side } from "../intent.ts";
import type { AskView } from "../view.ts";
import { matchesCondition, withDrawbacks } from "./comfort.ts";
import type { Answering, AnswerLine, Phrasing } from "./phrasing.ts";
import { freeRooms } from "./presence.ts";
import {
  answerReading,
  freshReadings,
  lineOf,
  readingOf,
  roomReadingLine,
  roomsOf,
  sortByValue,
  withValues,
} from "./readings.ts";

/** For each question, the sentences to use if the air is stuffy and if it is fresh. */
const WINDOW_SENTENCES = {
  window: ["openWindow", "noNeedToOpen"],
  closing: ["keepWindowOpen", "closeWindow"],
} as const;

export const answerRecommendation: Answering<"recommendation"> = (
  view,
  phrasing,
  { about, kind, side, where },
) => {
  const askedRooms = roomsOf(view, where);
  const readings = freshReadings(view, kind).filter(({ room }) => askedRooms.includes(room));

  // A remark about a place, such as "the ground floor feels cold", is answered with its readings.
  const isPlace = view.isPart === true && about === "feeling";
  if (readings.length === 0 || about === "heating" || isPlace) {
    return answerReading(view, phrasing, { type: "reading", kind, where, is: side });
  }

  if (about !== "feeling") {
    // "Can I close the window?" refers to the rooms in which a window is open.
    const open = readings.filter(({ room }) => readingOf(view, room, "contact")?.value === false);
    const relevant = about === "closing" && open.length > 0 ? open : readings;
    const stuffy = relevant.filter((reading) => matchesCondition(view, reading, side));
    const shown = stuffy.length > 0 ? stuffy : sortByValue(relevant, side).slice(0, 1);

    const slots = { rooms: withValues(phrasing, shown) };
    const [ifStuffy, ifFresh] = WINDOW_SENTENCES[about];
    const text = phrasing.text(stuffy.length > 0 ? ifStuffy : ifFresh, slots);
    if (where.scope === "office") return [lineOf(text, shown)];

    // Also mention other discomfort, such as heat, and windows that are already open or closed.
    const [only, ...others] = askedRooms;
    const isFine = only !== undefined && others.length === 0 && stuffy.length === 0;
    const already = askedRooms.filter(
      (room) => readingOf(view, room, "contact")?.value === (about === "closing"),
    );
    return [
      lineOf(isFine ? withDrawbacks(view, phrasing, only, text) : text, shown),
      ...already.map((room) => roomReadingLine(view, phrasing, room, "contact")),
    ];
  }

  return [suggestBetterRoom(view, phrasing, kind, side)];
};

/** Suggests the best free room for someone who is too hot or too cold. */
function suggestBetterRoom(view: AskView, phrasing: Phrasing, kind: Kind, side: Side): AnswerLine {
  const free = new Set(freeRooms(view).map(({ room }) => room));
  const better = side === "above" ? "below" : "above";
  const best = sortByValue(freshReadings(view, kind), better).find(({ room }) => free.has(room));
  if (best === undefined) return { text: phrasing.text("noneFree") };

  const slots = {
    quality: phrasing.quality(kind, better, "degrees") ?? "",
    room: phrasing.room(best.room),
    value: phrasing.value(kind, best.value),
  };
  return lineOf(phrasing.text("betterRoom", slots), [best]);
}
