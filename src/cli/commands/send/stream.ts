// Streams readings from standard input to a Pi, for scripts that keep running. Lines are sent in
// batches, and are queued while the Pi is unreachable.

import { createInterface } from "node:readline";
import { PassThrough, type Readable } from "node:stream";
import { EXIT, ExitError } from "#base/exit";
import { KIND_NAMES } from "#base/readings/kind";
import { isTooOld, valueAndAge } from "#base/readings/measurement";
import { asSentence } from "#base/text/as-sentence";
import { type Clock, type Millis, SECOND_MS } from "#base/time/time";
import { ApiError } from "../../client.ts";
import type { Backlog } from "./backlog.ts";
import { type GivenFields, parseLine, type SentReading } from "./line.ts";

/** The number of readings that fit into the body of one request. */
const BATCH_LINES_MAX = 100;
/** When about this many lines are queued, reading pauses, which makes the script wait. */
const WAITING_LINES_MAX = 10_000;
/** Limits the warnings about unsupported kinds, in case a script's labels keep changing. */
const UNSUPPORTED_WARNINGS_MAX = 100;
const RETRY_MS = SECOND_MS;
/** A line that is sent within this time gets no timestamp, so a wrong local clock does no harm. */
const UNDATED_DELAY_MS_MAX = 10 * SECOND_MS;
/** Status 401 is retried a few times, because a restarting Pi can briefly reject valid requests. */
const UNAUTHORIZED_TRIES_MAX = 3;
/** The statuses which mean that the Pi is busy, or that a proxy can't reach it. */
const TEMPORARY_STATUSES = [429, 502, 503, 504];

interface StreamDeps {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly backlog: Pick<Backlog, "save" | "close">;
  /** Sends all readings, or throws an ExitError. */
  post(readings: readonly SentReading[]): Promise<unknown>;
  sleep(spanMs: Millis): Promise<unknown>;
  warn(message: string): void;
}

interface Line {
  readonly number: number;
  readonly reading: SentReading;
  readonly readMs: Millis;
}

/** Sends lines in order. It reports and skips invalid lines, and retries temporary failures. */
export class ReadingStream {
  readonly counts = { sent: 0, failed: 0 };
  private readonly unsupported = new Set<string>();
  private isRetrying = false;
  private unauthorizedTries = 0;

  constructor(private readonly deps: StreamDeps) {}

  /**
   * Runs until the input ends or the signal aborts. `given` holds the fields from the command line,
   * such as the room, which apply to every line. Throws if the Pi keeps rejecting our credentials.
   */
  async send(input: Readable, given: GivenFields): Promise<void> {
    const waiting = this.read(input, given);
    let batch: Line[] = [];
    for await (const line of waiting) {
      batch.push(line);
      // Send as soon as the queue is empty or the batch is full.
      if (waiting.readableLength > 0 && batch.length < BATCH_LINES_MAX) continue;

      await this.deliver(batch);
      batch = [];
    }
  }

  /**
   * Parses the input into a queue. It keeps reading during requests, so that each line's arrival
   * time is accurate.
   */
  private read(input: Readable, given: GivenFields): Readable {
    const { clock, signal } = this.deps;
    const waiting = new PassThrough({ objectMode: true, readableHighWaterMark: WAITING_LINES_MAX });
    const lines = createInterface({ input, signal, crlfDelay: Infinity });

    let number = 0;
    lines.on("line", (raw) => {
      number += 1;
      const text = raw.trim();
      if (text === "" || text.startsWith("#")) return;

      const onUnsupported = (labels: string) => this.warnOfUnsupported(number, labels);
      const parsed = parseLine(text, { ...given, onUnsupported });
      if (!parsed.ok) return this.fail(number, parsed.error);
      if (parsed.value.length === 0) {
        return this.deps.warn(`line ${number}: This line was skipped, because it has no value.`);
      }

      for (const reading of parsed.value) {
        const line: Line = { number, reading, readMs: clock.monotonicMs() };
        if (!waiting.write(line)) input.pause();
      }
    });
    lines.on("close", () => waiting.end());
    lines.on("error", ({ message }: Error) => {
      waiting.destroy(new ExitError(EXIT.failed, `Can't read standard input: ${message}`));
    });
    return waiting.on("drain", () => input.resume());
  }

