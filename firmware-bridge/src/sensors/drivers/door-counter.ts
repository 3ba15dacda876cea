// The driver for the `door_counter` platform, which counts people with two light beams across a
// doorway. It reports each "passage" of a person, and the node adds up the passages of all of a
// room's doors.

import type { Passage, PassageDirection } from "#base/readings/passage";
import type { Reading } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import { type LineDeps, LineWatch } from "../../buses/gpio/line-watch.ts";
import type { LineRequest } from "../../buses/gpio/port.ts";
import { type BaseConfig, type Sensor, type SensorHealth, toReading } from "../sensor.ts";

interface DoorCounterConfig extends BaseConfig, Omit<LineRequest, "pin"> {
  readonly pinOutside: number;
  readonly pinInside: number;
  /** Whether a broken beam gives a high level. Open-collector receivers give a low level. */
  readonly inverted: boolean;
}

/** Also reports the count for this door alone, which starts at 0 and never becomes negative. */
export class DoorCounterDriver implements Sensor {
  readonly platform = "door_counter";
  readonly name: string;
  private readonly doorway = new Doorway();
  private readonly lines: readonly LineWatch[];
  private emit: ((reading: Reading) => void) | undefined;
  private passageListener: ((passage: Passage) => void) | undefined;
  private cancelInterval: (() => void) | undefined;
  private count = 0;
  private readonly config: DoorCounterConfig;
  private readonly deps: LineDeps;

  constructor(config: DoorCounterConfig, deps: LineDeps) {
    this.config = config;
    this.deps = deps;
    this.name = config.name;
    this.lines = [this.watch("outside", config.pinOutside), this.watch("inside", config.pinInside)];
  }

  start(emit: (reading: Reading) => void): void {
    this.emit = emit;
    // An empty passage tells the node that this door exists.
    this.reportPassage({ ins: 0, outs: 0 });
    for (const line of this.lines) line.start();

    const repeat = () => {
      this.cancelInterval = this.deps.timers.set(this.config.updateIntervalMs, repeat);
      if (this.lines.every((line) => line.isOpen)) this.reportCount();
    };
    repeat();
  }

  onPassage(listener: (passage: Passage) => void): void {
    this.passageListener = listener;
  }

  health(): SensorHealth {
    const healths = this.lines.map((line) => line.health());
    return healths.find(({ state }) => state === "failing") ?? { state: "ok" };
  }

  async stop(): Promise<void> {
    this.emit = undefined;
    this.passageListener = undefined;
    this.cancelInterval?.();
    await Promise.all(this.lines.map((line) => line.stop()));
  }

  private watch(beam: Beam, pin: number): LineWatch {
    const { clock } = this.deps;
    const { inverted } = this.config;
    return new LineWatch({ ...this.config, pin }, this.deps, {
      name: this.name,
      level: (level) => {
        const brokenLevel = inverted ? 1 : 0;
        const state = level === brokenLevel ? "broken" : "whole";
        const passage = this.doorway.see(beam, state, clock.monotonicMs());
        if (passage === undefined) return;

        this.count = Math.max(0, this.count + (passage === "in" ? 1 : -1));
        this.reportPassage(passage === "in" ? { ins: 1, outs: 0 } : { ins: 0, outs: 1 });
        this.reportCount();
      },
      lost: () => this.doorway.reset(),
    });
  }

  private reportPassage(people: Pick<Passage, "ins" | "outs">): void {
    this.passageListener?.({ sensor: this.name, ...people });
  }

  private reportCount(): void {
    this.emit?.(toReading(this.config, { kind: "count", value: this.count }));
  }
}

/** The inside beam is on the room's side. */
export type Beam = "outside" | "inside";

/**
 * If the two beams are broken separately within this time, we assume that it was the same person,
 * because an arm can be thinner than the gap between the beams. This is the time for 0.3 m at a
 * slow walk.
 */
const STRIDE_MS: Millis = 600;

/**
 * Works out the direction in which people pass two consecutive beams.
 *
 * A passage begins when the first beam is broken, and ends when both are clear again. If the beam
 * that was broken first is also the last to clear, the person turned back.
 */
export class Doorway {
  private readonly broken = new Set<Beam>();
  private firstBeam: Beam | undefined;
  private firstBrokenMs: Millis = 0;
  /** The last movement that began and ended at the same beam. It may be half of a passage. */
  private halfPassage: { readonly beam: Beam; readonly endedMs: Millis } | undefined;

  /** Records a change of a beam. Returns the direction if that change completes a passage. */
  see(beam: Beam, state: "broken" | "whole", nowMs: Millis): PassageDirection | undefined {
    if (state === "broken") {
      if (this.firstBeam === undefined) {
        this.firstBeam = beam;
        this.firstBrokenMs = nowMs;
      }
      this.broken.add(beam);
      return undefined;
    }

    // Only continue if this change has cleared the last broken beam.
    if (!this.broken.delete(beam) || this.broken.size > 0) return undefined;

    const { firstBeam, firstBrokenMs, halfPassage } = this;
    this.firstBeam = undefined;
    this.halfPassage = undefined;

    if (firstBeam !== beam) return firstBeam === "outside" ? "in" : "out";
    // The movement began and ended at one beam. If the same has just happened at the other beam,
    // the two together are one passage.
    if (
      halfPassage !== undefined &&
      halfPassage.beam !== beam &&
      firstBrokenMs - halfPassage.endedMs <= STRIDE_MS
    ) {
      return halfPassage.beam === "outside" ? "in" : "out";
    }

    this.halfPassage = { beam, endedMs: nowMs };
    return undefined;
  }

  /** Forgets the passage in progress. Call this when a beam's GPIO line is lost. */
  reset(): void {
    this.broken.clear();
    this.firstBeam = undefined;
    this.halfPassage = undefined;
  }
}
