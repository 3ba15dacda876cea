import { ClientRequest, ServerResponse } from "node:http";
import type { TestContext } from "node:test";
import { setTimeout as sleep, setImmediate as turn } from "node:timers/promises";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { systemTimers } from "#base/time/timers";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";

const DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "next Mon"] as const;
export type Moment = `${(typeof DAYS)[number]} ${number}:${number}`;

export const ZONE = "Europe/Berlin";
export const MONDAY_MS = Date.parse("2027-03-01T00:00+01:00");

/** Time passes in such steps while somebody uses the page or a command. */
const TICK_MS = 100;
/** Sensors that are read this often leave no gap in the history. */
export const LEAP_MS = 30 * MINUTE_MS;
/**
 * To a Pi, a leap looks like a freeze, in which another Pi may have run its heater. It therefore
 * only starts the heater after watching it without a gap for the minimum off time of one minute.
 */
const WATCH = { spanMs: 80 * SECOND_MS, stepMs: 5 * SECOND_MS };
const NOTICE_MS = 12 * SECOND_MS;
/** Without this, connections would count as dead after each leap. */
const PATIENT = { silentMs: 3 * LEAP_MS, requestMs: 3 * LEAP_MS, idleConnectionMs: 3 * LEAP_MS };

export function msOf(moment: Moment): Millis {
  const day = DAYS.findIndex((name) => moment.startsWith(name));
  const [hour = 0, minute = 0] = moment.slice(-5).split(":").map(Number);
  return MONDAY_MS + ((day * 24 + hour) * 60 + minute) * MINUTE_MS;
}

/**
 * The time of all Pis in this process. It runs like real time until the test lets it run faster.
 * Sockets and files are real, so each step waits until they are quiet.
 */
export class WeekTime {
  /** Called after each step, before the timers. */
  onStep = () => {};
  /** The length of the next leap. */
  leapMs = () => LEAP_MS;
  /** Whether a heater may be waiting to start, so that the next leap must wait for `WATCH`. */
  needsHeating = () => false;
  /** Grows with each frame between Pis, and each piece of work that is due at once. */
  traffic = 0;
  /** The dials and HTTP requests that have no answer yet. */
  readonly open = new Set<unknown>();
  private readonly timers = new Set<{ readonly dueMs: Millis; run(): void }>();
  private isFast = false;
  private isOver = false;
  nowMs: Millis;

  constructor(context: TestContext, nowMs: Millis) {
    this.nowMs = nowMs;
    // The mocks of node:test would remember millions of calls.
    const real = { set: systemTimers.set, now: Date.now, head: ServerResponse.prototype.writeHead };
    systemTimers.set = (afterMs, run) => {
      if (afterMs <= 0) {
        this.traffic++;
        return real.set(0, run);
      }
      const timer = { dueMs: this.nowMs + afterMs, run };
      this.timers.add(timer);
      return () => void this.timers.delete(timer);
    };
    Date.now = () => this.nowMs;
    ServerResponse.prototype.writeHead = function (this: ServerResponse, ...all: [number]) {
      this.setHeader("Date", new Date(Date.now()).toUTCString());
      return real.head.apply(this, all);
    } as typeof real.head;
    this.watchRequests(context);
    void this.tick();
    context.after(() => {
      Date.now = real.now;
    });
  }

  stop(): void {
    this.isOver = true;
  }

  /** Lets minutes pass. In the first seconds, the Pis notice failures with their real limits. */
  async pass(minutes: number): Promise<void> {
    const untilMs = this.nowMs + minutes * MINUTE_MS;
    await this.run(Math.min(untilMs, this.nowMs + NOTICE_MS), SECOND_MS);
    await this.leap(untilMs, () => 50 * SECOND_MS);
  }

  /** Lets minutes pass without leaps, which would stretch each attempt of a failover to a minute. */
  passSlowly(minutes: number): Promise<void> {
    return this.run(this.nowMs + minutes * MINUTE_MS, SECOND_MS);
  }

  /** Skips hours in which no Pi or cable fails. New alerts wait for the next `pass`. */
  skipTo(moment: Moment): Promise<void> {
    return this.leap(msOf(moment), this.leapMs);
  }

  /** A leap during a request to the plug or the channel would make its answer too late. */
  private watchRequests(context: TestContext): void {
    const watch = (request: ClientRequest) => {
      this.open.add(request);
      request.once("close", () => {
        this.open.delete(request);
        this.traffic++;
      });
    };

    // This also sees a request that has no socket yet.
    const { onSocket } = ClientRequest.prototype;
    ClientRequest.prototype.onSocket = function (...args) {
      if (this.getHeader("User-Agent") === "watercooler") watch(this);
      onSocket.apply(this, args);
    };
    context.after(() => {
      ClientRequest.prototype.onSocket = onSocket;
    });
  }

  private async leap(untilMs: Millis, leapMs: () => Millis): Promise<void> {
    const usual = { ...DEFAULT_PARAMETERS };
    Object.assign(DEFAULT_PARAMETERS, PATIENT);
    while (this.nowMs < untilMs) {
      const startMs = this.nowMs;
      if (this.needsHeating() && leapMs() > WATCH.spanMs) {
        await this.run(Math.min(untilMs, startMs + WATCH.spanMs), WATCH.stepMs);
      }

      await this.run(Math.min(untilMs, startMs + leapMs() - SECOND_MS), LEAP_MS);
      // Readings wait a moment before they are sent.
      await this.run(this.nowMs + SECOND_MS, SECOND_MS);
    }
    await this.run(this.nowMs + 3 * SECOND_MS, 3 * SECOND_MS);
    Object.assign(DEFAULT_PARAMETERS, usual);
  }

  private async run(untilMs: Millis, stepMs: Millis): Promise<void> {
    this.isFast = true;
    while (this.nowMs < untilMs) {
      this.step(Math.min(stepMs, untilMs - this.nowMs));
      for (let quiet = 0; quiet < 2;) {
        const before = this.traffic;
        await (this.open.size > 0 && quiet < 0 ? sleep(1) : turn());
        if (this.open.size > 0) quiet = -1;
        else quiet = this.traffic === before ? quiet + 1 : 0;
      }
    }
    this.isFast = false;
  }

  private async tick(): Promise<void> {
    while (!this.isOver) {
      await sleep(TICK_MS);
      if (!this.isFast) this.step(TICK_MS);
    }
  }

  private step(spanMs: Millis): void {
    this.nowMs += spanMs;
    this.onStep();
    const due = [...this.timers].filter(({ dueMs }) => dueMs <= this.nowMs);
    for (const timer of due.sort((one, other) => one.dueMs - other.dueMs)) {
      if (this.timers.delete(timer)) timer.run();
    }
  }
}
