import type { TFunction } from "i18next";
import { fromCelsius, toCelsius } from "#base/language/degrees";
import { Formats } from "#base/language/formats";
import type { Unit } from "#base/readings/kind";
import { isBooleanKind, KINDS, UNITS, unitOf } from "#base/readings/kind";
import { nameOfRoomKey } from "#base/text/room-name";
import { ageText, spanText } from "#base/time/duration";
import { DAY_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { ReadingDocument, RoomDocument } from "#office/rooms/schemas";
import { nodeNowMs } from "../browser/node-clock.ts";
import type { PageSettings } from "../browser/preferences.ts";

export type ReadingKind = ReadingDocument["kind"];

const WEEKDAY_AGE_MS_MAX = 6 * DAY_MS;
/** A no-break space keeps a number and its unit on one line. */
const GAP = "\u00a0";

/**
 * Formats numbers, units and times for the user's language, browser and temperature unit. All times
 * are in the office's time zone.
 */
export type LocaleFormat = ReturnType<typeof createFormat>;

export function createFormat(
  { language, degrees }: PageSettings,
  t: TFunction<"common">,
  zone?: string,
) {
  const formats = new Formats(language, navigator.language);
  const number = (value: number, digits: number) => formats.fixed(value, digits);
  const toUserUnit = (kind: ReadingKind, value: number) =>
    kind === "temperature" ? fromCelsius(value, degrees) : value;
  const unit = (name: Unit) => (name === "degC" ? `°${degrees}` : UNITS[name].symbol);
  const date = (local: Date) => formats.date(local);
  const day = (local: Date) => formats.weekday((local.getUTCDay() + 6) % 7, "short");
  const clockText = (local: Date, dayText: typeof day, known = inOffice(nodeNowMs())) => {
    const time = formats.time(local).replace(/ /g, GAP);
    return isSameDay(local, known) ? time : `${dayText(local)} ${time}`;
  };
  // Made when needed, because the first one takes a phone 0.1 s.
  let zoned: Intl.DateTimeFormat | undefined;
  const inOffice = (at: string | number) => {
    if (Number.isNaN(new Date(at).getTime())) return new Date(at);

    zoned ??= zonedFormat(zone);
    return new Date(`${zoned.format(new Date(at)).replace(/,?\s/g, " ")} UTC`);
  };
  const offsetMs = (atMs: number) => inOffice(atMs).getTime() - (atMs - (atMs % MINUTE_MS));
  const valueText = (kind: ReadingKind, value: number | boolean): string => {
    if (kind === "motion") return value === true ? t("motion") : t("noMotion");
    if (kind === "leak") return value === true ? t("wet") : t("dry");
    if (kind === "relay") return t(value === true ? "switched.on" : "switched.off");
    // A closed contact is a closed door.
    if (typeof value === "boolean") return value ? t("closed") : t("open");
    return number(toUserUnit(kind, value), KINDS[kind].decimals);
  };
  return {
    formats,
    /** The office's time zone, such as "Europe/Lisbon". Undefined until a Pi has answered. */
    zone,
    /** A date whose UTC fields show the office's clock at that time, to the minute. */
    inOffice,
    /** Whether the browser's clock shows another time than the office's now. */
    isInOtherZone: () => {
      const now = new Date(nodeNowMs());
      return offsetMs(Math.floor(now.getTime())) !== -now.getTimezoneOffset() * MINUTE_MS;
    },
    /** The time at which a day such as "2026-12-21" ends in the office, in ms since 1970. */
    endOfDay: (isoDay: string) => {
      const localMs = Date.parse(isoDay) + DAY_MS;
      // The second step corrects the first if the clocks change in between.
      return localMs - offsetMs(localMs - offsetMs(localMs));
    },
    /** A duration that someone has chosen, such as "90 min". */
    span: (seconds: number) => spanText(seconds * SECOND_MS).replace(" ", GAP),
    /** The time that has passed, such as "12 s" or "3 d". */
    age,
    ago: (seconds: number) => (seconds < 3 ? t("justNow") : t("ago", { span: age(seconds) })),
    /** For example "09:41", or "Mon 09:41" if it was not today. */
    clock: (at: string) => clockText(inOffice(at), day),
    /** Like `clock`, but the date for a time so long ago that its weekday would mislead. */
    pastTime: (at: string) =>
      nodeNowMs() - Date.parse(at) < WEEKDAY_AGE_MS_MAX
        ? clockText(inOffice(at), day)
        : date(inOffice(at)),
    /** Like `clock` with the date in place of the weekday, and the year if it is another one. */
    dateTime: (at: string) =>
      clockText(inOffice(at), (one) => {
        const isThisYear = one.getUTCFullYear() === inOffice(nodeNowMs()).getUTCFullYear();
        return formats.date(one, isThisYear ? "day" : "dayAndYear");
      }),
    /** Like `clock`, but it leaves out `knownDay`, by default today. */
    officeClock: (at: string | number, knownDay?: string) =>
      clockText(inOffice(at), day, inOffice(knownDay ?? nodeNowMs())),
    isOfficeToday: (at: string) => isSameDay(inOffice(at), inOffice(nodeNowMs())),
    /** The present hour in the office, from 0 to 23. */
    officeHour: () => inOffice(nodeNowMs()).getUTCHours(),
    /** A setting such as "08:00-18:00". */
    hours: (setting: string) => formats.hours(setting).replace("-", "–"),
    /** For example "21 Dec". */
    date: (at: string) => date(inOffice(at)),
    /** The value without its unit. */
    value: valueText,
    unit,
    quantity: (kind: ReadingKind, value: number) =>
      `${valueText(kind, value)} ${unit(unitOf(kind))}`,
    /** For example "21.5°", in the user's unit. */
    temperature: (degC: number) => `${valueText("temperature", degC)}°`,
    /** An average in the user's unit, with that unit. For motion, the share of the time. */
    mean: (kind: ReadingKind, value: number) =>
      isBooleanKind(kind)
        ? `${number(value * 100, 0)}${GAP}%`
        : `${number(value, KINDS[kind].decimals)} ${unit(unitOf(kind))}`,
    /** Converts a temperature to the user's unit. Other values stay the same. */
    toUserUnit,
    toCelsius: (value: number) => toCelsius(value, degrees),
    number,
  };
}

function age(seconds: number): string {
  return ageText(seconds * SECOND_MS).replace(" ", GAP);
}

function isSameDay(one: Date, other: Date): boolean {
  return Math.floor(one.getTime() / DAY_MS) === Math.floor(other.getTime() / DAY_MS);
}

/**
 * Gives "12/21/2026, 9:41 AM", which `Date` can read. `localDate` would add Temporal to the start
 * page. An old browser may not know the zone, and then uses its own.
 */
function zonedFormat(timeZone: string | undefined): Intl.DateTimeFormat {
  const time = { hour: "numeric", minute: "2-digit" } as const;
  const days = { year: "numeric", month: "numeric", day: "numeric" } as const;
  try {
    return new Intl.DateTimeFormat("en-US", { ...days, ...time, timeZone });
  } catch {
    return zonedFormat(undefined);
  }
}

/** "Floor 2" comes before "Floor 10". Comparing 300 names is 20 times slower without a collator. */
export const compareNames = new Intl.Collator(undefined, { numeric: true }).compare;

const knownRooms = new Map<string, RoomDocument>();
let demoTexts: Readonly<Record<string, string>> = {};
let floorText = (floor: string) => floor;

/** Sets the translations for floors and the names of simulated rooms. Real ones stay as typed. */
export function translateRooms(t: TFunction<"common">): void {
  floorText = (floor) => t("floor", { floor });
  demoTexts = t("demoRooms", { returnObjects: true });
}

/** The name of a room, in the user's language if the room is simulated. */
export function roomText(key: string, text: string): string {
  return (knownRooms.get(key)?.readings.temperature?.simulated && demoTexts[text]) || text;
}

/** Keeps the names and floors of rooms, for views that only have their keys. */
export function rememberRoomNames(rooms: readonly RoomDocument[]): void {
  for (const room of rooms) knownRooms.set(room.room, room);
}

/** The name of a room, by its key. It has the room's place if another room has the same name. */
export function roomName(key: string): string {
  const room = knownRooms.get(key);
  if (room?.label === undefined) return roomText(key, room?.name || nameOfRoomKey(key));

  return room.label.replace(`floor ${room.floor})`, () => `${floorText(room.floor ?? "")})`);
}

export function placeOfRoom(key: string): Partial<Pick<RoomDocument, "floor" | "building">> {
  return knownRooms.get(key) ?? {};
}
