import type { TFunction } from "i18next";
import type { Catalogues } from "#base/language/catalogues";
import { type Degrees, fromCelsius, toCelsius } from "#base/language/degrees";
import { Formats } from "#base/language/formats";
import { textsIn } from "#base/language/translate";
import type { ActuatorKind } from "#base/readings/actuator";
import { type Kind, UNITS, type Unit, unitOf } from "#base/readings/kind";
import { kindName } from "#base/readings/kind-name";
import { roomKey } from "#base/text/room-name";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { localDate, localTime, timeOnDay, WEEKDAYS } from "#base/time/week";
import {
  explainNextChange,
  type NextChange,
  type NextChangeFormat,
} from "../../thermostats/shared/next-change.ts";
import type { Intent, Of, Side, TimeSpan } from "../intent.ts";
import { type Language, phrasesOf } from "../languages/language.ts";
import type { AnswerDocument } from "../schemas.ts";
import type { AskView } from "../view.ts";

export type SentenceName = keyof Catalogues["answers"]["sentences"];
type TimeUnit = "second" | "minute" | "hour" | "day";

/** A time is given in the largest unit with a value of at least 2, to keep it precise. */
const SPANS: readonly (readonly [TimeUnit, Millis])[] = [
  ["day", DAY_MS],
  ["hour", HOUR_MS],
  ["minute", MINUTE_MS],
];
const UNITS_MIN = 2;
const NOW_MS_MAX = 1_000;
const WEEK_DAYS = 7;
/** An answer is read on a phone. */
export const LINES_MAX = 8;

/** A line of an answer, with the age and sources of its data. */
export interface AnswerLine
  extends Pick<AnswerDocument, "switch" | "target" | "thermostat" | "alternative"> {
  readonly text: string;
  readonly ageMs?: Millis;
  readonly sources?: readonly string[];
}

export type Lines = readonly AnswerLine[];

/** Answers one type of question. Those that read the history return a promise. */
export type Answering<Type extends Intent["type"], Result = Lines> = (
  view: AskView,
  phrasing: Phrasing,
  asked: Of<Type>,
) => Result;

/** Writes answers in one language, with the names of an office's rooms and the asker's unit. */
export class Phrasing {
  readonly isFahrenheit: boolean;
  private readonly t: TFunction<"answers">;
  readonly formats: Formats;
  private readonly nowMs: Millis;
  private readonly zone: string;
  /** The rooms that people named. */
  private readonly names: ReadonlyMap<string, string>;

  constructor(
    readonly language: Language,
    { rooms, wallMs, zone }: AskView,
    degrees: Degrees,
    locale: string | undefined,
  ) {
    this.isFahrenheit = degrees === "F";
    this.t = textsIn(language.name, "answers");
    this.formats = new Formats(language.name, locale);
    this.nowMs = wallMs;
    this.zone = zone;
    this.names = new Map(
      rooms.flatMap(({ room, name, label = name }) => (label ? [[room, label]] : [])),
    );
  }

  text(name: SentenceName, slots: Readonly<Record<string, string>> = {}): string {
    const count = Number(slots.count ?? 0);
    const options = { replace: slots, count, missingInterpolationHandler: () => "" };
    const text = this.t(`sentences.${name}`, options);
    const template = this.t(`sentences.${name}`, { count, skipInterpolation: true });

    // Names of Pis and people stay as they are.
    const isLowerCase = ["{{room", "{{quality"].some((slot) => template.startsWith(slot));
    return isLowerCase ? capitalized(text) : text;
  }

  /** Says that the data is missing, and why. */
  noData(why: SentenceName, slots: Readonly<Record<string, string>> = {}): string {
    return this.text("noData", { why: this.text(why, slots) });
  }

  /** A room's name. `meeting-room` becomes "meeting room". */
  room(room: string): string {
    return this.names.get(room) ?? room.replaceAll(/[-_]+/g, " ");
  }

