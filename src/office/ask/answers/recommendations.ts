// Answers requests for a recommendation, such as "should I open a window?", "should I turn on the
// heating?" and "I'm cold".
//
// `view` is the office's data that the asker may see, and `phrasing` writes sentences in their
// language. `lineOf` turns a sentence into a line of the answer, with the age and the sources of
// the readings behind it.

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

/**
 * Gives a recommendation. `about` is the topic: opening a window ("window"), closing one, the
 * heating, or how the asker feels. `side` is "above" if the concern is a value that is too high, as
 * in "I'm hot", and "below" if it is too low.
 */
export const answerRecommendation: Answering<"recommendation"> = (
  view,
  phrasing,
  { about, kind, side, where },
) => {
  const askedRooms = roomsOf(view, where);
  const readings = freshReadings(view, kind).filter(({ room }) => askedRooms.includes(room));

  // A remark about a place, such as "the ground floor feels cold", is answered with its readings.
  const isRemarkAboutPlace = view.isFloorOrBuilding === true && about === "feeling";
  if (readings.length === 0 || about === "heating" || isRemarkAboutPlace) {
    return answerReading(view, phrasing, { type: "reading", kind, where, condition: side });
  }
  if (about === "feeling") return [suggestBetterRoom(view, phrasing, kind, side)];

  // The question is about a window, so the readings are CO₂ levels. "Can I close the window?"
  // refers to the rooms in which a window is open.
  const withOpenWindow = readings.filter(({ room }) => isWindowOpen(view, room));
  const relevant = about === "closing" && withOpenWindow.length > 0 ? withOpenWindow : readings;

  // Name the stuffy rooms or, if there are none, the room with the worst air.
  const stuffy = relevant.filter((reading) => matchesCondition(view, reading, side));
  const listed = stuffy.length > 0 ? stuffy : sortByValue(relevant, side).slice(0, 1);
  const slots = { rooms: withValues(phrasing, listed) };
  const [ifStuffy, ifFresh] = WINDOW_SENTENCES[about];
  const text = phrasing.text(stuffy.length > 0 ? ifStuffy : ifFresh, slots);
  if (where.scope === "office") return [lineOf(text, listed)];

  // Also mention other discomfort, such as heat, and windows that are already open or closed.
  const [firstRoom, ...otherRooms] = askedRooms;
  const isOneFreshRoom = firstRoom !== undefined && otherRooms.length === 0 && stuffy.length === 0;
  const roomsAlreadyAsWanted = askedRooms.filter((room) =>
    about === "closing" ? isWindowClosed(view, room) : isWindowOpen(view, room),
  );
  return [
    lineOf(isOneFreshRoom ? withDrawbacks(view, phrasing, firstRoom, text) : text, listed),
    ...roomsAlreadyAsWanted.map((room) => roomReadingLine(view, phrasing, room, "contact")),
  ];
};

/** A contact reads false while it is open. A room without a contact is neither open nor closed. */
function isWindowOpen(view: AskView, room: string): boolean {
  return readingOf(view, room, "contact")?.value === false;
}

function isWindowClosed(view: AskView, room: string): boolean {
  return readingOf(view, room, "contact")?.value === true;
}

/** Suggests the best free room for someone who is too hot or too cold. */
function suggestBetterRoom(view: AskView, phrasing: Phrasing, kind: Kind, side: Side): AnswerLine {
  const free = new Set(freeRooms(view).map(({ room }) => room));
  const oppositeSide = side === "above" ? "below" : "above";
  const best = sortByValue(freshReadings(view, kind), oppositeSide).find(({ room }) =>
    free.has(room),
  );
  if (best === undefined) return { text: phrasing.text("noneFree") };

  const slots = {
    // The form "degrees" is the superlative, such as "coolest".
    quality: phrasing.quality(kind, oppositeSide, "degrees") ?? "",
    room: phrasing.room(best.room),
    value: phrasing.value(kind, best.value),
  };
  return lineOf(phrasing.text("betterRoom", slots), [best]);
}
