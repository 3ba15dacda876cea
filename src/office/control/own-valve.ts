import type { ValveDriver, ValveStatus } from "../../../firmware-bridge/src/outputs/driver.ts";
import { type Fault, fault } from "../../base/problems/fault.ts";
import { faultOfError } from "../../base/problems/fault-error.ts";
import type { Switched } from "../../base/readings/output.ts";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../../base/time/time.ts";
import { type ValveRoom, ValveShift } from "../thermostats/valve-shift.ts";
import { ValveWatch } from "../thermostats/valve-watch.ts";
import { type Decision, decide, frostSetpoint } from "./decide.ts";
import type { MeasuredFacts, OutputPolicy } from "./inputs.ts";
import type { OutputControl, OutputMemory, OwnOutputParts } from "./own-output.ts";
import { AGAIN_MS, answerOf, controlFacts } from "./own-output.ts";
import type { Standing } from "./rules.ts";

/** The gaps between commands for one setpoint. They grow, because each costs battery. Guesses. */
const REPEAT_MS = { min: 30 * SECOND_MS, max: 30 * MINUTE_MS };
/** A valve that sleeps answers within this time. A guess. */
const SLEEP_MS_MAX = 10 * MINUTE_MS;
/** After a freeze, the reports and commands of that time arrive within this time. A guess. */
const THAW_MS = 15 * SECOND_MS;

/** The last setpoint that went out, in °C, and when it did so first and last. */
interface Command {
  readonly setpoint: number;
  readonly firstMs: Millis;
  /** The setpoint before it, if that was not confirmed. It may still arrive. */
  readonly overtaken: number | undefined;
  /** The confirmed setpoint before it. A valve may report it once more, after it has confirmed. */
  former: number | undefined;
  atMs: Millis;
  isHeld: boolean;
}

/**
 * Gives one radiator valve its setpoint. `state` is "on" unless the valve is known to be closed,
 * so it says whether the valve may heat. `status` says whether it does.
 */
export class OwnValve implements OutputControl {
  readonly hasTimer = false;
  state: Switched;
  sinceMs: Millis;
  request: OutputMemory["request"];
  tripped: string | undefined;
  sent: Switched | undefined;
  status: OutputControl["status"];
  /** The part of the wanted setpoint that the room's thermometer adds, in °C. */
  shift = 0;
  /** In °C, with the shift. Undefined while the knob counts. */
  private wanted: number | undefined;
  private report: ValveStatus | undefined;
  private readonly learned = new ValveShift();
  private readonly watch = new ValveWatch();
  private frost = 0;
  private command: Command | undefined;
  /** Since when the valve lacks the wanted setpoint. Undefined: it has it. */
  private lackingMs: Millis | undefined;
  private failure: Fault | undefined;
  private call: Promise<void> | undefined;
  private nextReadMs: Millis = 0;
  private wasRead = false;
  private isClosed = false;
  private standings: readonly (Standing | null)[] = [];
  private checkedMs: Millis;

  constructor(
    private readonly driver: ValveDriver,
    private readonly parts: Pick<OwnOutputParts, "clock" | "timers" | "onAnswer" | "rivals">,
    former?: OutputMemory,
  ) {
    this.checkedMs = parts.clock.monotonicMs();
    this.state = former?.state ?? "on";
    this.sinceMs = former?.sinceMs ?? this.checkedMs;
    this.request = former?.request;
  }

  get mayRun(): boolean {
    return this.state === "on" || this.status?.state === "on";
  }

  get isUnreached(): boolean {
    return !this.wasRead && this.failure !== undefined;
  }

  get fault(): Fault | undefined {
    const isLate = this.checkedMs - (this.lackingMs ?? this.checkedMs) > SLEEP_MS_MAX;
    const warning = this.wanted === undefined ? undefined : this.report?.warning;
    // A valve in the wrong mode confirms nothing, so the warning is the cause of the others.
    return this.failure ?? warning ?? (isLate ? fault("valve-unconfirmed") : this.watch.fault);
  }

  /** A valve has no protection that trips. */
  resetTrip(): void {}

  check(policy: OutputPolicy, measured: MeasuredFacts) {
    const nowMs = this.parts.clock.monotonicMs();
    const facts = controlFacts(this, measured, this.standings, this.checkedMs, nowMs);
    const decision = decide(policy, facts);
    const setpoint = this.shifted(policy, measured, decision, nowMs);
    this.standings = decision.standings;
    this.checkedMs = nowMs;
    // Frost, an open window and cooling end the hour of the knob.
    if (setpoint !== undefined && this.request?.who === undefined) this.request = undefined;
    if (setpoint !== this.wanted) {
      this.nextReadMs = nowMs;
      this.status &&= { ...this.status, setpoint: undefined };
    }
    this.wanted = setpoint;
    this.frost = frostSetpoint(policy);
    if (nowMs >= this.nextReadMs && !this.isClosed) this.call ??= this.visit(nowMs);
    return { facts, decision };
  }

  /** Most valves answer a command within a second. */
  dueMs(): Millis {
    const isJustSent = this.call === undefined && this.nextReadMs - this.checkedMs <= SECOND_MS;
    return isJustSent ? SECOND_MS : Number.POSITIVE_INFINITY;
  }

