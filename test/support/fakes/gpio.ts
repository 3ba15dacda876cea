import type { LineLevel, OpenLine } from "#firmware-bridge/buses/gpio/port";
import { EmulatedPins } from "#firmware-bridge/emulated/pins";

/** Emulated GPIO pins that a test can make fail. */
export class MemoryHeader extends EmulatedPins {
  private missing: string | undefined;
  /** How often a line was opened, successfully or not. */
  attempts = 0;

  readonly open: OpenLine = async (request, events) => {
    this.attempts++;
    if (this.missing !== undefined) throw new Error(this.missing);

    return this.openInput(request, events);
  };

  isOpen(pin: number): boolean {
    return this.listeners.has(pin);
  }

  /** Changes the level without an event. */
  driveUnseen(pin: number, level: LineLevel): void {
    this.levels.set(pin, level);
  }

  /** Closes all lines with this reason. None can be opened until `plugIn`. */
  unplug(reason: string): void {
    this.missing = reason;
    const all = [...this.listeners.values()];
    this.listeners.clear();
    for (const events of all) events.closed(reason);
  }

  plugIn(): void {
    this.missing = undefined;
  }
}
