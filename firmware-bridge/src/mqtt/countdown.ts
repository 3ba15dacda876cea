// Keeps the timer of a Tuya Zigbee plug running while its heater is on, so that the heater stops even
// if the broker and Zigbee2MQTT fail together with the Pi.
//
// Zigbee2MQTT announces this timer as `countdown`. It toggles the relay when it ends, and every
// command to switch cancels it. We don't use Zigbee's standard `on_time`, because nothing says which
// plugs support it. Sonoff's S60 fails to follow it, and Tuya's plugs wait ten times as long.
//
// We can't tell whether a plug's firmware really counts down, so the controller never relies on it.

import type { Switched } from "#base/readings/actuator";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { DEVICE_TIMER_MS_MAX, wholeSeconds } from "../actuators/driver.ts";

/** With this interval, one lost renewal doesn't stop the heater. */
const RENEWAL_MS = DEVICE_TIMER_MS_MAX / 3;
/** A report within this time after a command may still show the state before that command. */
const REPORT_DELAY_MS = MINUTE_MS;
/** A later report doesn't prove that a renewal has arrived, because it may answer a state request. */
const ANSWER_MS_MAX = 25 * SECOND_MS;
/** The plug's clock and ours can differ by this much over a countdown. */
const SLACK_MS = 5 * SECOND_MS;

/** Zigbee2MQTT sends the state first, so the countdown can't start in a plug that is off. */
export const TIMED_ON = JSON.stringify({
  state: "ON",
  countdown: wholeSeconds(DEVICE_TIMER_MS_MAX),
});

/** Tracks the timer of one plug. All times are on the monotonic clock. */
export class Countdown {
  /** When we last started the timer. It is undefined once we have cancelled the timer. */
  private startedMs: Millis | undefined;
  /** The earliest time at which a timer can end. At first, another Pi's timer may be running. */
  private endsMs: Millis = -Infinity;
  /** The controller's last command, and whether the plug has reported that state since. */
  private last: { readonly state: Switched; readonly atMs: Millis; isObeyed: boolean } | undefined;

  /** Records a command of the controller. */
  noteSwitch(state: Switched, nowMs: Millis): void {
    this.last = { state, atMs: nowMs, isObeyed: false };
    this.noteCommand(state, nowMs);
  }

  /** Records that the timer was started with "on", or cancelled with "off". */
  noteCommand(state: Switched, nowMs: Millis): void {
    this.startedMs = state === "on" ? nowMs : undefined;
    if (state === "on") this.endsMs = Math.min(this.endsMs, nowMs + DEVICE_TIMER_MS_MAX);
  }

  mayHaveEnded(nowMs: Millis): boolean {
    return nowMs >= this.endsMs - SLACK_MS;
  }

  /** Records the result of a read, and returns the command that the timer now needs, if any. */
  noteReport(state: Switched | undefined, nowMs: Millis): Switched | undefined {
    const { last, startedMs } = this;
    if (last !== undefined && last.state === state) last.isObeyed = true;
    const mayBeOutdated = last !== undefined && nowMs - last.atMs < REPORT_DELAY_MS;

    if (state === "off") {
      this.endsMs = Infinity;
      // After a press of the button, a timer that is still running would switch the heater back on.
      return startedMs === undefined || mayBeOutdated ? undefined : "off";
    }

    const isAnswer = state === "on" && startedMs !== undefined && nowMs - startedMs < ANSWER_MS_MAX;
    if (isAnswer) this.endsMs = startedMs + DEVICE_TIMER_MS_MAX;

    // A renewal must not undo an "off", or start a silent plug whose timer has ended.
    const isStopping = last?.state === "off" && (mayBeOutdated || !last.isObeyed);
    const isRunning = state === "on" || (Number.isFinite(this.endsMs) && !this.mayHaveEnded(nowMs));
    const isDue = startedMs === undefined ? state === "on" : nowMs - startedMs >= RENEWAL_MS;
    return isRunning && isDue && !isStopping ? "on" : undefined;
  }
}