  /** A room as a command takes it: its key, unless another room has that as its name by now. */
  roomInCommand(room: string): string {
    const name = this.names.get(room) ?? room;
    const isTaken = [...this.names].some(([key, other]) => key !== room && roomKey(other) === room);
    return isTaken ? roomKey(name) : room;
  }

  /** "lab and meeting room" */
  rooms(rooms: readonly string[]): string {
    return this.list(rooms.map((room) => this.room(room)));
  }

  kind(kind: Kind): string {
    if (kind === "contact") return this.text("contacts");
    return kind === "count" ? this.text("headcount") : kindName(kind, this.language.name);
  }

  actuator(kind: Exclude<ActuatorKind, "switch">): string {
    return phrasesOf(this.language.vocabulary.actuators[kind])[0] ?? "";
  }

  /** "warm", or "warmest". Undefined if there is no such word for a kind. */
  quality(kind: Kind, side: Side, form: "qualities" | "degrees"): string | undefined {
    return this.language.vocabulary[form][kind]?.[side].trim().split(",")[0];
  }

  /** "21.5 degrees", "3 people", "no motion" */
  value(kind: Kind, value: number | boolean): string {
    const count = Number(value);
    if (kind === "motion" || kind === "contact" || kind === "leak") {
      return this.t(`values.${kind}-${count === 1 ? "yes" : "no"}`);
    }

    const quantity = this.quantity(count, unitOf(kind));
    const needsNoun = kind === "humidity" || kind === "co2" || kind === "count";
    return needsNoun ? this.t(`values.${kind}`, { count, value: quantity }) : quantity;
  }

  quantity(value: number, unit: Unit): string {
    const isFahrenheit = this.isFahrenheit && unit === "degC";
    const shown = isFahrenheit ? fromCelsius(value, "F") : value;
    const scale = 10 ** UNITS[unit].decimals;
    const text = this.counted(Math.round(shown * scale) / scale, unit);
    return isFahrenheit ? this.text("inFahrenheit", { value: text }) : text;
  }

  /** The difference between two values: "2 degrees". */
  apart(kind: Kind, apart: number): string {
    const unit = unitOf(kind);
    // A difference in Fahrenheit has no offset.
    const offset = this.isFahrenheit && unit === "degC" ? toCelsius(0, "F") : 0;
    return this.quantity(apart + offset, unit);
  }

  span(spanMs: Millis): string {
    for (const [name, unitMs] of SPANS) {
      if (spanMs < UNITS_MIN * unitMs) continue;
      return this.counted(Math.round(spanMs / unitMs), name);
    }
    return this.counted(Math.round(spanMs / SECOND_MS), "second");
  }

  ago(ageMs: Millis): string {
    return ageMs < NOW_MS_MAX ? this.text("now") : this.text("ago", { span: this.span(ageMs) });
  }

  /** "15:05" or "3:05 PM" */
  clock(atMs: Millis): string {
    return this.formats.time(localDate(this.zone, atMs));
  }

  /** Appends the sentence that says what will change the state of an actuator, if that is known. */
  withNextChange(reason: string, next: NextChange | undefined, actuator?: ActuatorKind): string {
    if (next === undefined) return reason;

    const format: NextChangeFormat = {
      quantity: (kind, value) => this.quantity(value, unitOf(kind)),
      clock: (at) => this.moment(Date.parse(at)),
    };
    const sentence = explainNextChange(next, this.language.name, format, actuator);
    return `${reason} ${sentence}`;
  }

  /** "13:05", "yesterday 13:05", "Monday 13:05" */
  moment(atMs: Millis): string {
    const day = this.midnights(atMs, this.nowMs) === 0 ? "" : `${this.day(atMs)} `;
    return day + this.clock(atMs);
  }

