import { messageIn } from "#base/problems/rule-message";
import { KINDS, type Kind, ROOM_KINDS } from "#base/readings/kind";
import { findRuleAlerts } from "../../alerts/shared/room-alerts.ts";
import type { NodeView } from "../../nodes/nodes.ts";
import type { ReadingView, RoomReadingView } from "../../rooms/views.ts";
import type { Of, Side, Where } from "../intent.ts";
import type { AskView } from "../view.ts";
import { findDangers, isInDanger, problemLines } from "./alerts.ts";
import { isSo, isUnrated, ratingOf } from "./comfort.ts";
import type { Answering, Lines } from "./phrasing.ts";
import {
  type AnswerLine,
  firstLines,
  LINES_MAX,
  notAll,
  type Phrasing,
  qualityText,
} from "./phrasing.ts";

type YesOrNo = Of<"reading"> & { readonly is: Side | "fine" };

/** Gives the value of one kind in the given rooms, or says where it is hot, noisy and so on. */
export const answerReading: Answering<"reading"> = (view, phrasing, asked) => {
  const { kind, where, is, isRated = false } = asked;
  if (where.scope === "rooms") {
    return where.rooms.map((room) =>
      withAlerts(view, phrasing, room, answerInRoom(view, phrasing, room, asked)),
    );
  }

  const isJudged = is !== undefined || isRated;
  const dangers = findDangers(view).filter(({ figures }) => isJudged || figures.kind === kind);
  // An answer such as "No room is hot" would contradict the alert, so it gives the values instead.
  const isContradicted =
    dangers.some(({ figures }) => figures.kind === kind) &&
    freshReadings(view, kind).every((reading) => isReassuring(view, reading, asked));
  return [
    ...problemLines(view, phrasing, dangers),
    ...answerInOffice(view, phrasing, isContradicted ? { ...asked, is: undefined } : asked),
  ];
};

/** Whether a reading means yes to "is it fine", or no to a question such as "is it hot". */
function isReassuring(view: AskView, reading: RoomReadingView, { is, limit }: Of<"reading">) {
  return is !== undefined && isSo(view, reading, is, limit) === (is === "fine");
}

/** Answers a question about one kind in all rooms. */
function answerInOffice(view: AskView, phrasing: Phrasing, asked: Of<"reading">): Lines {
  const { kind, is, isRated } = asked;
  const fresh = freshReadings(view, kind);
  if (fresh.length === 0) return noReadings(view, phrasing, kind);
  const hasAnswer = is !== "fine" || kind === "contact" || KINDS[kind].comfort !== undefined;
  if (is !== undefined && hasAnswer) {
    // "All are closed" would sound like the whole office.
    if (kind === "contact" && view.isPart && fresh.every(({ value }) => value === true)) {
      return [...fresh.map((one) => valueLine(phrasing, one)), ...silentContacts(view, phrasing)];
    }
    const silent = kind === "contact" ? silentContacts(view, phrasing) : [];
    // Don't say "all are closed", because a door with a silent sensor may be open.
    if (silent.length > 0 && fresh.every(({ value }) => value === true)) return silent;

    const unrated = fresh.filter((one) => asked.limit === undefined && isUnrated(view, one));
    const others = fresh.filter((one) => !unrated.includes(one));
    return [
      ...(others.length > 0 ? [answerAnywhere(view, phrasing, others, { ...asked, is })] : []),
      ...(unrated.length > 0 ? [unratedLine(phrasing, unrated)] : []),
      ...silent,
    ];
  }
  if (fresh.length <= LINES_MAX) {
    return fresh.map((one) =>
      isRated ? rated(view, phrasing, one) : kindInRoom(view, phrasing, one.room, kind),
    );
  }
  if (kind === "leak") {
    const wetFirst = sorted(fresh, "above").map((one) => valueLine(phrasing, one));
    return firstLines(phrasing, wetFirst);
  }
  const low = sorted(fresh, "below")[0];
  const high = sorted(fresh, "above")[0];
  if (low === undefined || high === undefined) return [];
  const slots = {
    low: phrasing.value(kind, low.value),
    lowRoom: phrasing.room(low.room),
    high: phrasing.value(kind, high.value),
    highRoom: phrasing.room(high.room),
  };
  return [lineOf(phrasing.text("range", slots), fresh)];
}