  private async deliver(lines: readonly Line[]): Promise<void> {
    if (lines.length === 0) return;

    const { signal, sleep } = this.deps;
    while (!signal.aborted) {
      const error = await this.tryPost(lines);
      if (error === undefined) return;
      if (signal.aborted) break;
      if (!this.shouldRetry(error)) return this.isolateRejectedLines(lines, error);

      await sleep(RETRY_MS);
    }

    // After Ctrl-C, keep the lines that haven't been sent yet.
    this.saveUnsent(lines);
  }

  private async tryPost(lines: readonly Line[]): Promise<ExitError | undefined> {
    try {
      await this.deps.post(lines.map((line) => this.withTimestamp(line)));
    } catch (error) {
      if (error instanceof ExitError) return error;
      throw error;
    }

    if (this.isRetrying) this.deps.warn("The Pi is accepting readings again.");
    this.isRetrying = false;
    this.unauthorizedTries = 0;
    this.counts.sent += lines.length;
    return undefined;
  }

  /**
   * Whether the same request may work later. Warns once per outage, and throws after repeated 401s,
   * because those would affect every line.
   */
  private shouldRetry(error: ExitError): boolean {
    const status = error instanceof ApiError ? error.status : 0;
    if (status === 401) {
      this.unauthorizedTries += 1;
      if (this.unauthorizedTries >= UNAUTHORIZED_TRIES_MAX) throw error;
      return true;
    }
    if (error.code !== EXIT.unreachable && !TEMPORARY_STATUSES.includes(status)) return false;

    if (!this.isRetrying) this.deps.warn(`${asSentence(error.message)} Retrying every second.`);
    if (status !== 429) this.deps.backlog.close();
    this.isRetrying = true;
    return true;
  }

  /**
   * Sends each half of a rejected batch separately, because one bad reading fails a whole request.
   */
  private async isolateRejectedLines(lines: readonly Line[], error: ExitError): Promise<void> {
    // Set the old lines aside at once. Finding each by halving would hold up the current readings.
    const unsent = lines.length === 1 ? lines : lines.filter((line) => this.hasExpired(line));
    const [first] = unsent;
    if (first !== undefined) {
      const others = unsent.length > 1 ? ` and ${unsent.length - 1} more` : "";
      this.deps.warn(`line ${first.number}${others}: ${error.message}`);
      this.saveUnsent(unsent);
      return this.deliver(lines.filter((line) => !unsent.includes(line)));
    }

    const half = Math.floor(lines.length / 2);
    await this.deliver(lines.slice(0, half));
    await this.deliver(lines.slice(half));
  }

  private hasExpired(line: Line): boolean {
    const measured = valueAndAge(this.withTimestamp(line), this.deps.clock.wallMs());
    return measured.ok && isTooOld(line.reading.kind, measured.value.ageMs);
  }

  private saveUnsent(lines: readonly Line[]): void {
    const { backlog, signal } = this.deps;
    this.counts.failed += lines.length;

    // A reading without a time wasn't refused for its age, so importing it wouldn't help.
    const readings = lines.map((line) => this.withTimestamp(line));
    backlog.save(readings.filter(({ at }) => at !== undefined || signal.aborted));
  }

  /** Adds a line's arrival time to its reading if the line has been waiting for long. */
  private withTimestamp({ reading, readMs }: Line): SentReading {
    const { clock } = this.deps;
    const waitedMs = clock.monotonicMs() - readMs;
    if (waitedMs <= UNDATED_DELAY_MS_MAX) return reading;
    return { ...reading, at: reading.at ?? Math.round(clock.wallMs() - waitedMs) };
  }

  /** Warns only once about the same labels, because a script repeats them on every line. */
  private warnOfUnsupported(number: number, labels: string): void {
    if (this.unsupported.has(labels) || this.unsupported.size >= UNSUPPORTED_WARNINGS_MAX) return;

    this.unsupported.add(labels);
    this.deps.warn(
      `line ${number}: Skipped ${labels}, because only these kinds of reading are supported: ` +
        `${KIND_NAMES.join(", ")}.`,
    );
  }

  private fail(number: number, reason: string): void {
    this.counts.failed += 1;
    this.deps.warn(`line ${number}: ${reason}`);
  }
}
