import { isUnit, UNITS } from "#base/readings/kind";
import type { Switched } from "#base/readings/output";
import { nameOfRoomKey } from "#base/text/room-name";
import { explainInEnglish, type Reason } from "#office/control/shared/output-reason";

const MINUTE_S = 60;
const HOUR_S = 3_600;
const DAY_S = 86_400;

/** A duration in its largest fitting unit, such as "5 min" or "3 days". */
export function duration(seconds: number): string {
  if (seconds < 2 * MINUTE_S) return `${Math.round(seconds)} s`;
  if (seconds < 2 * HOUR_S) return `${Math.round(seconds / MINUTE_S)} min`;
  if (seconds < 2 * DAY_S) return `${Math.round(seconds / HOUR_S)} hours`;
  return `${Math.round(seconds / DAY_S)} days`;
}

export function ago(seconds: number): string {
  return seconds < 1 ? "now" : `${duration(seconds)} ago`;
}

/** An ISO time in the local time zone, such as "2026-11-21 08:00". */
export function localTime(iso: string): string {
  const at = new Date(iso);
  if (Number.isNaN(at.getTime())) return iso;
  return `${localDate(at)} ${localClock(at)}`;
}

export function localDate(at: Date): string {
  const parts = [at.getFullYear(), at.getMonth() + 1, at.getDate()];
  return parts.map((part) => String(part).padStart(2, "0")).join("-");
}

export function localClock(at: Date): string {
  return at.toTimeString().slice(0, "00:00".length);
}

export function localSeconds(at: Date): string {
  return at.toTimeString().slice(0, "00:00:00".length);
}

/** The unit of temperatures for people. The API always uses °C. */
export type Degrees = "C" | "F";

/** A value with the symbol of its unit. A newer node can send a unit that is unknown here. */
export function quantity(value: number | boolean, unit: string, degrees: Degrees = "C"): string {
  if (typeof value === "boolean") return value ? "yes" : "no";
  if (unit === "degC" && degrees === "F") return quantity(value * 1.8 + 32, "°F");
  const { symbol, decimals } = isUnit(unit) ? UNITS[unit] : { symbol: unit, decimals: 1 };
  const scale = 10 ** decimals;
  return `${Math.round(value * scale) / scale} ${symbol}`.trim();
}

/** Why an output is on or off, with the temperatures in the office's unit. */
export function whyText(
  { reason, because }: { readonly reason?: Reason; readonly because: string },
  state: Switched,
  degrees: Degrees,
): string {
  // The Pi's own sentence also covers reasons that only a newer Pi knows.
  const hasTemperature = reason !== undefined && "kind" in reason && reason.kind === "temperature";
  if (degrees === "C" || !hasTemperature) return because;
  return explainInEnglish(reason, state, (degC) => quantity(degC, "degC", degrees));
}

export function bytes(count: number): string {
  if (count < 10_000) return `${count} B`;
  return count < 10_000_000 ? `${Math.round(count / 1e3)} kB` : `${Math.round(count / 1e6)} MB`;
}

/** A room's name if somebody gave it one, else its key, which is easier to type. */
export function roomTitle({ room, name }: { readonly room: string; readonly name: string }) {
  return name === "" || name === nameOfRoomKey(room) ? room : name;
}

/** A word of a command that the person can paste into a shell. */
export function forShell(text: string): string {
  return /^[\w@%+:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
