// The driver for the `serial` platform, for a board such as an Arduino that prints its readings as
// lines of text. `buses/serial/serial-line.ts` does the parsing. The driver watches two things, and
// reports a failure of either once it has lasted for a grace period, its "patience":
// - The port fails if it closes or can't be opened. It is reopened with a growing delay, and works
//   again once it delivers a valid line or stays open for `PORT_STEADY_MS`.
// - The lines fail if they are unusable, or if the board never sends any. They work again with the
//   next reading. A bad value beside good ones only affects its own kind.

import { diagnose } from "#base/problems/diagnoses";
import { type Diagnosis, englishOf } from "#base/problems/diagnosis";
import { diagnosisOfError } from "#base/problems/fault-error";
import { jittered } from "#base/random";
import { isOtherText, type LineError } from "#base/readings/lines/line-error";
import { type LineOptions, splitItems } from "#base/readings/lines/read-line";
import type { Passage } from "#base/readings/passage";
import type { Reading } from "#base/readings/reading";
import { parseJson } from "#base/text/json";
import { backoffMs } from "#base/time/backoff";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import {
  forLog,
  type LineEvent,
  readSerialLine,
  type SerialReading,
  TextLines,
} from "../buses/serial/serial-line.ts";
import type { ByteStream, OpenByteStream } from "../buses/serial/serial-port.ts";
import { FilteredSensor } from "./filtered-sensor.ts";
import { HealthWatch } from "./health-watch.ts";
import { withLastingFields } from "./lasting-names.ts";
import type { CommonConfig } from "./platform.ts";
import {
  type BaseConfig,
  PORT_PATIENCE_MS,
  PORT_STEADY_MS,
  refuseValue,
  type Sensor,
  type SensorDeps,
  type SensorHealth,
  toReading,
} from "./sensor.ts";
import { BOARD_STAGES } from "./stages/lists.ts";

/** The delay before reopening a port starts at the minimum, and doubles up to the maximum. */
const REOPEN_PAUSE_MS_MIN = SECOND_MS;
const REOPEN_PAUSE_MS_MAX = 30 * SECOND_MS;
const REOPEN_JITTER_SHARE = 0.2;
/**
 * How long a previously working board may send only unusable lines, such as debugging output,
 * before it is reported as failing.
 */
const LINES_PATIENCE_MS = 5 * MINUTE_MS;
/** A board is reported as failing if it still hasn't sent anything after this long. */
const SILENCE_MS_MAX = 5 * MINUTE_MS;
/** Matches the harmless messages that an ESP32 or ESP8266 prints when it boots. */
const BOOT_LINE = /^(?:ets |rst:|clk_drv:|configsip:|mode:|load:|entry |ho |[IWE] \(\d+\) )/;
/** For this long, a good reading excuses unrelated text. */
const OTHER_TEXT_MS = 2 * MINUTE_MS;
/**
 * The first bytes of each frame of an LD2410 or LD2412 radar sensor, which sends binary data
 * instead of text (Hi-Link's protocol, 2.3.1).
 */
const RADAR_FRAME = "\xf4\xf3\xf2\xf1";

/** Creates the sensor for a board. A board decides when to send, so it is treated like a script. */
export function createSerialSensor(
  config: CommonConfig & LineOptions,
  open: OpenByteStream,
  deps: SensorDeps,
): Sensor {
  return new FilteredSensor(new SerialDriver(config, open, deps), BOARD_STAGES, config, deps);
}

/** The sensor is only healthy if the port stays open and the board's lines are usable. */
export class SerialDriver implements Sensor {
  readonly platform = "serial";
  readonly name: string;
  private lastReadingMs: Millis | undefined;
  private stream: ByteStream | undefined;
  private opening: Promise<void> | undefined;
  private cancelTimer: (() => void) | undefined;
  private openedMs = Number.NEGATIVE_INFINITY;
  private retries = 0;
  private readonly portHealth: HealthWatch;
  private readonly lineHealth: HealthWatch;
  /** Why the lines since the last reading were unusable. */
  private problem: Diagnosis | undefined;
  /** How specific `problem` is, from 0 to 2. */
  private problemRank = 0;
  /** Receives the readings. It is undefined while the driver is stopped. */
  private emit: ((reading: Reading) => void) | undefined;
  /** Is told when people pass through a door, if the board counts them. */
  private passageListener: ((passage: Passage) => void) | undefined;
  private readonly config: BaseConfig & LineOptions;
  private readonly open: OpenByteStream;
  private readonly deps: SensorDeps;

  constructor(config: BaseConfig & LineOptions, open: OpenByteStream, deps: SensorDeps) {
    this.config = config;
    this.open = open;
    this.deps = deps;
    this.name = config.name;
    this.portHealth = new HealthWatch(this.name, PORT_PATIENCE_MS, deps);
    this.lineHealth = new HealthWatch(this.name, LINES_PATIENCE_MS, deps);
  }

  start(emit: (reading: Reading) => void): void {
    this.emit = emit;
    this.opening = this.tryOpen();
  }

  onPassage(listener: (passage: Passage) => void): void {
    this.passageListener = listener;
  }

  health(): SensorHealth {
    const port = this.portHealth.health();
    return port.state === "ok" ? this.lineHealth.health() : port;
  }

  lastOutageMs(): Millis {
    return this.stream === undefined ? this.deps.clock.monotonicMs() : this.openedMs;
  }

  async stop(): Promise<void> {
    this.emit = undefined;
    this.cancelTimer?.();
    await this.opening;
    await this.stream?.close();
    this.stream = undefined;
    for (const watch of [this.portHealth, this.lineHealth]) watch.stop();
  }

