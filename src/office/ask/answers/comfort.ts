// Puts the Pi's range of comfort into words.

import type { Kind } from "#base/readings/kind";
import type { ReadingView } from "../../rooms/views.ts";
import { discomfortOf, sideOf } from "../../thermostats/comfort.ts";
import type { Side } from "../intent.ts";
import type { AskView } from "../view.ts";
import { isInDanger } from "./alerts.ts";
import type { Phrasing } from "./phrasing.ts";

type RoomValue = Pick<ReadingView, "room" | "kind" | "value">;

/** The kinds that make a room unpleasant. Light is left out, because empty rooms are dark. */
const FELT: readonly Kind[] = ["temperature", "co2", "sound"];

/** Whether a value is above, below or within its room's range, or else the asker's `limit`. */
export function isSo(view: AskView, reading: RoomValue, is: Side | "fine", limit?: number) {
  const { room, kind } = reading;
  const value = Number(reading.value);
  if (kind === "contact") return is === (value >= 0.5 ? "above" : "below");
  if (limit !== undefined) return is === "above" ? value > limit : value < limit;

  const side = sideOf(view.comfortIn(room).limits, kind, value) ?? "fine";
  // Nobody minds air that is too fresh, or a room that is too quiet.
  return is === side || (is === "fine" && side === "below" && (kind === "co2" || kind === "sound"));
}

/** Whether a value is no problem only because its room is unused, outside working hours. */
export function isUnrated(view: AskView, { room, kind, value }: RoomValue): boolean {
  if (isInDanger(view, room)) return false;

  const comfort = view.comfortIn(room);
  return discomfortOf(comfort.limits, kind, Number(value)) !== undefined && !comfort.applies;
}

/** "hot", "stuffy". Undefined if nothing is wrong with a value. */
export function ratingOf(view: AskView, phrasing: Phrasing, reading: RoomValue) {
  const { kind } = reading;
  if (kind === "contact" || isSo(view, reading, "fine") || isUnrated(view, reading))
    return undefined;
  return phrasing.quality(kind, isSo(view, reading, "above") ? "above" : "below", "qualities");
}

/** Adds "The room is hot." to a text about a room that somebody wants to use, if it is so. */
export function withDrawbacks(
  view: AskView,
  phrasing: Phrasing,
  room: string,
  text: string,
): string {
  const { readings = [] } = view.rooms.find((one) => one.room === room) ?? {};
  const felt = readings.filter(({ kind, stale }) => FELT.includes(kind) && !stale);
  const bad = felt.flatMap((reading) => ratingOf(view, phrasing, reading) ?? []);
  if (bad.length === 0) return text;
  return `${text} ${phrasing.text("roomNotFine", { qualities: phrasing.list(bad) })}`;
}
