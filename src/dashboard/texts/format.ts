import type { TFunction } from "i18next";
import type { LanguageCode } from "#base/language/languages";
import { LANGUAGE_TAGS } from "#base/language/languages";
import type { Unit } from "#base/readings/kind";
import { isBooleanKind, KINDS, UNITS, unitOf } from "#base/readings/kind";
import { nameOfRoomKey } from "#base/text/room-name";
import type { ReadingDocument, RoomDocument } from "#office/rooms/schemas";
import { nodeNowMs } from "../browser/node-clock.ts";
import type { PageSettings } from "../browser/preferences.ts";

export type ReadingKind = ReadingDocument["kind"];

const MINUTE_S = 60;
const HOUR_S = 3_600;
const DAY_S = 86_400;
const WEEKDAY_AGE_MS_MAX = 6 * DAY_S * 1_000;
/** A no-break space keeps a number and its unit on one line. */
const GAP = "\u00a0";
const FAHRENHEIT_PER_CELSIUS = 1.8;
const FAHRENHEIT_AT_FREEZING = 32;

/** Formats numbers, units and times for the user's language and temperature unit. */
export type LocaleFormat = ReturnType<typeof createFormat>;

export function createFormat(
  { language, degrees }: PageSettings,
  t: TFunction<"common">,
  zone?: string,
) {
  const numbers = new Map<number, Intl.NumberFormat>();
  const number = (value: number, digits: number) => {
    const formatter = numbers.get(digits) ?? numberFormat(language, digits);
    numbers.set(digits, formatter);
    // Shows -0.0 as 0.0.
    return formatter.format(value).replace(/^-(0(?:[.,]0+)?)$/, "$1");
  };
  const toUserUnit = (kind: ReadingKind, value: number) =>
    kind === "temperature" && degrees === "F"
      ? value * FAHRENHEIT_PER_CELSIUS + FAHRENHEIT_AT_FREEZING
      : value;
  const unit = (name: Unit) => (name === "degC" ? `°${degrees}` : UNITS[name].symbol);
  // Made when needed: the first one takes a phone 0.1 s, and the start page has no dates.
  let dates: Intl.DateTimeFormat | undefined;
  let days: Intl.DateTimeFormat | undefined;
  const date = (at: Date) => {
    dates ??= new Intl.DateTimeFormat(language, { day: "numeric", month: "short" });
    return dates.format(at);
  };
  const day = (at: Date) => {
    days ??= new Intl.DateTimeFormat(language, { weekday: "short" });
    return days.format(at);
  };
  let officeDates: Intl.DateTimeFormat | undefined;
  const inOffice = (at: string | number) => {
    officeDates ??= zonedFormat(zone);
    const [date = "", time] = officeDates.format(new Date(at)).split(/,?\s/);
    return { date, time };
  };
  const valueText = (kind: ReadingKind, value: number | boolean): string => {
    if (kind === "motion") return value === true ? t("motion") : t("noMotion");
    if (kind === "relay") return t(value === true ? "switched.on" : "switched.off");
    // A closed contact is a closed door.
    if (typeof value === "boolean") return value ? t("closed") : t("open");
    return number(toUserUnit(kind, value), KINDS[kind].decimals);
  };
  return {
    /** For example "12 s" or "5 min". */
    span,
    ago: (seconds: number) => (seconds < 3 ? t("justNow") : t("ago", { span: span(seconds) })),
    /** For example "09:41", or "Mon 09:41" if it was not today. */
    clock: (at: string) => clockText(new Date(at), day),
    /** Like `clock`, but the date for a time so long ago that its weekday would mislead. */
    pastTime: (at: string) =>
      nodeNowMs() - Date.parse(at) < WEEKDAY_AGE_MS_MAX
        ? clockText(new Date(at), day)
        : date(new Date(at)),
    /** Like `clock` with the date in place of the weekday, and the year if it is another one. */
    dateTime: (at: string) =>
      clockText(new Date(at), (one) => {
        const isThisYear = one.getFullYear() === new Date(nodeNowMs()).getFullYear();
        return isThisYear ? date(one) : `${date(one)} ${one.getFullYear()}`;
      }),
    /** Like `clock`, in the office's time zone. It leaves out `knownDay`, by default today. */
    officeClock: (at: string | number, knownDay?: string) => {
      const { date, time = "" } = inOffice(at);
      const isKnown = date === inOffice(knownDay ?? nodeNowMs()).date;
      return isKnown ? time : `${day(new Date(date))} ${time}`;
    },
    isOfficeToday: (at: string) => inOffice(at).date === inOffice(nodeNowMs()).date,
    /** For example "21 Dec". */
    date: (at: string) => date(new Date(at)),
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
    toCelsius: (value: number) =>
      degrees === "F" ? (value - FAHRENHEIT_AT_FREEZING) / FAHRENHEIT_PER_CELSIUS : value,
    number,
  };
}

function span(seconds: number): string {
  if (seconds < 90) return `${Math.max(0, Math.round(seconds))}${GAP}s`;
  if (seconds < 90 * MINUTE_S) return `${Math.round(seconds / MINUTE_S)}${GAP}min`;
  if (seconds < 36 * HOUR_S) return `${Math.round(seconds / HOUR_S)}${GAP}h`;
  return `${Math.round(seconds / DAY_S)}${GAP}d`;
}

function clockText(at: Date, day: (at: Date) => string): string {
  const two = (part: number) => String(part).padStart(2, "0");
  const time = `${two(at.getHours())}:${two(at.getMinutes())}`;
  const isToday = at.toDateString() === new Date(nodeNowMs()).toDateString();
  return isToday ? time : `${day(at)} ${time}`;
}

/** Gives "12/21/2026, 09:41". An old browser may not know the zone, and then uses its own. */
function zonedFormat(timeZone: string | undefined): Intl.DateTimeFormat {
  const style = { hourCycle: "h23", hour: "2-digit", minute: "2-digit" } as const;
  const days = { year: "numeric", month: "numeric", day: "numeric" } as const;
  try {
    return new Intl.DateTimeFormat("en-US", { ...days, ...style, timeZone });
  } catch {
    return zonedFormat(undefined);
  }
}

function numberFormat(language: LanguageCode, digits: number): Intl.NumberFormat {
  return new Intl.NumberFormat(LANGUAGE_TAGS[language], {
    minimumFractionDigits: digits,
    maximumFractionDigits: digits,
  });
}

/** "Floor 2" comes before "Floor 10". Comparing 300 names is 20 times slower without a collator. */
export const compareNames = new Intl.Collator(undefined, { numeric: true }).compare;

const knownRooms = new Map<string, RoomDocument>();
let demoTexts: Readonly<Record<string, string>> = {};

/** Sets the translations for the names of simulated rooms. Real ones stay as typed. */
export function translateDemo(t: TFunction<"common">): void {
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

/** The name of a room, by its key. */
export function roomName(key: string): string {
  return roomText(key, knownRooms.get(key)?.name || nameOfRoomKey(key));
}

export function floorOfRoom(key: string): RoomDocument["floor"] {
  return knownRooms.get(key)?.floor ?? null;
}
