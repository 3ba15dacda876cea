import { fromUtf8 } from "../../../../src/base/bytes/bytes.ts";
import { convertUnit } from "../../../../src/base/readings/convert-unit.ts";
import { isBooleanKind, isKind, type Kind } from "../../../../src/base/readings/kind.ts";
import { type Passage, passageCounts } from "../../../../src/base/readings/passage.ts";
import { isName } from "../../../../src/base/readings/reading.ts";
import { MINUTE_MS, type Millis, SECOND_MS } from "../../../../src/base/time/time.ts";

/** The content of one line from a microcontroller. */
export type SerialLine =
  | {
      readonly type: "reading";
      readonly sensor: string;
      readonly kind: Kind;
      readonly value: number;
      /** Time since the measurement, if the line has its own time. */
      readonly ageMs: Millis;
      /** For people who went through a door. */
      readonly people?: Pick<Passage, "ins" | "outs">;
    }
  | { readonly type: "hello"; readonly name: string; readonly firmware: string }
  | { readonly type: "bad"; readonly reason: string };

/** For text in the log. */
const TEXT_CHARS_MAX = 64;
/** A line that says that it is older was stored on the board, and is no new reading. A guess. */
const AGE_MS_MAX = 5 * MINUTE_MS;
/** A board with an earlier time (September 2001) counts from its start: its clock is not set. */
const UNIX_S_MIN = 1e9;
const UNIX_MS_MIN = UNIX_S_MIN * SECOND_MS;

/**
 * Checks a parsed line. The sensor gets the name `<box>.<sensor>`, so that boxes with the same
 * sensors have different names. Without a sensor in the line, it is the name of the box.
 */
export function readSerialLine(box: string, value: unknown, nowWallMs: Millis): SerialLine {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return { type: "bad", reason: "not an object" };
  }
  const line = value as Readonly<Record<string, unknown>>;
  if (line.hello !== undefined) {
    return { type: "hello", name: forLog(line.hello), firmware: forLog(line.firmware) };
  }
  const { kind } = line;
  if (typeof kind !== "string" || !isKind(kind)) return { type: "bad", reason: "unknown kind" };
  const sensor = sensorName(box, line.sensor);
  if (sensor === undefined) return { type: "bad", reason: "bad sensor name" };
  const measured = numberOf(kind, line.value);
  if (measured === undefined) return { type: "bad", reason: "no number" };
  const { unit, passage } = line;
  const number =
    unit === undefined || unit === null ? measured : convertUnit(kind, measured, String(unit));
  if (number === undefined) return { type: "bad", reason: "unknown unit" };
  const atMs = timeOf(line.at, nowWallMs);
  if (atMs === undefined) return { type: "bad", reason: "bad time" };
  const ageMs = Math.max(0, nowWallMs - atMs);
  if (ageMs > AGE_MS_MAX) return { type: "bad", reason: "old reading" };
  const reading = { type: "reading", sensor, kind, value: number, ageMs } as const;
  if (passage === undefined) return reading;
  const people =
    kind === "count" && (passage === "in" || passage === "out")
      ? passageCounts(passage, number)
      : undefined;
  return people === undefined ? { type: "bad", reason: "bad passage" } : { ...reading, people };
}

function sensorName(box: string, sensor: unknown): string | undefined {
  if (sensor === undefined) return box;
  if (typeof sensor !== "string" || !isName(sensor)) return undefined;
  const name = `${box}.${sensor}`;
  return isName(name) ? name : undefined;
}

function numberOf(kind: Kind, value: unknown): number | undefined {
  if (typeof value === "boolean" && isBooleanKind(kind)) return Number(value);
  return typeof value === "number" ? value : undefined;
}

/** The time of a reading: now, unless the board says something else. */
function timeOf(at: unknown, nowWallMs: Millis): Millis | undefined {
  if (at === undefined || at === null) return nowWallMs;
  if (typeof at === "number") {
    if (at < UNIX_S_MIN) return nowWallMs;
    return at < UNIX_MS_MIN ? at * SECOND_MS : at;
  }
  const atMs = typeof at === "string" ? Date.parse(at) : Number.NaN;
  if (Number.isNaN(atMs)) return undefined;
  return atMs < UNIX_MS_MIN ? nowWallMs : atMs;
}

/** Makes a text from outside safe for one log line. */
export function forLog(value: unknown): string {
  if (typeof value !== "string") return "";
  return value.replace(/[^\x20-\x7e]/g, "?").slice(0, TEXT_CHARS_MAX);
}

/** Without the line end. Part of the serial protocol in docs/wiring.md. */
export const LINE_BYTES_MAX = 512;

const NEWLINE = 0x0a;
const RETURN = 0x0d;
/** Tab and space, and the zero that a port can give when it opens. */
const BLANKS: ReadonlySet<number> = new Set([0x00, 0x09, 0x20]);

export type LineEvent =
  | { readonly type: "line"; readonly value: unknown; readonly text: string }
  | {
      readonly type: "skipped";
      readonly reason: "too long" | "not JSON" | "not text";
      /** The line, or its beginning. Can contain any character. */
      readonly text: string;
    };

/**
 * Splits a byte stream into lines of JSON, which end with LF, CR or CR LF.
 *
 * It skips a line that is too long up to the next line end. Empty lines are ignored.
 */
export class JsonLines {
  private readonly buffer = new Uint8Array(LINE_BYTES_MAX);
  private length = 0;
  private state: "reading" | "discarding" = "reading";

  feed(chunk: Uint8Array): LineEvent[] {
    const events: LineEvent[] = [];
    for (const byte of chunk) {
      if (byte === NEWLINE || byte === RETURN) this.endLine(events);
      else if (this.state === "reading") this.append(byte, events);
    }
    return events;
  }

  private append(byte: number, events: LineEvent[]): void {
    if (this.length === 0 && BLANKS.has(byte)) return;
    if (this.length < this.buffer.length) {
      this.buffer[this.length++] = byte;
      return;
    }
    this.state = "discarding";
    events.push({ type: "skipped", reason: "too long", text: latin1(this.buffer) });
  }

  private endLine(events: LineEvent[]): void {
    const line = this.buffer.subarray(0, this.length);
    const state = this.state;
    this.length = 0;
    this.state = "reading";
    if (state === "reading" && line.length > 0) events.push(parse(line));
  }
}

function parse(line: Uint8Array): LineEvent {
  const text = fromUtf8(line);
  if (text === undefined) return { type: "skipped", reason: "not text", text: latin1(line) };
  try {
    return { type: "line", value: JSON.parse(text), text };
  } catch {
    return { type: "skipped", reason: "not JSON", text };
  }
}

function latin1(bytes: Uint8Array): string {
  return String.fromCharCode(...bytes);
}
