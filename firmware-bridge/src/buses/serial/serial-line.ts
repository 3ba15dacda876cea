// Parses the output of a "box", which is a microcontroller such as an Arduino on a serial port.
// `TextLines` splits the bytes into lines, and `readSerialLine` turns each line into readings.

import { isAlarmKind } from "#base/readings/kind";
import { type CurrentReading, readCurrentLine } from "#base/readings/lines/current";
import { type LineError, lineError } from "#base/readings/lines/line-error";
import type { HasDelivered } from "#base/readings/lines/parsed-line";
import { LINE_LENGTH_MAX, type LineOptions } from "#base/readings/lines/read-line";
import { type Passage, passageCounts } from "#base/readings/passage";
import { isName } from "#base/readings/reading";
import { mappingOf } from "#base/settings/values";
import { decodeText } from "#base/text/decode-text";
import { parseJson } from "#base/text/json";
import type { Millis } from "#base/time/time";

export interface SerialReading extends CurrentReading {
  readonly sensor: string;
  /** For a door counter, how many people entered and left. */
  readonly people?: Pick<Passage, "ins" | "outs"> | undefined;
}

/** The content of one line from a microcontroller. */
export type SerialLine =
  | {
      readonly type: "readings";
      readonly sensor: string;
      readonly readings: readonly SerialReading[];
      /** Why the line's other values can't be used. */
      readonly errors: readonly LineError[];
    }
  | { readonly type: "hello"; readonly name: string; readonly firmware: string };

/** The length at which `forLog` truncates text. */
const TEXT_CHARS_MAX = 64;

/**
 * Parses one line. Each sensor is named `<box>.<sensor>`, so that identical boxes don't share
 * sensor names. If the line doesn't name a sensor, the name of the box is used.
 */
export function readSerialLine(
  box: LineOptions & { readonly name: string },
  text: string,
  nowWallMs: Millis,
  hasDelivered?: HasDelivered,
): SerialLine {
  // When it starts, a box may introduce itself with `{"hello": NAME, "firmware": VERSION}`.
  const { hello, firmware } = mappingOf(text.includes('"hello"') ? parseJson(text) : undefined);
  if (hello !== undefined) {
    return { type: "hello", name: forLog(hello), firmware: forLog(firmware) };
  }

  const line = readCurrentLine(text, box, nowWallMs, hasDelivered);
  const sensor = sensorName(box.name, line.sensor);
  if (sensor === undefined) {
    const errors = [lineError("line-bad-field", "sensor")];
    return { type: "readings", sensor: box.name, readings: [], errors };
  }

  const readings: SerialReading[] = [];
  const errors = [...line.errors];
  for (const reading of line.readings) {
    // A door counter sends "in" or "out" as `passage`, and the number of people as the value.
    const { kind, passage } = reading.written;
    const people = passage && kind === "count" ? passageCounts(passage, reading.value) : undefined;
    if (passage && !people && !isAlarmKind(kind))
      errors.push(lineError("line-bad-field", "passage"));
    else readings.push({ ...reading, sensor, people });
  }
  return { type: "readings", sensor, readings, errors };
}

function sensorName(box: string, sensor: unknown): string | undefined {
  if (sensor === undefined) return box;
  if (typeof sensor !== "string" && typeof sensor !== "number") return undefined;

  // Arduino sketches often use the name of the chip, such as "DHT22", so normalise it.
  const part = String(sensor).toLowerCase().replaceAll(" ", "-");
  const name = `${box}.${part}`;
  return isName(part) && isName(name) ? name : undefined;
}

/** Makes untrusted text safe to log, by replacing special characters and truncating it. */
export function forLog(value: unknown): string {
  if (typeof value !== "string") return "";
  return value
    .replaceAll("\t", " ")
    .replace(/[^\x20-\x7e°]/g, "?")
    .slice(0, TEXT_CHARS_MAX);
}

const NEWLINE = 0x0a;
const RETURN = 0x0d;
/** Ignored at the start of a line: tab, space, and the NUL that a port may emit as it opens. */
const BLANKS: ReadonlySet<number> = new Set([0x00, 0x09, 0x20]);

export type LineEvent =
  | { readonly type: "line"; readonly text: string }
  | {
      readonly type: "skipped";
      readonly reason: "too long" | "not text";
      /** The line, or its beginning. Can contain any character. */
      readonly text: string;
    };

/**
 * Splits a byte stream into lines of text, which end with LF, CR or CR LF.
 *
 * It skips a line that is too long up to the next line end. Empty lines are ignored.
 */
export class TextLines {
  private readonly buffer = new Uint8Array(LINE_LENGTH_MAX);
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
    events.push({ type: "skipped", reason: "too long", text: showBytes(this.buffer) });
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
  const text = decodeText(line);
  if (text !== undefined) return { type: "line", text };
  return { type: "skipped", reason: "not text", text: showBytes(line) };
}

/** Writes one character for each byte, so that a diagnosis can quote and recognise binary data. */
function showBytes(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
}