  private async tryOpen(): Promise<void> {
    const lines = new TextLines();
    let isFirstLine = true;
    let lostReason: Diagnosis | undefined;

    try {
      const stream = await this.open({
        data: (bytes) => {
          for (const event of lines.feed(bytes)) {
            // The port may have opened in the middle of a line, turning "Outdoor temp: 3" into
            // "temp: 3". Skip the first line, unless it is complete JSON.
            if (!isFirstLine || (/^[[{]/.test(event.text) && parseJson(event.text)))
              this.handle(event);
            isFirstLine = false;
          }
        },
        closed: (reason) => {
          lostReason = reason;
          // If `open` hasn't returned yet, the check of `lostReason` below reports the failure.
          if (this.stream === undefined) return;
          this.stream = undefined;
          this.failAndReopenLater(reason);
        },
      });
      if (lostReason !== undefined) return this.failAndReopenLater(lostReason);

      this.stream = stream;
      this.openedMs = this.deps.clock.monotonicMs();
      if (this.emit === undefined) return;
      this.cancelTimer = this.deps.timers.set(PORT_STEADY_MS, () => this.onPortStayedOpen());
    } catch (error) {
      this.failAndReopenLater(diagnosisOfError(error));
    }
  }

  private onPortStayedOpen(): void {
    this.portHealth.works();
    this.cancelTimer = this.deps.timers.set(SILENCE_MS_MAX, () => {
      if (this.lastReadingMs !== undefined || this.problem !== undefined) return;
      this.lineHealth.fails(diagnose("serial-silent"));
    });
  }

  private failAndReopenLater(reason: Diagnosis): void {
    this.cancelTimer?.();
    if (this.emit === undefined) return;

    this.portHealth.fails(reason);
    const pauseMs = backoffMs(this.retries, REOPEN_PAUSE_MS_MIN, REOPEN_PAUSE_MS_MAX);
    const afterMs = jittered(this.deps.random, pauseMs, REOPEN_JITTER_SHARE);
    this.retries += 1;
    this.cancelTimer = this.deps.timers.set(afterMs, () => {
      this.opening = this.tryOpen();
    });
  }

  private handle(event: LineEvent): void {
    if (event.type === "skipped") {
      const reason = event.reason === "too long" ? diagnose("line-too-long") : event.reason;
      if (event.reason === "too long") this.deps.onRefusal?.({ sensor: this.name, reason });
      return this.skip(reason, event.text);
    }

    const items = splitItems(event.text, this.deps.clock.wallMs());
    for (const item of items) this.handleLine(item);
  }

  private handleLine(text: string): void {
    const { clock, hasDelivered, lastingNames } = this.deps;
    const measurements = this.deps.measurements?.();
    const options = withLastingFields({ ...this.config, measurements }, lastingNames);
    const line = readSerialLine(options, text, clock.wallMs(), hasDelivered);
    if (line.type === "readings") {
      for (const error of line.errors) {
        const failed = refuseValue(line.sensor, error, this.deps);
        if (failed) this.emit?.(toReading(this.config, { ...failed, sensor: line.sensor }));
      }

      const [firstError] = line.errors;
      if (firstError && line.readings.length === 0) return this.refuseLine(firstError, text);
    }

    // Only a valid line resets the backoff, because a faulty port can open and close forever.
    this.retries = 0;
    this.portHealth.works();
    if (line.type === "hello") {
      this.deps.log.write("info", "serial device started", {
        sensor: this.name,
        box: line.name,
        firmware: line.firmware,
      });
      return;
    }

    this.lastReadingMs = clock.monotonicMs();
    this.problem = undefined;
    this.lineHealth.works();
    this.stream?.confirm?.();
    for (const reading of line.readings) this.report(reading);
  }

  /** Handles a line that couldn't be turned into readings. */
  private refuseLine(error: LineError, text: string): void {
    const nowMs = this.deps.clock.monotonicMs();
    // Boards print other things between their readings, such as the altitude or a row of dashes.
    if (isOtherText(error) && nowMs - (this.lastReadingMs ?? -Infinity) < OTHER_TEXT_MS) return;

    // Keep the most specific problem. An error in a value matters more than an unknown greeting.
    // Clearing `problem` makes `skip` store this line's error in its place.
    const rank = rankBySpecificity(error);
    if (this.problem === undefined || rank > this.problemRank) {
      this.problem = undefined;
      this.problemRank = rank;
    }

    this.skip(error.diagnosis, text);
  }

  private report({ sensor, written, value, ageMs, ownTimeMs, people }: SerialReading): void {
    const { kind, simulated = false } = written;
    if (people !== undefined) this.passageListener?.({ sensor, ...people });
    const reading = toReading(this.config, {
      sensor,
      kind,
      value,
      ageMs,
      ...(ownTimeMs && { ownTimeMs }),
    });
    this.emit?.({ ...reading, simulated, ...(people && { isPassage: true }) });
  }

  /** Logs an unusable line, and counts it against the sensor's health. */
  private skip(reason: Diagnosis, text: string): void {
    if (BOOT_LINE.test(text)) return;

    this.deps.log.write("warn", "skipped a line of a serial device", {
      sensor: this.name,
      reason: englishOf(reason),
    });
    const line = forLog(text);
    if (text.includes(RADAR_FRAME)) this.problem = diagnose("serial-radar");
    this.problem ??=
      reason === "not text"
        ? diagnose("serial-not-text", { line })
        : diagnose("serial-bad-line", { reason, line });
    this.lineHealth.fails(this.problem);
  }
}

/** Rates how much an error says about what is wrong, from 0 (least) to 2 (most). */
function rankBySpecificity(error: LineError): number {
  let rank = 0;
  if (error.code !== "line-no-readings") rank += 1;
  if (!isOtherText(error)) rank += 1;
  return rank;
}
