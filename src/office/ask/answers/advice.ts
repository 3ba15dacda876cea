import type { Kind } from "#base/readings/kind";
import type { Side } from "../intent.ts";
import type { AskView } from "../view.ts";
import { isSo, withDrawbacks } from "./comfort.ts";
import type { Answering, AnswerLine, Phrasing } from "./phrasing.ts";
import { freeRooms } from "./presence.ts";
import {
  answerReading,
  freshReadings,
  kindInRoom,
  lineOf,
  readingOf,
  roomsOf,
  sorted,
  withValues,
} from "./readings.ts";

const WINDOW_ADVICE = {
  window: ["adviceWindow", "adviceNoWindow"],
  closing: ["adviceKeepOpen", "adviceClose"],
} as const;

/** "Should I open a window", "should I turn on the heating", "I'm cold". */
export const answerAdvice: Answering<"advice"> = (view, phrasing, { about, kind, side, where }) => {
  const asked = roomsOf(view, where);
  const readings = freshReadings(view, kind).filter(({ room }) => asked.includes(room));
  // "The ground floor feels cold"
  const isPlace = view.isPart === true && about === "feeling";
  if (readings.length === 0 || about === "heating" || isPlace) {
    return answerReading(view, phrasing, { type: "reading", kind, where, is: side });
  }
  if (about !== "feeling") {
    // "Can I close the window" is about the rooms in which one is open.
    const open = readings.filter(({ room }) => readingOf(view, room, "contact")?.value === false);
    const meant = about === "closing" && open.length > 0 ? open : readings;
    const stuffy = meant.filter((reading) => isSo(view, reading, side));
    const shown = stuffy.length > 0 ? stuffy : sorted(meant, side).slice(0, 1);
    const slots = { rooms: withValues(phrasing, shown) };
    const [ifStuffy, ifFresh] = WINDOW_ADVICE[about];
    const text = phrasing.text(stuffy.length > 0 ? ifStuffy : ifFresh, slots);
    if (where.scope === "office") return [lineOf(text, shown)];
    // A window also helps against heat, and it may be open or closed already.
    const [only, ...others] = asked;
    const isFine = only !== undefined && others.length === 0 && stuffy.length === 0;
    const already = asked.filter(
      (room) => readingOf(view, room, "contact")?.value === (about === "closing"),
    );
    return [
      lineOf(isFine ? withDrawbacks(view, phrasing, only, text) : text, shown),
      ...already.map((room) => kindInRoom(view, phrasing, room, "contact")),
    ];
  }
  return [betterRoom(view, phrasing, kind, side)];
};

/** The best free room for somebody who is too hot or cold. */
function betterRoom(view: AskView, phrasing: Phrasing, kind: Kind, side: Side): AnswerLine {
  const free = new Set(freeRooms(view).map(({ room }) => room));
  const better = side === "above" ? "below" : "above";
  const best = sorted(freshReadings(view, kind), better).find(({ room }) => free.has(room));
  if (best === undefined) return { text: phrasing.text("noneFree") };
  const slots = {
    quality: phrasing.quality(kind, better, "degrees") ?? "",
    room: phrasing.room(best.room),
    value: phrasing.value(kind, best.value),
  };
  return lineOf(phrasing.text("adviceRoom", slots), [best]);
}
