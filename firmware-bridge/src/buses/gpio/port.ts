import { deniedAdvice, isDenied } from "../access-denied.ts";

export type LineLevel = 0 | 1;

export interface LineRequest {
  /** BCM number. */
  readonly pin: number;
  /** The label of the GPIO chip. Default: the header of a Raspberry Pi. */
  readonly chip?: string;
  /** The resistor inside the Pi that the pin gets. Default: the one that it has. */
  readonly pull?: "up" | "down";
}

/** The events of an open line: its level at once, then each change. `closed` is the last one. */
export interface LineEvents {
  level(level: LineLevel): void;
  /** The line was lost. The reason is one line for people. */
  closed(reason: string): void;
}

export interface GpioLine {
  /** Whether a change can get lost when the line is opened. Then it has to be opened again. */
  readonly canMissChange: boolean;
  /** Does not cause `closed`. */
  close(): Promise<void>;
}

/** Opens a line as an input. Rejects with one line that says what to do. */
export type OpenLine = (request: LineRequest, events: LineEvents) => Promise<GpioLine>;

/** Labels of the chip behind the 40-pin header: Pi Zero to 3, Pi 4, Pi 5. */
const HEADER_LABELS = ["pinctrl-bcm2835", "pinctrl-bcm2711", "pinctrl-rp1"] as const;

export interface GpioChip {
  readonly label: string;
  /** Its number in sysfs, or its name in /dev. */
  readonly at: string;
}

/** Throws the labels it looked for and the labels it found. */
export function chooseChip<C extends GpioChip>(
  chips: readonly C[],
  request: LineRequest,
  place: string,
): C {
  const wanted: readonly string[] = request.chip === undefined ? HEADER_LABELS : [request.chip];
  const chosen = chips.find(({ label }) => wanted.includes(label));
  if (chosen !== undefined) return chosen;
  const there = chips.map(({ label, at }) => `${label} (${at})`).join(", ");
  throw new Error(
    `no GPIO chip for pin ${request.pin}: looked in ${place} for the label ` +
      `${wanted.join(" or ")}, found ${there || "none"}; set chip to one of these`,
  );
}

/** Says why a line did not open, and what to do. `device` is the file that opens it. */
export function lineError({ pin }: LineRequest, detail: string, device: string): string {
  if (isDenied(detail)) return `GPIO${pin}: ${deniedAdvice(device, detail, "gpio")}`;
  if (/EBUSY|busy/i.test(detail)) {
    return `GPIO${pin} is in use: "gpioinfo" shows by which program, or use another pin`;
  }
  if (/EINVAL|Invalid argument|out of range/i.test(detail)) {
    return `GPIO${pin} does not exist on this chip: set pin to a valid BCM number`;
  }
  return `GPIO${pin}: ${detail.split("\n", 1)[0]}`;
}

export interface OutputLineRequest extends Pick<LineRequest, "pin" | "chip"> {
  /** The level of the line when it is opened, when it is closed, and when this process has died. */
  readonly safe: LineLevel;
}

export interface OutputLine {
  /** Resolves when the line has this level. Rejects with one line that says what to do. */
  set(level: LineLevel): Promise<void>;
  /** Sets the safe level. Never rejects. */
  close(): Promise<void>;
}

/** Opens a line as an output. Rejects with one line that says what to do. */
export type OpenOutputLine = (request: OutputLineRequest) => Promise<OutputLine>;
