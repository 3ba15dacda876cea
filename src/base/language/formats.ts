// Numbers, times and dates as a reader writes them, for the page, commands, answers and alerts.

import { HOUR_MS, MINUTE_MS, type Millis } from "../time/time.ts";
import { LANGUAGE_CODES, LANGUAGE_TAGS, type LanguageCode } from "./languages.ts";

/** The form of a locale, such as "en-US". */
export const LOCALE_PATTERN = /^[a-z]{2,3}(?:-[A-Za-z0-9]{1,8}){0,8}$/;

const DATE_STYLES = {
  day: { day: "numeric", month: "short" },
  dayAndYear: { day: "numeric", month: "short", year: "numeric" },
  month: { month: "long", year: "numeric" },
  digits: { day: "2-digit", month: "2-digit", year: "numeric" },
} as const;

const TIME_STYLES = {
  hour: { length: 2, parts: {} },
  minute: { length: 5, parts: { minute: "2-digit" } },
  second: { length: 8, parts: { minute: "2-digit", second: "2-digit" } },
} as const;

/** Requests name locales, so the number of kept formatters needs a limit. */
const KEPT_MAX = 100;
const kept = new Map<string, unknown>();

/**
 * Words are in the language of the text. The locale decides on separators, the order of a date, and
 * 12 or 24 hours. Each `local` is a time whose UTC fields show the reader's clock, as `localDate`
 * and `onThisClock` give it.
 */
export class Formats {
  /** Undefined if the reader has none that fits. The language then decides, with 24 hours. */
  readonly locale: string | undefined;
  /** The locale for anything with words, such as the name of a month. */
  readonly wordsLocale: string;

  constructor(
    readonly language: LanguageCode,
    locale?: string,
  ) {
    const spoken = locale?.split("-")[0];
    // "21.5" would be wrong in a Portuguese sentence, also if the browser is English.
    const isOtherLanguage = LANGUAGE_CODES.some((code) => code === spoken && code !== language);
    this.locale = locale && !isOtherLanguage ? supported(locale) : undefined;

    const usual = language === "en" ? "en-GB" : LANGUAGE_TAGS[language];
    this.wordsLocale = (spoken === language && this.locale) || usual;
  }

  /** "1,350.0": with exactly these decimals, for figures that stand alone. */
  fixed(value: number, decimals: number): string {
    return this.written(value, decimals, { minimumFractionDigits: decimals });
  }

  /** "1350" or "21.5": with at most these decimals, as people would type it. */
  number(value: number, decimals: number): string {
    return this.written(value, decimals, { useGrouping: false });
  }

  get has12Hours(): boolean {
    const { locale } = this;
    if (locale === undefined) return false;

    return once(`hours ${locale}`, () => {
      const { hour12 } = new Intl.DateTimeFormat(locale, { hour: "numeric" }).resolvedOptions();
      return hour12 === true;
    });
  }

  /** "09:41" or "9:41 AM" */
  time(local: Date | Millis, style: keyof typeof TIME_STYLES = "minute"): string {
    const { parts, length } = TIME_STYLES[style];
    if (this.has12Hours) {
      return dateText(local, this.wordsLocale, { hour: "numeric", hourCycle: "h12", ...parts });
    }

    // The first date from Intl costs a Pi several MB, and these are only digits.
    return new Date(local).toJSON()?.split("T")[1]?.slice(0, length) ?? "?";
  }

  /** An hour from 0 to 24 on an axis: "18" or "6 PM". */
  hour(hour: number): string {
    return this.has12Hours ? this.time(hour * HOUR_MS, "hour") : String(hour);
  }

  /** Rewrites the times in a setting such as "08:00-18:00". */
  hours(setting: string): string {
    if (!this.has12Hours) return setting;

    return setting.replace(/(\d\d?):(\d\d)/g, (_, hour: string, minute: string) => {
      const local = Number(hour) * HOUR_MS + Number(minute) * MINUTE_MS;
      return this.time(local, minute === "00" ? "hour" : "minute");
    });
  }

  /** "21 Dec" or "Dec 21". Without a locale, the style `digits` is "2026-12-21". */
  date(local: Date | Millis, style: keyof typeof DATE_STYLES = "day"): string {
    const locale = style === "digits" ? this.locale : this.wordsLocale;
    if (locale === undefined) return new Date(local).toJSON()?.slice(0, 10) ?? "?";
    return dateText(local, locale, DATE_STYLES[style]);
  }

  /** The name of a day of the week. Monday is 0. */
  weekday(day: number, weekday: "short" | "long"): string {
    // The year 2024 began on a Monday.
    return dateText(Date.UTC(2024, 0, 1 + day), this.language, { weekday });
  }

  private written(value: number, decimals: number, style: Intl.NumberFormatOptions): string {
    const locale = this.locale ?? this.wordsLocale;
    const options = { ...style, maximumFractionDigits: decimals, numberingSystem: "latn" };
    const key = locale + JSON.stringify(options);
    const formatter = once(key, () => new Intl.NumberFormat(locale, options));

    // Intl would keep the sign of a value that rounds to 0.
    return formatter.format(Math.abs(value) < 0.5 / 10 ** decimals ? 0 : value);
  }
}

/** A time as the clock of this computer shows it, for `Formats`. */
export function onThisClock(at: Date | Millis | string): Date {
  const date = new Date(at);
  return new Date(date.getTime() - date.getTimezoneOffset() * MINUTE_MS);
}

function dateText(local: Date | Millis, locale: string, style: Intl.DateTimeFormatOptions): string {
  if (Number.isNaN(new Date(local).getTime())) return "?";

  const make = () => new Intl.DateTimeFormat(locale, { ...style, timeZone: "UTC" });
  const text = once(locale + JSON.stringify(style), make).format(local);
  // Versions of Intl differ in the space before "PM".
  return text.replace(/\s/g, " ");
}

/** For an unknown locale, Intl would use that of the machine. For a malformed one, it throws. */
function supported(locale: string): string | undefined {
  try {
    return Intl.NumberFormat.supportedLocalesOf(locale)[0];
  } catch {
    return undefined;
  }
}

/** Making a formatter takes far longer than using it. */
function once<Made>(key: string, make: () => Made): Made {
  if (kept.size > KEPT_MAX) kept.clear();
  if (!kept.has(key)) kept.set(key, make());
  return kept.get(key) as Made;
}