  /** The valve keeps its setpoint: without a Pi, that is better than a cold room. */
  async close(how: Parameters<OutputControl["close"]>[0]): Promise<void> {
    this.isClosed = true;
    await this.call;
    if (how === "removed" && this.wanted !== undefined && this.shift !== 0) {
      // Nothing would ever end the shift. A failure has no card to appear on any more.
      await answerOf(this.parts.timers, this.driver.set(this.wanted - this.shift)).catch(() => {});
    }
    await this.driver.close();
  }

  /** The decided setpoint with the shift. A valve that is to be closed has none. */
  private shifted(policy: OutputPolicy, facts: MeasuredFacts, decision: Decision, nowMs: Millis) {
    const { state, reason, setpoint } = decision;
    const reading = facts.readings.find(({ kind }) => kind === "temperature");
    const isFresh = reading !== undefined && !reading.stale && reading.doubt === undefined;
    const room: ValveRoom = {
      target: reason.type === "valve" ? reason.target : undefined,
      temperature: isFresh ? Number(reading.value) : undefined,
      valve: this.report,
    };
    this.learned.follow(room, nowMs);
    this.watch.note(room, policy.thermostat?.usual ?? Number.NaN, nowMs);

    this.shift = 0;
    if (setpoint === undefined || state === "off") return setpoint;
    const lowest = Math.min(0, frostSetpoint(policy) - setpoint);
    this.shift = Math.max(this.learned.degC, lowest);
    return setpoint + this.shift;
  }

  private async visit(nowMs: Millis): Promise<void> {
    const { timers, onAnswer } = this.parts;
    this.nextReadMs = nowMs + AGAIN_MS;
    try {
      const report = await answerOf(timers, this.driver.read());
      this.wasRead = true;
      this.report = report.setpoint === undefined ? undefined : report;
      this.notice(report, nowMs);
      await this.tell(report, nowMs);
      this.failure = undefined;
    } catch (error) {
      this.status = undefined;
      this.report = undefined;
      this.failure = faultOfError(error);
    }
    this.call = undefined;
    if (!this.isClosed) onAnswer();
  }

  /** A valve that leaves a setpoint which it has confirmed was turned, unless a program did it. */
  private notice(report: ValveStatus, nowMs: Millis): void {
    const { setpoint, mode, battery, nearest, isByProgram } = report;
    const holds = (degC: number | undefined) =>
      mode !== "off" && mode !== "wrong" && setpoint === degC;
    const { command, request } = this;
    const isOpen = mode === "regulating" ? Number(setpoint) > nearest(this.frost) : mode !== "off";
    const state = isOpen ? "on" : "off";
    const isRecent = command && nowMs < command.firstMs + SLEEP_MS_MAX;
    const isLate = isRecent && (holds(command.overtaken) || holds(command.former));
    if (command?.isHeld && setpoint === command.former) command.former = undefined;
    // Another Pi may have set the valve while this one was frozen.
    if (command && this.parts.rivals.wasFrozenSince(nowMs - THAW_MS)) command.isHeld = false;
    if (isByProgram) {
      // A valve can report the schedule's setpoint before its preset.
      if (request?.who === undefined) this.request = undefined;
    } else if (command?.isHeld && setpoint !== undefined && !holds(command.setpoint) && !isLate) {
      const isDoubtful = this.parts.rivals.maySwitchSince(nowMs);
      this.request = { state, untilMs: nowMs + HOUR_MS, isDoubtful };
      this.wanted = undefined;
    } else if (this.wanted === undefined) {
      this.command = undefined;
      if (request && setpoint !== undefined) this.request = { ...request, state };
    }
    if (command) command.isHeld = holds(command.setpoint);
    const isHeld = this.wanted === undefined || holds(nearest(this.wanted));
    this.lackingMs = isHeld ? undefined : (this.lackingMs ?? nowMs);
    this.status = undefined;
    if (setpoint === undefined) return;
    // A command that opens the valve may be on its way.
    if (isOpen || isHeld) this.begin(state, nowMs);
    const action = (report.isHeating ?? isOpen) ? "on" : "off";
    // In some modes a valve is fully open, whatever its setpoint and its thermometer say.
    if (action === "off" && (mode === "unknown" || mode === "wrong")) return;
    this.status = { state: action, setpoint: isHeld ? setpoint : undefined, battery };
  }

  private async tell({ nearest }: ValveStatus, nowMs: Millis): Promise<void> {
    if (this.wanted === undefined) return;
    const setpoint = nearest(this.wanted);
    const isHeld = this.lackingMs === undefined;
    if (this.command?.setpoint !== setpoint) {
      const overtaken = this.command?.isHeld ? undefined : this.command?.setpoint;
      const former = this.command?.isHeld ? this.command.setpoint : undefined;
      this.command = { setpoint, firstMs: nowMs, overtaken, former, atMs: -Infinity, isHeld };
    }
    const { command } = this;
    const { firstMs, atMs, overtaken } = command;
    const state = setpoint > nearest(this.frost) ? "on" : "off";
    if (state === "on") this.begin(state, nowMs);
    const gapMs = Math.min(Math.max(atMs - firstMs, REPEAT_MS.min), REPEAT_MS.max);
    if (isHeld ? overtaken === undefined || atMs >= firstMs : nowMs < atMs + gapMs) return;
    await answerOf(this.parts.timers, this.driver.set(setpoint));
    this.sent = state;
    command.atMs = nowMs;
    this.nextReadMs = nowMs + SECOND_MS;
  }

  private begin(state: Switched, nowMs: Millis): void {
    if (state !== this.state) {
      this.state = state;
      this.sinceMs = nowMs;
    }
  }
}