  /** "yesterday", "Monday 06:00-12:00" */
  during({ fromMs, toMs, isMoment }: TimeSpan): string {
    if (isMoment) return this.moment(fromMs);
    if (this.isMidnight(fromMs) && this.isMidnight(toMs)) {
      const isRecent = this.midnights(fromMs, this.nowMs) < WEEK_DAYS;
      const first = this.day(fromMs);
      const last = isRecent ? this.day(toMs - 1) : this.date(toMs - 1);
      return first === last ? first : `${first}-${last}`;
    }
    if (toMs === this.nowMs && this.isMidnight(fromMs)) {
      const when = this.day(fromMs);
      return this.midnights(fromMs, toMs) === 0 ? when : this.text("sinceTime", { when });
    }
    if (toMs === this.nowMs) {
      const spanMs = toMs - fromMs;
      return spanMs > UNITS_MIN * HOUR_MS && spanMs % HOUR_MS > 0
        ? this.text("sinceTime", { when: this.moment(fromMs) })
        : this.text("lastSpan", { span: this.span(spanMs) });
    }
    const isOneDay = this.midnights(fromMs, toMs) === 0;
    return `${this.moment(fromMs)}-${isOneDay ? this.clock(toMs) : this.moment(toMs)}`;
  }

  /** "a, b and c" */
  list(words: readonly string[]): string {
    if (words.length > LINES_MAX) {
      const count = String(words.length - LINES_MAX + 1);
      return this.joined([...words.slice(0, LINES_MAX - 1), this.text("more", { count })]);
    }
    return this.joined(words);
  }

  private joined(words: readonly string[]): string {
    const last = words.at(-1) ?? "";
    if (words.length < 2) return last;
    return this.text("and", { first: words.slice(0, -1).join(", "), last });
  }

  /** "today", "Monday", "18 Dec" */
  private day(atMs: Millis): string {
    const days = this.midnights(atMs, this.nowMs);
    if (days === 0) return this.text("today");
    if (days === 1) return this.text("yesterday");

    const weekday = days < WEEK_DAYS && WEEKDAYS[localTime(this.zone, atMs).weekday];
    return weekday ? this.t(`days.${weekday}`) : this.date(atMs);
  }

  private isMidnight(atMs: Millis): boolean {
    return localTime(this.zone, atMs).minute === 0;
  }

  private midnights(fromMs: Millis, toMs: Millis): number {
    return Math.round((timeOnDay(this.zone, toMs, 0) - timeOnDay(this.zone, fromMs, 0)) / DAY_MS);
  }

  private date(atMs: Millis): string {
    const at = localDate(this.zone, atMs);
    const isThisYear = at.getUTCFullYear() === localDate(this.zone, this.nowMs).getUTCFullYear();
    return this.formats.date(at, isThisYear ? "day" : "dayAndYear");
  }

  private counted(count: number, unit: Unit | TimeUnit): string {
    const number = this.formats.number(count, 3);
    return unit === "1" || unit === "boolean" ? number : this.t(`units.${unit}`, { count, number });
  }
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Says that an answer is not about all rooms. */
export function notAll(phrasing: Phrasing, rooms: readonly unknown[], countMax: number): Lines {
  if (rooms.length <= countMax) return [];
  const slots = { count: String(countMax), all: String(rooms.length) };
  return [{ text: phrasing.text("notAll", slots) }];
}

/** "hot", "above 25 degrees" */
export function qualityText(
  phrasing: Phrasing,
  kind: Kind,
  side: Side,
  limit: number | undefined,
): string {
  if (limit === undefined) return phrasing.quality(kind, side, "qualities") ?? "";
  const value = phrasing.value(kind, limit);
  return phrasing.text(side === "above" ? "limitAbove" : "limitBelow", { value });
}

/** A long list ends with the number of lines that are left out. */
export function firstLines(phrasing: Phrasing, lines: Lines): Lines {
  if (lines.length <= LINES_MAX) return lines;
  const more = phrasing.text("more", { count: String(lines.length - LINES_MAX) });
  return [...lines.slice(0, LINES_MAX), { text: `… ${more}.` }];
}
