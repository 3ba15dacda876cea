// Formats numbers, times and dates for the reader's language and locale. The dashboard, commands,
// chat answers and alerts all use it.

import { tryOrUndefined } from "../result.ts";
import { DURATION_PATTERN } from "../time/duration.ts";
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

/**
 * `length` is how much of "09:41:07" a 24-hour clock shows. `parts` are the `Intl` options that
 * give a 12-hour clock the same precision.
 */
const TIME_STYLES = {
  hour: { length: 2, parts: {} },
  minute: { length: 5, parts: { minute: "2-digit" } },
  second: { length: 8, parts: { minute: "2-digit", second: "2-digit" } },
} as const;

/** The names that `Intl` uses for the units of a duration. */
const DURATION_UNITS: Readonly<Record<string, string>> = {
  ms: "millisecond",
  s: "second",
  sec: "second",
  m: "minute",
  min: "minute",
  h: "hour",
  d: "day",
  y: "year",
};

/** The cache of formatters needs a limit, because API requests can ask for any locale. */
const CACHE_SIZE_MAX = 100;
const cache = new Map<string, unknown>();

/**
 * The formats for one reader. The language determines words, such as the names of months. The
 * locale determines separators, the order of a date's parts, and whether the clock has 12 hours.
 *
 * A parameter called `local` is a shifted time whose UTC fields show the reader's local time, as
 * returned by `localDate`.
 */
export class Formats {
  /**
   * Undefined if the reader has no suitable locale. The language's usual formats then apply, with a
   * 24-hour clock.
   */
  readonly locale: string | undefined;
  /** The locale for anything with words, such as the name of a month. */
  readonly wordsLocale: string;
  readonly language: LanguageCode;

  constructor(language: LanguageCode, locale?: string) {
    this.language = language;
    const localeLanguage = locale?.split("-")[0];
    // Ignore a locale that belongs to another of our languages. "21.5" would be wrong in a
    // Portuguese sentence, even if the browser is set to English.
    const isOtherLanguage = LANGUAGE_CODES.some(
      (code) => code === localeLanguage && code !== language,
    );
    this.locale = locale && !isOtherLanguage ? findSupportedLocale(locale) : undefined;

    // Words must be in the reader's language. With English and the locale "de-DE", numbers follow
    // "de-DE", but the names of months come from "en-GB".
    const usual = language === "en" ? "en-GB" : LANGUAGE_TAGS[language];
    this.wordsLocale = (localeLanguage === language && this.locale) || usual;
  }

  /** Formats a stand-alone number with exactly this many decimals, such as "1,350.0". */
  fixed(value: number, decimals: number): string {
    return this.formatNumber(value, decimals, { minimumFractionDigits: decimals });
  }

  /** Formats a number as people type it, with at most this many decimals: "1350" or "21.5". */
  number(value: number, decimals: number): string {
    return this.formatNumber(value, decimals, { useGrouping: false });
  }

  /** Formats an amount of money with the usual decimals of its currency, such as "€12.30". */
  money(amount: number, currency: string): string {
    const locale = this.locale ?? this.wordsLocale;
    const options = { style: "currency", currency, numberingSystem: "latn" } as const;
    const format = cached(
      `money ${locale} ${currency}`,
      () => new Intl.NumberFormat(locale, options),
    );
    return format.format(amount);
  }

  get has12Hours(): boolean {
    const { locale } = this;
    if (locale === undefined) return false;

    return cached(`hours ${locale}`, () => {
      const { hour12 } = new Intl.DateTimeFormat(locale, { hour: "numeric" }).resolvedOptions();
      return hour12 === true;
    });
  }

  /** Formats a time of day as "09:41" or "9:41 AM". */
  time(local: Date | Millis, style: keyof typeof TIME_STYLES = "minute"): string {
    const { parts, length } = TIME_STYLES[style];
    if (this.has12Hours) {
      return formatDate(local, this.wordsLocale, { hour: "numeric", hourCycle: "h12", ...parts });
    }

    // Avoid `Intl` for plain digits, because formatting the first date costs several MB of memory.
    return new Date(local).toJSON()?.split("T")[1]?.slice(0, length) ?? "?";
  }

  /** Formats an hour from 0 to 24 for a chart's axis, as "18" or "6 PM". */
  hour(hour: number): string {
    return this.has12Hours ? this.time(hour * HOUR_MS, "hour") : String(hour);
  }

  /** Converts a setting such as "08:00-18:00" to the 12-hour clock, if the reader uses that. */
  hours(setting: string): string {
    if (!this.has12Hours) return setting;

    return setting.replace(/(\d\d?):(\d\d)/g, (_, hour: string, minute: string) => {
      const local = Number(hour) * HOUR_MS + Number(minute) * MINUTE_MS;
      return this.time(local, minute === "00" ? "hour" : "minute");
    });
  }

  /** Spells out a setting such as "24d" as "24 days". Any other text is returned unchanged. */
  duration(setting: string): string {
    const [, amount, symbol = ""] = DURATION_PATTERN.exec(setting) ?? [];
    const unit = DURATION_UNITS[symbol];
    if (unit === undefined) return setting;

    const style = { style: "unit", unit, unitDisplay: "long" } as const;
    return Number(amount).toLocaleString(this.wordsLocale, style);
  }

  /** Formats a date as "21 Dec" or "Dec 21". Without a locale, `digits` gives "2026-12-21". */
  date(local: Date | Millis, style: keyof typeof DATE_STYLES = "day"): string {
    const locale = style === "digits" ? this.locale : this.wordsLocale;
    if (locale === undefined) return new Date(local).toJSON()?.slice(0, 10) ?? "?";
    return formatDate(local, locale, DATE_STYLES[style]);
  }

  /** Returns the name of a day of the week. Monday is 0. */
  weekday(day: number, weekday: "short" | "long"): string {
    // The year 2024 began on a Monday.
    return formatDate(Date.UTC(2024, 0, 1 + day), this.language, { weekday });
  }

  private formatNumber(value: number, decimals: number, style: Intl.NumberFormatOptions): string {
    const locale = this.locale ?? this.wordsLocale;
    const options = { ...style, maximumFractionDigits: decimals, numberingSystem: "latn" };
    const key = locale + JSON.stringify(options);
    const formatter = cached(key, () => new Intl.NumberFormat(locale, options));

    // Intl would keep the sign of a value that rounds to 0.
    return formatter.format(Math.abs(value) < 0.5 / 10 ** decimals ? 0 : value);
  }
}

function formatDate(
  local: Date | Millis,
  locale: string,
  style: Intl.DateTimeFormatOptions,
): string {
  if (Number.isNaN(new Date(local).getTime())) return "?";

  const make = () => new Intl.DateTimeFormat(locale, { ...style, timeZone: "UTC" });
  const text = cached(locale + JSON.stringify(style), make).format(local);
  // Versions of Intl differ in the space before "PM".
  return text.replace(/\s/g, " ");
}

/**
 * Returns the locale if `Intl` supports it. Without this check, `Intl` would replace an unknown
 * locale with the machine's own, and throw for a malformed one.
 */
function findSupportedLocale(locale: string): string | undefined {
  return tryOrUndefined(() => Intl.NumberFormat.supportedLocalesOf(locale)[0]);
}

/** Caches the result of `make`, because creating a formatter takes far longer than using it. */
function cached<Made>(key: string, make: () => Made): Made {
  if (cache.size > CACHE_SIZE_MAX) cache.clear();
  if (!cache.has(key)) cache.set(key, make());
  return cache.get(key) as Made;
}
