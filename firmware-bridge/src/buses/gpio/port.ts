// The interfaces through which drivers use GPIO pins, and the error messages that their
// implementations share. `gpiod.ts` and `onoff.ts` implement them on Linux, and tests use fakes.
//
// Linux calls a pin a "line", and the controller for a group of pins a "chip".

import { diagnose } from "#base/problems/diagnoses";
import {
  codesOf,
  type Diagnosis,
  DiagnosisError,
  englishOf,
  withCodes,
} from "#base/problems/diagnosis";
import { messageOf } from "#base/time/deadline";
import { deniedAdvice, isDenied } from "../access-denied.ts";

export type LineLevel = 0 | 1;

export interface LineRequest {
  /** The pin's BCM number, which differs from its position on the header. */
  readonly pin: number;
  /** The label of the GPIO chip. The default is the chip behind a Raspberry Pi's header. */
  readonly chip?: string;
  /** The internal pull resistor to enable. By default, the pin's setting is left unchanged. */
  readonly pull?: "up" | "down";
}

/**
 * The events of an open line. `level` is called immediately, and then on each change. No events
 * follow `closed`.
 */
export interface LineEvents {
  level(level: LineLevel): void;
  /** Called when the line is lost, with a one-line explanation for the user. */
  closed(reason: Diagnosis): void;
}

export interface GpioLine {
  /**
   * Reads the level again and emits it, in case a change was missed. If that fails, it emits
   * `closed`. A line that can't be read while it is watched lacks this method, and must be reopened.
   */
  reread?(): void;
  /** Closes the line, without emitting the `closed` event. */
  close(): Promise<void>;
}

/** Opens a line as an input. Rejects with a one-line message that says what to do. */
export type OpenLine = (request: LineRequest, events: LineEvents) => Promise<GpioLine>;

/** The labels of the chip behind the 40-pin header, on the Pi Zero to 3, the Pi 4 and the Pi 5. */
const HEADER_LABELS = ["pinctrl-bcm2835", "pinctrl-bcm2711", "pinctrl-rp1"] as const;

export interface GpioChip {
  readonly label: string;
  /** The chip's number in sysfs, or its name in /dev. */
  readonly at: string;
}

/**
 * Returns the requested chip, or by default the chip behind the header. If there is no match, it
 * throws an error that lists the labels that it looked for and those that it found.
 */
export function chooseChip<C extends GpioChip>(
  chips: readonly C[],
  request: LineRequest,
  searchedIn: string,
): C {
  const wanted: readonly string[] = request.chip === undefined ? HEADER_LABELS : [request.chip];
  const chosen = chips.find(({ label }) => wanted.includes(label));
  if (chosen !== undefined) return chosen;

  const { pin } = request;
  if (chips.length === 0)
    throw new DiagnosisError(diagnose("gpio-no-chips", { pin, place: searchedIn }));
  const found = chips.map(({ label, at }) => `${label} (${at})`).join(", ");
  throw new DiagnosisError(
    diagnose("gpio-chip-not-found", { pin, place: searchedIn, wanted: wanted.join(", "), found }),
  );
}

/** Explains why a line failed to open, and what to do. `device` is the path of its device file. */
export function lineError({ pin }: LineRequest, cause: Diagnosis, device: string): Diagnosis {
  const detail = englishOf(cause);
  if (isDenied(detail)) return deniedAdvice(device, detail, "gpio");
  if (/EBUSY|busy/i.test(detail)) {
    return diagnose("gpio-in-use", { pin });
  }
  if (/EINVAL|Invalid argument|out of range/i.test(detail)) {
    return diagnose("gpio-no-such-pin", { pin });
  }
  return diagnose("gpio-failed", { pin, reason: withCodes(messageOf(detail), codesOf(cause)) });
}

export interface OutputLineRequest extends Pick<LineRequest, "pin" | "chip"> {
  /** The level that the line has when it is opened, when it is closed, and if this process dies. */
  readonly safe: LineLevel;
}

export interface OutputLine {
  /**
   * Resolves once the line has this level. Rejects with a one-line message that says what to do.
   */
  set(level: LineLevel): Promise<void>;
  /** Sets the safe level and closes the line. Never rejects. */
  close(): Promise<void>;
}

/** Opens a line as an output. Rejects with a one-line message that says what to do. */
export type OpenOutputLine = (request: OutputLineRequest) => Promise<OutputLine>;
