import { type Fault, fault, whileMaybeOn } from "#base/problems/fault";
import { FaultError, faultOfError } from "#base/problems/fault-error";
import type { Switched } from "#base/readings/output";
import { withDeadline } from "#base/time/deadline";
import { type Clock, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { OutputDriver, OutputStatus } from "#firmware-bridge/outputs/driver";
import { type Decision, decide } from "./decide.ts";
import type { Rivals } from "./divided/missing-pis.ts";
import { type Stance, stanceOf } from "./divided/stance.ts";
import type { ControlFacts, MeasuredFacts, OutputPolicy } from "./inputs.ts";
import type { Standing } from "./rules.ts";

/** A device is read, and a command is repeated, at the first check after this time. */
export const AGAIN_MS = 4 * SECOND_MS;
const ANSWER_MS_MAX = 8 * SECOND_MS;
/** Devices count their timers and their uptime in whole seconds. */
const SLACK_MS = 2 * SECOND_MS;
/** A plug's meter follows its relay within this time, and then shows less than this. */
const METER_LAG_MS = 30 * SECOND_MS;
const OFF_WATTS_MAX = 20;
/**
 * A device with a timer of its own returns to its safe state this long after the last command. So
 * it does even if all Pis have died.
 */
const DEVICE_TIMER_MS = 2 * MINUTE_MS;
/** By this time after the last command, that timer has surely ended. */
export const TIMER_OVER_MS = DEVICE_TIMER_MS + ANSWER_MS_MAX;
/** A Pi renews that timer at its half. So no Pi is behind a run with only this much left. */
const UNRENEWED_MS = DEVICE_TIMER_MS / 3;
/** Two reads that are further apart leave a gap, in which a whole run may have happened. */
const GAP_MS = 30 * SECOND_MS;
/** The gaps between commands that nothing confirms. They grow, because air conditioners beep. */
const REPEAT_MS = { min: 30 * SECOND_MS, max: 10 * MINUTE_MS };
/** A cooler gets its last repeat this long after a change. Each one undoes what its remote set. */
const COOLER_REPEATS_MS = 2 * MINUTE_MS;
/** A device that can be read must confirm a command, or its first repeat, within this time. */
const CONFIRM_MS_MAX = REPEAT_MS.min + 15 * SECOND_MS;
/** A device names its protection itself. */
const TRIP_LENGTH_MAX = 20;
const NEVER = Number.POSITIVE_INFINITY;

/** A person's request that is in effect. */
export interface HandRequest {
  readonly state: Switched;
  /** Undefined: somebody switched it at the device, or with another program. */
  readonly who?: string | undefined;
  readonly untilMs: Millis;
  /** It may also have been the command of a Pi that was out of contact. */
  readonly isDoubtful?: boolean | undefined;
}

/** How long a person's request lasts if she gives no time. */
export function byHandMs(state: Switched, longestRunMs: Millis): Millis {
  return state === "on" ? Math.min(HOUR_MS, longestRunMs) : HOUR_MS;
}

/** The part of an output that outlives a process, and moves to the next Pi. Times are monotonic. */
export interface OutputMemory {
  /** The state for which the bounds count, since when, and when that was last known. */
  readonly state: Switched;
  readonly sinceMs: Millis;
  readonly knownMs: Millis;
  readonly request: HandRequest | undefined;
  /** The protection that has opened the relay, such as "overload". */
  readonly tripped: string | undefined;
  /** A silent device was told to end a run, and has not confirmed that. */
  readonly isEndUnconfirmed?: boolean;
  /** The present state, if a Pi has switched to it while another Pi was out of contact. */
  readonly switchedApart?: Switched | undefined;
}

export interface OwnOutputParts {
  readonly driver: OutputDriver;
  readonly safe: Switched;
  /** A device that was just added has no pause to wait for, if it is found off. */
  readonly isJustAdded?: boolean;
  readonly rivals: Rivals;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Called when the device has answered, or failed to. It has to call `check` at once. */
  readonly onAnswer: () => void;
}

/** An `OwnOutput` or an `OwnValve`. */
export type OutputControl = Omit<OwnOutput, "knownMs" | "isEndUnconfirmed" | "isBusy">;

/** Adds the facts about an output to those about its room. `standings` are those of `checkedMs`. */
export function controlFacts(
  output: OutputControl,
  measured: MeasuredFacts,
  standings: ControlFacts["standings"],
  checkedMs: Millis,
  nowMs: Millis,
): ControlFacts {
  if (nowMs >= (output.request?.untilMs ?? NEVER)) output.request = undefined;
  const { request } = output;
  return {
    readings: measured.readings,
    targets: measured.targets,
    occupancy: measured.occupancy,
    time: measured.time,
    thermostat: measured.thermostat,
    demand: measured.demand,
    opposite: measured.opposite,
    request: request && { state: request.state, who: request.who },
    tripped: output.tripped,
    state: output.state,
    lastedMs: Math.floor(nowMs - output.sinceMs),
    standings: standings.map(
      (one) => one && { state: one.state, lastedMs: Math.round(one.lastedMs + nowMs - checkedMs) },
    ),
  };
}

/** Rejects if a device takes too long. */
export function answerOf<T>(timers: Timers, answer: Promise<T>): Promise<T> {
  return withDeadline(timers, ANSWER_MS_MAX, answer, () => new FaultError(fault("device-hanging")));
}

/**
 * Switches one device. `check` decides the wanted state, `sent` is the last command, and `status`
 * is what the device confirms. Each command comes between two reads.
 *
 * In doubt, a run began at the earliest possible moment and a pause at the latest. So a new process
 * continues a run, but begins a pause again.
 */
export class OwnOutput implements OutputMemory {
  state: Switched;
  sinceMs: Millis;
  knownMs: Millis;
  request: HandRequest | undefined;
  tripped: string | undefined;
  isEndUnconfirmed: boolean;
  switchedApart?: Switched | undefined;
  /** A run that this Pi does not want, and that a Pi out of contact may have begun. */
  foreignRun?: { readonly seenMs: Millis; readonly mayBePress: boolean } | undefined;
  /** The last command that went out without an error. */
  sent: Switched | undefined;
  /** Undefined while the device does not answer, and always for one that can't be read. */
  status: OutputStatus | undefined;
  private readFailure: Fault | undefined;
  private commandFailure: Fault | undefined;
  /** The last command, also if it failed, and whether the device has yet to confirm it. */
  private command: { readonly state: Switched; readonly atMs: Millis; isOpen: boolean } | undefined;
  /** The request that was in effect at the last command. */
  private toldRequest: HandRequest | undefined;
  private step: "idle" | "busy" | "just-read" | "closed" = "idle";
  private call: Promise<void> | undefined;
  private wasRead = false;
  /** Whether the device tells nothing, so that the bounds have to count from the commands. */
  private isBlind: boolean;
  /** When the first command went out since a device that can be read last told its state. */
  private unconfirmedSinceMs: Millis = NEVER;
  /** The start of the last confirmed run, until its end is confirmed too. */
  private runBeganMs: Millis | undefined;
  private nextReadMs: Millis = -NEVER;
  private timerEndsMs: Millis = NEVER;
  /** A person has reset a trip. The device may report it until it is switched on. */
  private isTripReset = false;
  private standings: readonly (Standing | null)[] = [];
  private stance: Stance | undefined;
  /** Since when the device has been read without a gap. */
  private watchedMs: Millis = NEVER;
  private checkedMs: Millis;
  private readonly openedMs: Millis;

  constructor(
    private readonly parts: OwnOutputParts,
    former?: OutputMemory,
  ) {
    this.checkedMs = parts.clock.monotonicMs();
    this.openedMs = this.checkedMs;
    this.isBlind = parts.driver.read === undefined;
    this.state = former?.state ?? parts.safe;
    this.sinceMs = former?.sinceMs ?? this.checkedMs;
    this.knownMs = former?.knownMs ?? this.checkedMs;
    this.request = former?.request;
    this.tripped = former?.tripped;
    const needsWord = !this.isBlind && !parts.driver.hasTimer;
    this.isEndUnconfirmed = needsWord && former?.isEndUnconfirmed === true;
    this.switchedApart = former?.switchedApart;
  }

  get hasTimer(): boolean {
    return this.parts.driver.hasTimer;
  }

  /** Whether the device has yet to answer a command or a read. */
  get isBusy(): boolean {
    return this.step === "busy";
  }

  /** Whether the device is on, or may be. Without news, only its own timer makes sure it is not. */
  get mayRun(): boolean {
    if (this.isEndUnconfirmed) return true;

    const { command, parts } = this;
    const isOn = this.state === "on" || (command?.state === "on" && command.isOpen);
    const lastMs = Math.max(this.knownMs, command?.atMs ?? this.openedMs);
    const isTimerOver = parts.clock.monotonicMs() > lastMs + TIMER_OVER_MS;
    return isOn && !(this.hasTimer && parts.safe === "off" && isTimerOver);
  }

  /** Whether this process has tried to read the device, and never had an answer. */
  get isUnreached(): boolean {
    return !this.wasRead && this.readFailure !== undefined;
  }

  /** The fault or warning of the device. */
  get fault(): Fault | undefined {
    const trip = this.tripped ? fault("plug-tripped", { protection: this.tripped }) : undefined;
    const { state, powerW = 0, warning } = this.status ?? {};
    const isOff = state === "off" && this.knownMs - this.sinceMs > METER_LAG_MS;
    const stuck = isOff && powerW > OFF_WATTS_MAX ? fault("relay-stuck") : undefined;
    const isSilent = this.checkedMs - this.unconfirmedSinceMs >= CONFIRM_MS_MAX;
    const silence = isSilent ? fault("plug-silent") : undefined;

    const failure = this.readFailure ?? stuck ?? trip ?? this.commandFailure ?? silence;
    if (failure === undefined) return warning;
    return state !== "off" && this.mayRun ? whileMaybeOn(failure) : failure;
  }

  /** Lets the output be switched on again after its protection has tripped. */
  resetTrip(): void {
    if (this.tripped !== undefined) this.isTripReset = true;
    this.tripped = undefined;
  }

  /** Decides again, then reads or tells the device if that is due. Call it every few seconds. */
  check(
    policy: OutputPolicy,
    measured: MeasuredFacts,
  ): { readonly facts: ControlFacts; readonly decision: Decision } {
    const nowMs = this.parts.clock.monotonicMs();
    if (this.isBlind && nowMs >= this.timerEndsMs) this.begin(this.parts.safe, nowMs);
    const isSurelyOff = this.isBlind ? this.sent === "off" : this.wasRead;
    if (this.state === "off" && !isSurelyOff) this.sinceMs = nowMs;
    const facts = controlFacts(this, measured, this.standings, this.checkedMs, nowMs);
    this.checkedMs = nowMs;
    const decision = decide(policy, facts);
    this.standings = decision.standings;
    this.stance = stanceOf(facts, decision);
    if (this.stance.wish !== this.parts.safe) this.foreignRun = undefined;
    this.follow(policy, decision.state, nowMs);
    return { facts, decision };
  }

  /** How long until something changes by itself, so that the next check has to be made. */
  dueMs(policy: OutputPolicy): Millis {
    const nowMs = this.parts.clock.monotonicMs();
    const isInTrouble = (this.readFailure ?? this.commandFailure) !== undefined;
    let nextMs = isInTrouble ? nowMs + AGAIN_MS : NEVER;
    for (const atMs of [
      this.sinceMs + (this.state === "on" ? policy.longestRunMs : policy.shortestPauseMs),
      this.request?.untilMs ?? NEVER,
      this.repeatMs(policy, nowMs),
      this.timerEndsMs,
    ]) {
      if (atMs > nowMs) nextMs = Math.min(nextMs, atMs);
    }
    return Math.ceil(nextMs - nowMs);
  }

  /**
   * Frees the device. "as-it-is" leaves it to the next Pi, or to its timer. The others switch it to
   * its safe state, and "removed" also takes back its settings. Never rejects.
   */
  async close(how: "as-it-is" | "safe" | "removed"): Promise<void> {
    const { driver, safe, clock } = this.parts;
    this.step = "closed";
    await this.call;
    this.status = undefined;
    if (how !== "as-it-is" && this.tripped === undefined) {
      if (this.request?.state !== safe) this.request = undefined;
      if (this.state !== safe) this.begin(safe, clock.monotonicMs());
      await answerOf(this.parts.timers, driver.switch(safe, DEVICE_TIMER_MS)).catch(() => {});
    }
    if (how === "removed" && driver.release)
      await answerOf(this.parts.timers, driver.release()).catch(() => {});
    await driver.close();
  }

  private follow(policy: OutputPolicy, wanted: Switched, nowMs: Millis): void {
    const { step, command } = this;
    if (step === "busy" || step === "closed") return;
    this.step = "idle";
    const isWanted =
      wanted !== this.state || this.isUntold(nowMs) || nowMs >= this.repeatMs(policy, nowMs);
    const isNeeded = isWanted && !this.isLeftToOthers(policy, nowMs);
    if (!isNeeded) this.commandFailure = undefined;
    const isDue = isNeeded && (command?.state !== wanted || nowMs >= command.atMs + AGAIN_MS);
    const { driver } = this.parts;
    if (driver.read === undefined || step === "just-read") {
      if (isDue) this.call = this.tell(wanted, policy, nowMs);
    } else if (nowMs >= this.nextReadMs || (isDue && this.status !== undefined)) {
      this.call = this.read(driver.read(), policy, nowMs);
    }
  }

  /** A state that came without a command gets one too, which sets the line or the timer. */
  private isUntold(nowMs: Millis): boolean {
    if (this.sent === this.state || this.tripped !== undefined || this.isTooLate(nowMs))
      return false;
    // It could cross the command of another Pi, or hide a press of the button from that Pi.
    return this.isBlind || this.command?.isOpen || !this.parts.rivals.maySwitchSince(nowMs);
  }

  /** Whether to send no safe state, because a Pi out of contact may have a reason for a run. */
  private isLeftToOthers({ longestRunMs }: OutputPolicy, nowMs: Millis): boolean {
    const { rivals, safe } = this.parts;
    const { stance, foreignRun, state } = this;
    if (stance?.wish !== safe || this.command?.isOpen || !rivals.maySwitchSince(nowMs))
      return false;

    if (stance.basis === "binding") return false;
    const isLacking = stance.basis !== "informed";
    if (state === safe) return isLacking && this.hasTimer;

    // The timer ends the run, unless another Pi renews it.
    if (this.timerEndsMs !== NEVER) return isLacking || foreignRun !== undefined;
    const endMs = (foreignRun?.seenMs ?? -NEVER) + byHandMs(state, longestRunMs);
    return stance.basis === "stale" && foreignRun?.mayBePress === true && nowMs < endMs;
  }

  /** When to send the present state again: to renew the timer, or because nothing confirms it. */
  private repeatMs({ longestRunMs, kind }: OutputPolicy, nowMs: Millis): Millis {
    const { driver, safe } = this.parts;
    const { state, sinceMs, timerEndsMs, command } = this;
    if (driver.hasTimer && state !== safe) {
      if (timerEndsMs === NEVER) return this.tripped === undefined ? nowMs : NEVER;
      const isLast = state === "on" && timerEndsMs >= sinceMs + longestRunMs - SLACK_MS;
      return isLast || this.isTooLate(nowMs) ? NEVER : timerEndsMs - DEVICE_TIMER_MS / 2;
    }
    if (!this.isBlind || command === undefined) return NEVER;
    if (this.commandFailure !== undefined) return nowMs;

    const isMute = !this.wasRead && command.atMs - sinceMs >= COOLER_REPEATS_MS - SLACK_MS;
    if (kind === "cooling" && (isMute || driver.hasOtherState)) {
      // The remote may have changed the unit, so a person's request is sent even without a change.
      const { request } = this;
      const isNew = request?.who !== undefined && request.untilMs !== this.toldRequest?.untilMs;
      return isNew ? nowMs : NEVER;
    }

    if (this.isEndUnconfirmed && state === "off") return command.atMs + REPEAT_MS.min;
    return command.atMs + Math.min(Math.max(command.atMs - sinceMs, REPEAT_MS.min), REPEAT_MS.max);
  }

  /** A command that arrives after the timer has ended would make the pause too short. */
  private isTooLate(nowMs: Millis): boolean {
    return nowMs > this.timerEndsMs - ANSWER_MS_MAX;
  }

  private async tell(state: Switched, policy: OutputPolicy, nowMs: Millis): Promise<void> {
    const { driver, safe, clock } = this.parts;
    const isChange = state !== this.state;
    const beganMs = !isChange ? this.sinceMs : this.isBlind ? nowMs : this.knownMs;
    const runEndsMs = beganMs + policy.longestRunMs;
    const forMs = Math.min(DEVICE_TIMER_MS, state === "on" ? runEndsMs - nowMs : NEVER);
    const timerEndsMs = driver.hasTimer && state !== safe ? nowMs + forMs : NEVER;
    if (isChange && this.isBlind) this.begin(state, nowMs);
    // A command that fails may still have arrived.
    else if (isChange && state !== safe) this.timerEndsMs = timerEndsMs;
    const wasIgnored = isChange && this.command?.isOpen === true && this.command.state === state;
    if (state === "on") this.isTripReset = false;
    if (isChange) this.switchedApart = this.parts.rivals.maySwitchSince(nowMs) ? state : undefined;
    this.command = { state, atMs: nowMs, isOpen: isChange && !this.isBlind };
    this.toldRequest = this.request;
    if (driver.read) this.unconfirmedSinceMs = Math.min(this.unconfirmedSinceMs, nowMs);
    this.step = "busy";
    try {
      await answerOf(this.parts.timers, driver.switch(state, forMs));
      const isPauseNew = this.isBlind && state === "off" && this.sent !== "off";
      if (isPauseNew) this.sinceMs = clock.monotonicMs();
      this.sent = state;
      this.timerEndsMs = timerEndsMs;
      this.commandFailure = wasIgnored ? fault("plug-disobeying") : undefined;
    } catch (error) {
      this.commandFailure = faultOfError(error);
      if (isChange) this.status = undefined;
    }
    this.nextReadMs = nowMs;
    this.finish("idle");
  }

  private async read(
    answer: Promise<OutputStatus | undefined>,
    policy: OutputPolicy,
    nowMs: Millis,
  ): Promise<void> {
    this.step = "busy";
    this.nextReadMs = nowMs + AGAIN_MS;
    try {
      const status = await answerOf(this.parts.timers, answer);
      this.isBlind = status === undefined;
      if (status !== undefined) {
        this.notice(status, policy, nowMs);
        this.knownMs = nowMs;
        this.unconfirmedSinceMs = NEVER;
        this.isEndUnconfirmed = false;
      }
      this.status = status;
      this.readFailure = undefined;
    } catch (error) {
      this.status = undefined;
      this.readFailure = faultOfError(error);
    }
    this.finish(this.readFailure === undefined ? "just-read" : "idle");
  }

  /** Finds out what has happened to the device since it was last read. */
  private notice(status: OutputStatus, policy: OutputPolicy, askedMs: Millis): void {
    const { shortestPauseMs } = policy;
    const nowMs = this.parts.clock.monotonicMs();
    const { state, cause, uptimeMs = NEVER, timerLeftMs = NEVER } = status;
    const { command, timerEndsMs, knownMs } = this;
    const { safe, rivals } = this.parts;
    const isAfterGap = nowMs - knownMs > GAP_MS || rivals.wasFrozenSince(knownMs);
    if (isAfterGap || this.status === undefined) this.watchedMs = nowMs;
    const tripped = state === "off" ? status.tripped?.slice(0, TRIP_LENGTH_MAX) : undefined;
    const isNewTrip = tripped !== undefined && this.tripped === undefined && !this.isTripReset;
    const hasRestarted = uptimeMs < nowMs - knownMs + SLACK_MS;
    const isByItself = isNewTrip || hasRestarted || nowMs >= timerEndsMs - SLACK_MS;
    const isOurs = command?.isOpen === true && command.state === state;
    const mayHaveRun =
      (command?.isOpen && isByItself) || (isAfterGap && rivals.maySwitchSince(knownMs));
    if (state !== this.state) {
      // A request must not start a device again after a restart, which may have taken days.
      if (!this.wasRead && this.request?.state !== safe) this.request = undefined;
      this.foreignRun = undefined;
      if (!isOurs) this.switchedApart = undefined;
      const isOfOthers = !isOurs && !isByItself && cause !== "timer" && cause !== "restart";
      if (cause === "button") this.takeAsOrder(state, policy);
      else if (isOfOthers) this.noticeOthers(status, policy, nowMs);
      this.begin(state, state === "on" ? (this.runBeganMs ?? knownMs) : nowMs);
      if (isOurs) this.timerEndsMs = timerEndsMs;
    } else if (state === "off" && (!this.wasRead || mayHaveRun)) {
      // It may have run between the two reads.
      this.sinceMs = this.parts.isJustAdded && !this.wasRead ? nowMs - shortestPauseMs : nowMs;
    }
    this.wasRead = true;
    this.runBeganMs = state === "on" ? this.sinceMs : undefined;
    // A command that is still without effect after this time is lost.
    if (command && (isOurs || nowMs > command.atMs + 2 * ANSWER_MS_MAX)) command.isOpen = false;
    if (isNewTrip) {
      this.tripped = tripped;
      this.request = undefined;
    }
    if (tripped === undefined) this.isTripReset = false;
    if (state === safe || hasRestarted || nowMs > timerEndsMs + SLACK_MS) this.timerEndsMs = NEVER;
    if (state !== safe && timerLeftMs <= DEVICE_TIMER_MS + SLACK_MS) {
      this.timerEndsMs = askedMs + timerLeftMs;
    }
    this.noticeUnrenewedRun(policy, nowMs);
  }

  /** Finds out whether a person or another Pi has switched a device that names no button. */
  private noticeOthers(status: OutputStatus, policy: OutputPolicy, nowMs: Millis): void {
    const { rivals, safe } = this.parts;
    const { state, cause, timerLeftMs } = status;
    // The cause of a change during a gap in the reads is unknown.
    const wasWatched = this.watchedMs < nowMs;
    if (!rivals.maySwitchSince(this.knownMs)) {
      if (wasWatched) this.takeAsOrder(state, policy);
      return;
    }

    // A device that tells a cause would have named its button.
    const mayBePress = wasWatched && cause === undefined;
    const { request, stance } = this;
    if (request?.isDoubtful || (mayBePress && request?.who === undefined)) this.request = undefined;
    if (state !== safe) this.foreignRun = { seenMs: nowMs, mayBePress };
    // Another Pi has probably decided the same a moment earlier.
    if (!mayBePress || state === stance?.wish) return;

    // The other half may make the device safe once, when it takes over. A run can wait for proof.
    const isUnclear =
      state === safe
        ? rivals.mayTakeOver(this.watchedMs)
        : timerLeftMs !== undefined || stance?.basis === "stale";
    if (!isUnclear) this.takeAsOrder(state, policy, "doubtful");
  }

  /** A person has begun a run whose timer no Pi renews. */
  private noticeUnrenewedRun(policy: OutputPolicy, nowMs: Millis): void {
    const { foreignRun, timerEndsMs } = this;
    if (!foreignRun?.mayBePress || timerEndsMs - nowMs > UNRENEWED_MS) return;
    if (timerEndsMs > foreignRun.seenMs + DEVICE_TIMER_MS + SLACK_MS) return;
    this.takeAsOrder(this.state, policy, "doubtful");
  }

  private takeAsOrder(state: Switched, { longestRunMs }: OutputPolicy, how?: "doubtful"): void {
    const untilMs = this.knownMs + byHandMs(state, longestRunMs);
    this.request = { state, untilMs, isDoubtful: how && true };
    this.foreignRun = undefined;
    if (state === "on") this.tripped = undefined;
  }

  private begin(state: Switched, sinceMs: Millis): void {
    const isSilent = this.isBlind && this.parts.driver.read !== undefined;
    if (isSilent && this.state === "on") this.isEndUnconfirmed = true;
    this.state = state;
    this.sinceMs = sinceMs;
    this.timerEndsMs = NEVER;
    if (this.isBlind) this.sent = undefined;
  }

  private finish(step: "idle" | "just-read"): void {
    if (this.step === "closed") return;
    this.step = step;
    this.parts.onAnswer();
  }
}