/** Answers a question about one kind in one room. */
function answerInRoom(view: AskView, phrasing: Phrasing, room: string, asked: Of<"reading">) {
  const { kind, is, limit, isRated } = asked;
  const line = kindInRoom(view, phrasing, room, kind);
  const reading = readingOf(view, room, kind);
  if (reading === undefined || reading.stale) return line;
  if (is === undefined) return isRated ? rated(view, phrasing, reading) : line;

  // A lit room is bright, but not too bright.
  const hasNoYes = (kind === "light" && is === "above") || isUnrated(view, reading);
  if (hasNoYes && limit === undefined) return rated(view, phrasing, reading);
  // A door is neither fine nor bad.
  if (is === "fine" && KINDS[kind].comfort === undefined) return line;
  if (isInDanger(view, room) && isReassuring(view, reading, asked)) return line;
  return {
    ...line,
    text: `${phrasing.text(isSo(view, reading, is, limit) ? "yes" : "no")} ${line.text}`,
  };
}

/** Adds the messages of the rules that apply in the room, as its card does. */
function withAlerts(view: AskView, { language }: Phrasing, room: string, line: AnswerLine) {
  const alerts = findRuleAlerts(view.problems, room);
  const texts = new Set(alerts.map(({ figures }) => messageIn(language.name, String(figures.say))));
  return { ...line, text: [line.text, ...texts].join(" ") };
}

/** Names the doors and windows whose sensors send nothing: they may be open. */
function silentContacts(view: AskView, phrasing: Phrasing): Lines {
  const silent = view.rooms.filter(({ room }) => readingOf(view, room, "contact")?.stale);
  return silent.slice(0, LINES_MAX).map(({ room }) => kindInRoom(view, phrasing, room, "contact"));
}

/** "Lab: 470 ppm of CO2, fresh." */
function rated(view: AskView, phrasing: Phrasing, reading: RoomReadingView): AnswerLine {
  const { kind, room } = reading;
  if (KINDS[kind].comfort === undefined) return valueLine(phrasing, reading);
  if (isUnrated(view, reading)) return unratedLine(phrasing, [reading]);
  if (isInDanger(view, room) && isSo(view, reading, "fine")) return valueLine(phrasing, reading);
  const good = kind === "co2" ? phrasing.quality(kind, "below", "qualities") : undefined;
  const rating =
    ratingOf(view, phrasing, reading) ??
    good ??
    phrasing.text(kind === "light" ? "lit" : "comfortable");
  const value = `${phrasing.value(kind, reading.value)}, ${rating}`;
  return lineOf(phrasing.text("reading", { room: phrasing.room(room), value }), [reading]);
}

export function unratedLine(phrasing: Phrasing, readings: readonly ReadingView[]): AnswerLine {
  return lineOf(phrasing.text("unrated", { rooms: withValues(phrasing, readings) }), readings);
}

/** The rooms where it is so. If there are none, the room that comes closest. */
function answerAnywhere(
  view: AskView,
  phrasing: Phrasing,
  fresh: readonly RoomReadingView[],
  asked: YesOrNo,
): AnswerLine {
  const { is, limit } = asked;
  if (fresh[0]?.kind === "contact") return openOnes(phrasing, fresh, is);
  const found = fresh.filter((reading) => isSo(view, reading, is, limit));
  if (is === "fine") {
    const others = fresh.filter((reading) => !found.includes(reading));
    if (others.length === 0)
      return lineOf(phrasing.text("allFine", { kind: phrasing.kind(asked.kind) }), fresh);
    return lineOf(phrasing.text("notFine", { rooms: withValues(phrasing, others) }), others);
  }
  const [closest] = sorted(fresh, is);
  if (closest === undefined) return { text: "" };
  const quality = qualityText(phrasing, closest.kind, is, limit);
  if (found.length > 0) {
    const rooms = withValues(phrasing, sorted(found, is));
    return lineOf(phrasing.text("beyond", { quality, rooms, count: String(found.length) }), found);
  }
  const value = phrasing.value(closest.kind, closest.value);
  const slots = { quality, room: phrasing.room(closest.room), value };
  return lineOf(phrasing.text("noneBeyond", slots), [closest]);
}

/** The rooms with an open door or window. They come first also in an answer about closed ones. */
function openOnes(
  phrasing: Phrasing,
  fresh: readonly RoomReadingView[],
  is: Side | "fine",
): AnswerLine {
  const open = fresh.filter(({ value }) => value === false);
  if (open.length === 0) return lineOf(phrasing.text("allClosed"), fresh);
  const rooms = phrasing.list(open.map(({ room }) => phrasing.room(room)));
  const text = phrasing.text("openDoors", { rooms });
  const closed = fresh.filter((one) => !open.includes(one)).map(({ room }) => phrasing.room(room));
  if (is === "below" || closed.length === 0) return lineOf(text, open);
  return lineOf(`${text} ${phrasing.text("closedDoors", { rooms: phrasing.list(closed) })}`, fresh);
}

