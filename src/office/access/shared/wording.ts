// The words that the sentence of a change is made of: names, amounts and phrases in one language.

import { isKind, UNITS, unitOf } from "#base/readings/kind";
import { ENGLISH_KINDS } from "#base/readings/kinds-english";
import { PORTUGUESE_KINDS } from "#base/readings/kinds-portuguese";
import { type DeedName, ENGLISH_DEEDS } from "./english.ts";
import { PORTUGUESE_DEEDS } from "./portuguese.ts";

/** The reader's language and unit, and the names that things have now. */
export interface ChangeReader {
  readonly language: "en" | "pt";
  readonly degrees: "C" | "F";
  room(key: string): string;
  /** Undefined if the office has none with this id. */
  pi(id: string): string | undefined;
  device(id: string): string | undefined;
  /** The title of a setting, such as that of `presence.away_after`. */
  setting(key: string): string;
  /** One value of a setting, or a whole rule. */
  settingValue(key: string, value: unknown): string;
}

type Figures = Readonly<Record<string, string | undefined>>;

const LANGUAGES = {
  en: { deeds: ENGLISH_DEEDS, kinds: ENGLISH_KINDS, point: "." },
  pt: { deeds: PORTUGUESE_DEEDS, kinds: PORTUGUESE_KINDS, point: "," },
};

export class Wording {
  constructor(readonly reader: ChangeReader) {}

  say(name: DeedName, figures: Figures = {}): string {
    const isKnown = (part: string) =>
      [...part.matchAll(/\{(\w+)\}/g)].every(([, figure = ""]) => figures[figure]);
    return this.language.deeds[name]
      .replace(/\[(.*?)\]/g, (_, part: string) => (isKnown(part) ? part : ""))
      .replace(/\{(\w+)\}/g, (_, figure: string) => figures[figure] ?? "?");
  }

  /** "a, b and c" */
  list(parts: readonly string[]): string {
    const first = parts.slice(0, -1).join(", ");
    return [first, ...parts.slice(-1)].filter(Boolean).join(` ${this.say("and")} `);
  }

  device(id: string): string {
    const name = this.reader.device(id);
    return name === undefined ? this.say("a-device") : `“${name}”`;
  }

  pi(id: string): string {
    const name = this.reader.pi(id);
    return name === undefined ? this.say("a-pi") : `“${name}”`;
  }

  kind(kind: string): string {
    return isKind(kind) ? this.language.kinds[kind].name : kind;
  }

  /** "21" and "23 °C": the unit stands once, at the end. It leaves out what is no number. */
  amounts(kind: string, from: unknown, to: unknown): Figures {
    const isFahrenheit = kind === "temperature" && this.reader.degrees === "F";
    const converted = (value: unknown) =>
      isFahrenheit && typeof value === "number" ? value * 1.8 + 32 : value;
    return this.withUnit(kind, converted(from), converted(to));
  }

  /** Like `amounts`, for differences between two values. */
  differences(kind: string, from: number, to: number): Figures {
    const factor = kind === "temperature" && this.reader.degrees === "F" ? 1.8 : 1;
    return this.withUnit(kind, from * factor, to * factor);
  }

  private withUnit(kind: string, from: unknown, to: unknown): Figures {
    const symbol = isKind(kind) ? UNITS[unitOf(kind)].symbol : "";
    const unit = kind === "temperature" ? `°${this.reader.degrees}` : symbol;
    const text = (value: unknown, ending: string) => {
      if (typeof value !== "number") return undefined;
      const number = String(Number(value.toFixed(2))).replace(".", this.language.point);
      return `${number} ${ending}`.trim();
    };
    return { from: text(from, typeof to === "number" ? "" : unit), to: text(to, unit) };
  }

  private get language() {
    return LANGUAGES[this.reader.language];
  }
}
