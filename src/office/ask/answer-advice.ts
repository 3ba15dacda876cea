import { KINDS } from "../../base/kind.ts";
import { freeSeats } from "./answer-presence.ts";
import {
  answerReading,
  freshReadings,
  isSo,
  lineOf,
  roomsOf,
  sorted,
  withValues,
} from "./answer-readings.ts";
import type { Intent } from "./intent.ts";
import type { Phrasing } from "./phrasing.ts";
import type { AnswerLine, AskView } from "./view.ts";

/** "Should I open a window", "should I turn on the heating", "I'm cold". */
export function answerAdvice(
  view: AskView,
  phrasing: Phrasing,
  { about, kind, side, where }: Extract<Intent, { type: "advice" }>,
): readonly AnswerLine[] {
  const asked = roomsOf(view, where);
  const readings = freshReadings(view, kind).filter(({ room }) => asked.includes(room));
  // "The ground floor feels cold"
  const isPlace = view.isPart === true && about === "feeling";
  if (readings.length === 0 || about === "heating" || isPlace) {
    return answerReading(view, phrasing, { type: "reading", kind, where, is: side });
  }
  if (about === "window") {
    const stuffy = readings.filter((reading) => isSo(reading, side));
    const shown = stuffy.length > 0 ? stuffy : sorted(readings, side).slice(0, 1);
    const slots = { rooms: withValues(phrasing, shown) };
    return [
      lineOf(phrasing.text(stuffy.length > 0 ? "adviceWindow" : "adviceNoWindow", slots), shown),
    ];
  }
  const free = new Set(freeSeats(view).map(({ room }) => room));
  const better = side === "above" ? "below" : "above";
  const [best] = sorted(readings, better).filter(({ room }) => free.has(room));
  const target = KINDS[kind].comfort === undefined ? "" : phrasing.text("adviceTarget");
  if (best === undefined) return [{ text: `${phrasing.text("noneFree")} ${target}`.trim() }];
  const slots = {
    quality: phrasing.quality(kind, better, "degrees") ?? "",
    room: phrasing.room(best.room),
    value: phrasing.value(kind, best.value),
  };
  return [lineOf(phrasing.text("adviceRoom", slots), [best])];
}