/** Finds the room with the highest or lowest value. Ignores stale readings. */
export const answerExtreme: Answering<"extreme"> = (view, phrasing, { kind, side }) => {
  const [best] = sorted(freshReadings(view, kind), side);
  if (best === undefined) return noReadings(view, phrasing, kind);
  const quality = phrasing.quality(kind, side, "degrees");
  const slots = {
    quality: quality ?? "",
    kind: phrasing.kind(kind),
    room: phrasing.room(best.room),
    value: phrasing.value(kind, best.value),
  };
  const name = side === "above" ? "highest" : "lowest";
  return [lineOf(phrasing.text(quality === undefined ? name : "extreme", slots), [best])];
};

/** Compares the first room with the others. */
export const answerCompare: Answering<"compare"> = (
  view,
  phrasing,
  { kind, side, rooms, isYesNo },
) => {
  const fresh = freshReadings(view, kind).filter(({ room }) => rooms.includes(room));
  if (fresh.length < rooms.length) {
    return rooms.map((room) => kindInRoom(view, phrasing, room, kind));
  }
  const [best] = sorted(fresh, side);
  const isFirst =
    best?.room === rooms[0] && fresh.every((one) => one === best || one.value !== best?.value);
  const values = sorted(fresh, side).map((one) => kindInRoom(view, phrasing, one.room, kind).text);
  const verdict = isFirst ? "yes" : "no";
  const start = isYesNo ? [phrasing.text(verdict)] : [];
  const [one, other] = fresh.map(({ value }) => Number(value));
  const apart = !isYesNo && fresh.length === 2 ? Math.abs((one ?? 0) - (other ?? 0)) : undefined;
  const end =
    apart === undefined
      ? []
      : [phrasing.text("difference", { value: phrasing.apart(kind, apart) })];
  return [lineOf([...start, ...values, ...end].join(" "), fresh)];
};

/** Gives all readings of the given rooms, or those of the given kinds. */
export const answerRoom: Answering<"room"> = (
  view,
  phrasing,
  { where, kinds, isRated = false },
) => {
  // The list may be cut short, so the rooms that are in danger come first.
  const endangered = roomsOf(view, where).filter((room) => isInDanger(view, room));
  const rooms = [...new Set([...endangered, ...roomsOf(view, where)])];
  const lines = rooms.slice(0, LINES_MAX).flatMap((room): AnswerLine[] => {
    const { readings = [] } = view.rooms.find((one) => one.room === room) ?? {};
    const fresh = (kinds ?? ROOM_KINDS).flatMap((kind) =>
      readings.filter((one) => one.kind === kind && !one.stale),
    );
    const [old] = readings;
    if (fresh.length > 0) {
      const value = phrasing.list(fresh.map((one) => phrasing.value(one.kind, one.value)));
      const values = phrasing.text("reading", { room: phrasing.room(room), value });
      const bad = fresh.flatMap((one) => ratingOf(view, phrasing, one) ?? []);
      const qualities = phrasing.list(bad);
      const fine = fresh.some((one) => isUnrated(view, one)) ? "roomUnrated" : "roomFine";
      // No yes or no, because the question may as well be "lab status" or "is that normal".
      const rating = phrasing.text(bad.length === 0 ? fine : "roomNotFine", { qualities });
      const hasRating = isRated && (bad.length > 0 || !endangered.includes(room));
      const text = hasRating ? `${values} ${rating}` : values;
      const missing = (kinds ?? []).filter((kind) => !fresh.some((one) => one.kind === kind));
      const why = where.scope === "rooms" ? missing : [];
      return [
        withAlerts(view, phrasing, room, lineOf(text, fresh)),
        ...why.map((kind) => kindInRoom(view, phrasing, room, kind)),
      ];
    }
    const text = phrasing.noData("noReadings", { room: phrasing.room(room) });
    const reason = old
      ? kindInRoom(view, phrasing, room, old.kind)
      : offlineRoom(view, phrasing, room);
    return [withAlerts(view, phrasing, room, reason ?? { text })];
  });
  return [...lines, ...notAll(phrasing, rooms, LINES_MAX)];
};

export function roomsOf(view: AskView, where: Where): readonly string[] {
  return where.scope === "rooms" ? where.rooms : view.rooms.map(({ room }) => room);
}

