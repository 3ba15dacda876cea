import type { RoomView } from "../views.ts";
import { lineOf, noSensor, readingOf, sorted } from "./answer-readings.ts";
import { isSo } from "./comfort.ts";
import type { Intent, RoomCondition } from "./intent.ts";
import type { Phrasing } from "./phrasing.ts";
import type { AnswerLine, AskView } from "./view.ts";

/** The rooms that fulfil several conditions: "free rooms above 20 degrees", "warm and quiet". */
export function answerMatching(
  view: AskView,
  phrasing: Phrasing,
  { conditions, isAny, first, where, isYesNo }: Extract<Intent, { type: "matching" }>,
): readonly AnswerLine[] {
  const kinds = new Set(conditions.flatMap((one) => ("kind" in one ? one.kind : [])));
  if (first !== undefined) kinds.add(first.kind);
  const asked = view.rooms.filter(
    ({ room }) => where.scope === "office" || where.rooms.includes(room),
  );
  const describe = (one: RoomView) => describeRoom(one, phrasing, [...kinds], conditions);
  const known = asked.filter((one) =>
    [...kinds].every((kind) => readingOf(view, one.room, kind)?.stale === false),
  );
  const missing = [...kinds].find((kind) =>
    asked.every(({ room }) => !readingOf(view, room, kind)),
  );
  if (missing !== undefined) {
    return [noSensor(view, phrasing, where.scope === "rooms" ? where.rooms : [], missing)];
  }
  for (const one of conditions) {
    if (!("than" in one) || one.than === undefined) continue;
    if (readingOf(view, one.than, one.kind)?.stale === false) continue;
    const slots = { room: phrasing.room(one.than), kind: phrasing.kind(one.kind) };
    return [{ text: phrasing.noData("notMeasured", slots) }];
  }
  const count = (one: RoomView) => conditions.filter((is) => fulfils(view, one, is)).length;
  const isWanted = (one: RoomView) => count(one) >= (isAny ? 1 : conditions.length);
  const line = (text: string, rooms: readonly RoomView[]) =>
    lineOf(
      text,
      rooms.flatMap(({ readings }) => readings.filter(({ kind }) => kinds.has(kind))),
    );
  if (where.scope === "rooms") {
    return asked.map((one) => {
      const answer = isYesNo ? `${phrasing.text(isWanted(one) ? "yes" : "no")} ` : "";
      const slots = { room: phrasing.room(one.room), value: describe(one) };
      return line(answer + phrasing.text("reading", slots), [one]);
    });
  }
  const kind = first?.kind ?? [...kinds][0];
  const order = sorted(
    known.flatMap(({ room }) => (kind && readingOf(view, room, kind)) || []),
    first?.side ?? conditions.flatMap((one) => ("kind" in one ? one.side : []))[0] ?? "above",
  ).map(({ room }) => room);
  const ranked = [...known].sort(
    (one, other) => order.indexOf(one.room) - order.indexOf(other.room),
  );
  const found = ranked.filter(isWanted);
  const [best] = first === undefined ? [] : found;
  if (best !== undefined) {
    const slots = { room: phrasing.room(best.room), value: describe(best) };
    return [line(phrasing.text("reading", slots), [best])];
  }
  if (found.length > 0) {
    const rooms = phrasing.list(
      found.map((one) => `${phrasing.room(one.room)} (${describe(one)})`),
    );
    return [line(phrasing.text("roomList", { rooms, count: String(found.length) }), found)];
  }
  const wantsPeople = conditions.some((one) => "occupied" in one && one.occupied === "taken");
  // A free room wins a tie, unless the question asks for occupied rooms.
  const score = (one: RoomView) =>
    2 * count(one) + Number((one.occupancy?.state === "taken") === wantsPeople);
  const [closest] = ranked.toSorted((one, other) => score(other) - score(one));
  if (closest === undefined) return [];
  const slots = { room: phrasing.room(closest.room), value: describe(closest) };
  return [line(phrasing.text("noneWithin", slots), [closest])];
}

function fulfils(view: AskView, { room, occupancy }: RoomView, condition: RoomCondition): boolean {
  if ("occupied" in condition) {
    return occupancy?.state === (condition.occupied === "free" ? "empty" : "taken");
  }
  const { kind, side, than, isNot } = condition;
  const reading = readingOf(view, room, kind);
  if (reading === undefined || reading.stale || room === than) return false;
  const other = than === undefined ? undefined : readingOf(view, than, kind);
  return isSo(reading, side, other ? Number(other.value) : condition.limit) !== isNot;
}

/** "26.4 degrees, probably free" */
function describeRoom(
  { readings, occupancy }: RoomView,
  phrasing: Phrasing,
  kinds: readonly string[],
  conditions: readonly RoomCondition[],
): string {
  const values = readings
    .filter(({ kind, stale }) => !stale && kinds.includes(kind))
    .map(({ kind, value }) => phrasing.value(kind, value));
  const isAboutPeople = conditions.some((one) => "occupied" in one);
  const state = occupancy?.state === "empty" ? "probablyFree" : "occupied";
  const isKnown = isAboutPeople && occupancy?.state !== undefined;
  return [...values, ...(isKnown ? [phrasing.text(state)] : [])].join(", ");
}
