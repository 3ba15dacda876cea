// Parses and validates the codes of infrared remote controls. A code is either a "scancode", such
// as `nec:0x40bf`, or a "recording" of pulses and spaces in microseconds, such as `+9000 -4500
// +560`.

import { type InputMistake, reason } from "#base/settings/mistake";
import { mappingOf } from "#base/settings/values";

const USE_ESPHOME = "For an air conditioner with such long codes, use an ESPHome board";

/**
 * A receiver stretches or shortens a pulse by up to this fraction. The lengths for a 0 bit and a 1
 * bit differ by a factor of two, so this tolerance can't confuse them.
 */
const TOLERANCE = 0.25;
/** A space of this many microseconds ends a frame. Frames repeat while a button is held. */
const GAP_MIN = 5_000;

/**
 * Returns a recording's alternating pulses and spaces in microseconds, without a final space. For
 * example, `+9000 -4500 +560 -20000` becomes `[9000, 4500, 560]`.
 */
export function parseRecording(recording: string): readonly number[] {
  return (recording.replace(/ -\d+$/, "").match(/\d+/g) ?? []).map(Number);
}

/**
 * Whether two codes belong to the same button. Two recordings are never exactly equal, so their
 * timing may differ slightly, and one of them may contain additional frames.
 */
export function isSameButton(first: string, second: string): boolean {
  if (!first.startsWith("+") || !second.startsWith("+"))
    return normaliseScancode(first) === normaliseScancode(second);

  const recordings = [parseRecording(first), parseRecording(second)];
  const [shorter = [], longer = []] = recordings.sort((left, right) => left.length - right.length);

  // Where the shorter recording ends, the longer one must either end too or start another frame.
  const endsAtGap = (longer[shorter.length] ?? GAP_MIN) >= GAP_MIN;
  return endsAtGap && shorter.every((length, index) => isClose(length, longer[index] ?? 0));
}

/**
 * Returns the validation error for settings that are `excessBytes` too large to store. Returns
 * undefined if shorter infrared codes couldn't make them fit.
 */
export function codesTooLong(settings: unknown, excessBytes: number): InputMistake | undefined {
  const { on_code, off_code } = mappingOf(settings);
  const { length } = [on_code, off_code].filter((code) => typeof code === "string").join("");
  const max = length - excessBytes;
  if (max <= 0) return undefined;

  const detail =
    `the on and off codes are too long. Together they have ${length} characters, ` +
    `and only ${max} fit. ${USE_ESPHOME}`;
  return { place: ["on_code"], detail, ...reason("long-codes", { length, max }) };
}

/** Removes differences in case and leading zeros, so that `nec:0x00BF` becomes `nec:bf`. */
function normaliseScancode(scancode: string): string {
  return scancode.toLowerCase().replace(/:0x0*/, ":");
}

function isClose(first: number, second: number): boolean {
  return Math.abs(first - second) <= TOLERANCE * Math.max(first, second);
}