/** The value of one kind in a room, or why it is unknown. */
export function kindInRoom(
  view: AskView,
  phrasing: Phrasing,
  room: string,
  kind: Kind,
): AnswerLine {
  const reading = readingOf(view, room, kind);
  if (reading === undefined) {
    return offlineRoom(view, phrasing, room) ?? noSensor(view, phrasing, [room], kind);
  }
  if (reading.stale) return staleLine(view, phrasing, reading);
  return valueLine(phrasing, reading);
}

function valueLine(phrasing: Phrasing, reading: RoomReadingView): AnswerLine {
  const { room, kind, value } = reading;
  const slots = { room: phrasing.room(room), value: phrasing.value(kind, value) };
  return lineOf(phrasing.text("reading", slots), [reading]);
}

export function readingOf(view: AskView, room: string, kind: Kind): RoomReadingView | undefined {
  const readings = view.rooms.find((one) => one.room === room)?.readings ?? [];
  return readings.find((reading) => reading.kind === kind);
}

/** The current value of each room that has one. */
export function freshReadings(view: AskView, kind: Kind): readonly RoomReadingView[] {
  return view.rooms.flatMap(({ readings }) =>
    readings.filter((one) => one.kind === kind && !one.stale),
  );
}

/** The highest first, or the lowest. */
export function sorted<T extends ReadingView>(readings: readonly T[], side: Side): readonly T[] {
  const sign = side === "above" ? -1 : 1;
  return [...readings].sort((left, right) => sign * (Number(left.value) - Number(right.value)));
}

/** "lab (26.4 degrees) and kitchen (22 degrees)" */
export function withValues(phrasing: Phrasing, readings: readonly ReadingView[]): string {
  return phrasing.list(
    readings.map(
      ({ room, kind, value }) => `${phrasing.room(room)} (${phrasing.value(kind, value)})`,
    ),
  );
}

/** A line with the age and the sources of its readings. */
export function lineOf(text: string, readings: readonly ReadingView[]): AnswerLine {
  return {
    text,
    ageMs: Math.max(...readings.map(({ ageMs }) => ageMs)),
    sources: readings.map(({ node }) => node),
  };
}

function staleLine(view: AskView, phrasing: Phrasing, reading: ReadingView): AnswerLine {
  const { room, kind, value, sensor, ageMs, node } = reading;
  const from = view.nodes.find(({ id }) => id === node);
  const slots = { room: phrasing.room(room), span: phrasing.span(ageMs) };
  const why =
    from !== undefined && from.state !== "online"
      ? phrasing.noData("offline", { ...slots, node: from.name, span: phrasing.span(from.ageMs) })
      : phrasing.noData("silentSensor", { ...slots, sensor });
  const last = phrasing.text("lastValue", { value: phrasing.value(kind, value) });
  return { text: `${why} ${last}`, ageMs, sources: [node] };
}

/** An answer if all nodes of a room are offline. */
function offlineRoom(view: AskView, phrasing: Phrasing, room: string): AnswerLine | undefined {
  const nodes = view.nodes.filter((node) => node.room === room);
  const [freshest] = [...nodes].sort((left: NodeView, right) => left.ageMs - right.ageMs);
  if (freshest === undefined || nodes.some(({ state }) => state === "online")) return undefined;
  const { ageMs, id, name } = freshest;
  const slots = { room: phrasing.room(room), node: name, span: phrasing.span(ageMs) };
  return { text: phrasing.noData("offline", slots), ageMs, sources: [id] };
}

/** Why no room has a current value. */
function noReadings(view: AskView, phrasing: Phrasing, kind: Kind): Lines {
  if (view.rooms.length === 0) return [{ text: phrasing.noData("noRoom") }];
  const old = view.rooms.filter(({ readings }) => readings.some((one) => one.kind === kind));
  if (old.length > 0) {
    return old.slice(0, LINES_MAX).map(({ room }) => kindInRoom(view, phrasing, room, kind));
  }
  return [noSensor(view, phrasing, [], kind)];
}

/** Says that no sensor measures a kind in some rooms. Without rooms: in the office or the floor. */
export function noSensor(
  view: AskView,
  phrasing: Phrasing,
  rooms: readonly string[],
  kind: Kind,
): AnswerLine {
  const meant = rooms.length === 0 && view.isPart ? view.rooms.map(({ room }) => room) : rooms;
  const room = phrasing.rooms(meant);
  const why = kind === "contact" ? "noContact" : "notMeasured";
  const slots = { room, kind: phrasing.kind(kind) };
  return { text: phrasing.noData(meant.length === 0 ? `${why}InOffice` : why, slots) };
}
