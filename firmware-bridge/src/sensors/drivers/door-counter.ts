import type { Passage, PassageDirection } from "#base/readings/passage";
import type { Reading } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import { type LineDeps, LineWatch } from "../../buses/gpio/line-watch.ts";
import { type BaseConfig, type Sensor, type SensorHealth, toReading } from "../sensor.ts";

interface DoorCounterConfig extends BaseConfig {
  readonly pinOutside: number;
  readonly pinInside: number;
  readonly chip?: string;
  readonly pull?: "up" | "down";
  /** A broken beam gives a high level. Receivers with an open collector give a low one. */
  readonly inverted: boolean;
}

/**
 * The platform `door_counter`: counts people with two light beams in a door.
 *
 * It reports each passage, and the node adds up the passages of all doors of a room. The count of
 * this sensor begins at its start and is never below 0.
 */
export class DoorCounterDriver implements Sensor {
  readonly platform = "door_counter";
  readonly name: string;
  private readonly doorway = new Doorway();
  private readonly lines: readonly LineWatch[];
  private emit: ((reading: Reading) => void) | undefined;
  private passageListener: ((passage: Passage) => void) | undefined;
  private cancelInterval: (() => void) | undefined;
  private count = 0;

  constructor(
    private readonly config: DoorCounterConfig,
    private readonly deps: LineDeps,
  ) {
    this.name = config.name;
    this.lines = [this.watch("outside", config.pinOutside), this.watch("inside", config.pinInside)];
  }

  start(emit: (reading: Reading) => void): void {
    this.emit = emit;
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
    const all = this.lines.map((line) => line.health());
    return all.find(({ state }) => state === "failing") ?? { state: "ok" };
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
        const state = (level === 1) === inverted ? "broken" : "whole";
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
 * If one beam breaks alone and the other within this time, it is the same person: an arm can be
 * thinner than the distance of the beams. 0.3 m at a slow walk.
 */
const STRIDE_MS: Millis = 600;

/**
 * Finds the direction in which people pass two beams, one behind the other.
 *
 * A passage begins when the first beam breaks and ends when both are whole again. If the beam that
 * broke first is also the last one to be whole, the person turned back.
 */
export class Doorway {
  private readonly broken = new Set<Beam>();
  private first: Beam | undefined;
  private firstMs: Millis = 0;
  private half: { readonly beam: Beam; readonly endedMs: Millis } | undefined;

  /** Gets each change of a beam. Returns a passage when it is complete. */
  see(beam: Beam, state: "broken" | "whole", nowMs: Millis): PassageDirection | undefined {
    if (state === "broken") {
      if (this.first === undefined) {
        this.first = beam;
        this.firstMs = nowMs;
      }
      this.broken.add(beam);
      return undefined;
    }
    if (!this.broken.delete(beam) || this.broken.size > 0) return undefined;
    const { first, firstMs, half } = this;
    this.first = undefined;
    this.half = undefined;
    if (first !== beam) return first === "outside" ? "in" : "out";
    if (half !== undefined && half.beam !== beam && firstMs - half.endedMs <= STRIDE_MS) {
      return half.beam === "outside" ? "in" : "out";
    }
    this.half = { beam, endedMs: nowMs };
    return undefined;
  }

  /** For a lost line: forgets the current passage. */
  reset(): void {
    this.broken.clear();
    this.first = undefined;
    this.half = undefined;
  }
}
