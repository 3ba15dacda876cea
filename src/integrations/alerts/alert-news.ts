// Decides when one destination, such as a Slack channel, is notified about the alerts of one
// severity. It gets one message when a problem has lasted long enough, and an all-clear when the
// problem is resolved.
//
// One Pi, the "announcer", sends the messages, and the others are on standby. Every Pi calls
// `watch` to track how long the alerts have lasted, so that any Pi can take over. The announcer
// then calls `next` to find out what to send.
// - A "topic" is the ID of a problem, or of the cause under which the problem is announced.
// - `announced` is the stored record of the topics that have been sent and haven't ended yet.
// - "News" lists the topics that have begun or ended, and usually has a message about them.
// - A problem is "unsteady" if it comes and goes without ever staying for long.

import { groupBy } from "#base/group-by";
import { isOfType } from "#base/problems/fault";
import type { Severity } from "#base/problems/order";
import { type Problem, partsOfProblemId } from "#base/problems/problem";
import { isBooleanKind, type Kind, unitOf } from "#base/readings/kind";
import { DAY_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { AlertDocument } from "#office/alerts/schemas";
import {
  type AnnouncerRole,
  type News,
  type NewsSource,
  selectTopicsThatFit,
} from "../announcements.ts";
import type { IntegrationContext } from "../context.ts";
import { Conditions, isAmong } from "../news.ts";
import type { Content, Notifier } from "../notifier.ts";
import { AlertText, type EndedProblem } from "./alert-text.ts";
import { Episodes, type TimedProblem, UNSTEADY_MS } from "./problem-durations.ts";

/**
 * The longest time that a due message waits for other alerts to join it. Even with this delay, an
 * alert arrives within five minutes.
 */
const GATHER_MS = 75 * SECOND_MS;
/** A problem must be gone for this long before its all-clear is sent. */
const ALL_CLEAR_DELAY_MS = 90 * SECOND_MS;
/** A broken device can appear to work for this long, while another Pi takes it over. */
const FAILOVER_MS = 30 * SECOND_MS;
/** Each time a problem returns within a day, the delay of its all-clear grows by this factor. */
const FLAPPING_FACTOR = 5;
/**
 * Caps the all-clear's delay for a critical alert, so that one that returns after this long is
 * always sent again.
 */
const CRITICAL_ALL_CLEAR_DELAY_MS_MAX = 5 * MINUTE_MS;

/** Lists the current alerts. A Pi on standby skips the checks for problems in rooms. */
export type AlertSource = (role: AnnouncerRole) => readonly AlertDocument[];

interface PastTopic {
  /** How many times the topic was announced. */
  readonly times: number;
  /** When the topic was last among the announced topics, on the monotonic clock. */
  readonly announcedMs: Millis;
  /** The problem as this Pi last saw it. */
  readonly last: Problem | undefined;
}

export class AlertNews implements NewsSource {
  /** Tracks how long each problem has been present, and so when it is due to be announced. */
  private readonly episodes = new Episodes();
  /** Tracks how long each announced problem has been gone. */
  private readonly absenceTimes = new Conditions();
  private readonly text: AlertText;
  /** The topics that were announced during the last day. */
  private readonly topicHistory = new Map<string, PastTopic>();
  /** The announced topics whose problems are currently gone. */
  private gone: ReadonlyMap<string, EndedProblem> = new Map();
  /** When each of those problems disappeared. */
  private goneSince: ReadonlyMap<string, Millis> = new Map();
  /**
   * The announced topics whose problems were gone for a while, so that a new lasting failure needs
   * a new message. The value is the last time at which the topic had no such failure.
   */
  private readonly recovered = new Map<string, Millis>();
  private previouslyAnnounced: readonly string[] = [];
  /** All current alerts by ID, including those that aren't meant for this destination. */
  private alertsById: ReadonlyMap<string, AlertDocument> = new Map();
  /** The alerts for this destination, with the times at which they are due. */
  private timed: readonly TimedProblem[] = [];
  private sendable: readonly AlertDocument[] = [];
  /** Critical alerts wait here until they are delivered, even if they are resolved meanwhile. */
  private readonly undelivered = new Map<string, { alert: AlertDocument; sinceMs: Millis }>();

  constructor(
    private readonly context: IntegrationContext,
    private readonly notifier: Notifier,
    private readonly severity: Severity,
    private readonly listAlerts: AlertSource,
  ) {
    this.text = new AlertText(context);
  }

  watch(announced: readonly string[], nowMs: Millis, role: AnnouncerRole): void {
    const waiting = [...this.undelivered.values()].map(({ alert }) => alert);
    const alerts = [...waiting, ...this.listAlerts(role), ...this.findRecentUnsent()];
    this.alertsById = new Map(alerts.map((alert) => [alert.id, alert]));
    this.sendable = [...this.alertsById.values()].filter((alert) => this.isSendable(alert));

    this.remember(announced, nowMs);
    if (this.severity === "critical") this.keepUndelivered(announced, nowMs);
    this.timed = this.episodes.update(this.sendable, nowMs);

    // A Pi on standby doesn't check rooms, so it can't tell whether a room's problem is gone.
    const isVisible = (topic: string) =>
      role === "announcer" || partsOfProblemId(topic).kind !== "room";
    this.gone = this.findEndedProblems(
      announced.filter((topic) => isVisible(topic) && !this.alertsById.has(topic)),
    );
    this.goneSince = this.absenceTimes.update([...this.gone.keys()], nowMs);
    if (this.severity !== "info") this.noteRecoveries(announced, nowMs);
  }

  next(announced: readonly string[], nowMs: Millis): News | undefined {
    // A problem can recover and then fail for good while its all-clear is still being delayed.
    // Ending its topic without a message takes it off the record, so that it is announced again.
    const relapsed = [...this.recovered.keys()].filter((topic) => this.episodes.hasLasted(topic));
    if (relapsed.length > 0) return { begun: [], ended: relapsed };

    const allClear = this.findAllClear(nowMs);

    const unannounced = this.timed.filter(({ topic }) => !announced.includes(topic));
    const topics = groupBy(unannounced, ({ topic }) => topic);
    const times = [...topics].map(([topic, group]) => ({
      topic,
      dueMs: Math.min(...group.map(({ dueMs }) => dueMs)),
    }));

    // The record has a limited size, so the topics that don't fit into it must wait.
    const due = selectTopicsThatFit(announced, gatherDueTopics(times, nowMs));
    // An info alert is a suggestion for the people in one room, so it gets a message of its own.
    const begun = this.severity === "info" ? due.slice(0, 1) : due;
    if (begun.length === 0) return allClear;

    const problems = begun
      .flatMap((topic) => topics.get(topic) ?? [])
      .map((timed) => timed.problem);
    const content = () => ({ ...this.describe(problems), severity: this.severity, causes: begun });
    return { begun, ended: [], content };
  }

  /** Returns the alerts for this destination that are firing and aren't silenced. */
  listSendable(): readonly AlertDocument[] {
    return this.sendable;
  }

  private describe(problems: readonly Problem[]): Content {
    const [first] = problems;
    if (first?.severity !== "info") {
      const heading = this.severity === "critical" ? "critical" : "alert";
      return { type: "alert", text: this.text.alert(problems, heading) };
    }

    // An info alert comes from a rule. `figures` has the reading, and the rule's message in `say`.
    const { room, subject, figures } = first;
    const kind = figures.kind as Kind;
    const value = isBooleanKind(kind) ? figures.value !== 0 : Number(figures.value);
    const text = String(figures.say);
    return { type: "alert", text, room, roomName: subject.name, kind, value, unit: unitOf(kind) };
  }

  /** Returns the alerts that have fired, however briefly, since they were last sent here. */
  private findRecentUnsent(): readonly AlertDocument[] {
    return this.context.services.alerts.listRecent().flatMap(({ alert, firingMs }) => {
      const announcedMs = this.topicHistory.get(alert.id)?.announcedMs ?? -Infinity;
      return firingMs > announcedMs ? alert : [];
    });
  }

  private isSendable(problem: AlertDocument): boolean {
    const { name, chat, rooms, kinds } = this.notifier;
    const { figures, room, severity, silenced_until } = problem;
    if (severity !== this.severity || silenced_until) return false;
    if (severity === "info" && !isAmong(kinds, String(figures.kind))) return false;

    // Don't notify a destination of its own failure, which would be over when the message arrives.
    if (isOfType(problem, "destination-failing") && figures.destination === name) return false;
    if (isOfType(problem, "chat-failing") && figures.service === chat) return false;
    return isAmong(rooms, room);
  }

  /** Updates the history of announced topics, which is used to detect flapping. */
  private remember(announced: readonly string[], nowMs: Millis): void {
    for (const [topic, { announcedMs }] of this.topicHistory) {
      if (nowMs - announcedMs > DAY_MS) this.topicHistory.delete(topic);
    }

    for (const topic of announced) {
      const before = this.topicHistory.get(topic);
      const times = (before?.times ?? 0) + (this.previouslyAnnounced.includes(topic) ? 0 : 1);
      const last = this.alertsById.get(topic) ?? before?.last;
      this.topicHistory.set(topic, { times, announcedMs: nowMs, last });
      if (this.alertsById.has(topic)) this.absenceTimes.end(topic);
    }
    this.previouslyAnnounced = announced;
  }

  /**
   * Keeps critical alerts until they are announced, but for at most a day. The limit is needed
   * because a Pi that was cut off may not have learned that another Pi delivered the alert.
   */
  private keepUndelivered(announced: readonly string[], nowMs: Millis): void {
    const before = new Map(this.undelivered);
    this.undelivered.clear();

    for (const alert of this.sendable.filter(({ id }) => !announced.includes(id))) {
      const sinceMs = before.get(alert.id)?.sinceMs ?? nowMs;
      if (nowMs - sinceMs < DAY_MS) this.undelivered.set(alert.id, { alert, sinceMs });
    }
  }

  /** Updates `recovered` with the announced problems that have been gone for long enough. */
  private noteRecoveries(announced: readonly string[], nowMs: Millis): void {
    const { recovered, episodes } = this;
    for (const [topic, sinceMs] of this.goneSince) {
      // A problem that was steady must be gone for much longer (`UNSTEADY_MS`) to count as
      // recovered. That treats a series of long failures as one, or a loose cable would flood the
      // destination.
      const neededMs = episodes.isUnsteady(topic) ? FAILOVER_MS : UNSTEADY_MS;
      if (nowMs - sinceMs >= neededMs) recovered.set(topic, nowMs);
    }

    // After `GATHER_MS`, the announcer has reported the new failure. Forget the recovery then, so
    // that a Pi that takes over later doesn't repeat the message.
    for (const [topic, lastMs] of recovered) {
      if (!announced.includes(topic) || nowMs - lastMs > GATHER_MS) recovered.delete(topic);
      else if (!episodes.hasLasted(topic)) recovered.set(topic, nowMs);
    }
  }

  /** Returns the news about resolved problems, or undefined if none is due. */
  private findAllClear(nowMs: Millis): News | undefined {
    const { gone, severity } = this;
    if (severity === "info") {
      // There is no all-clear. The alert isn't sent again until its reading has recovered.
      const ended = [...gone.keys()].filter((id) => !this.context.services.alerts.hasBreach(id));
      return ended.length > 0 ? { begun: [], ended } : undefined;
    }

    const times = [...this.goneSince].map(([topic, sinceMs]) => ({
      topic,
      dueMs:
        sinceMs +
        (gone.get(topic)?.isRemoved ? ALL_CLEAR_DELAY_MS : this.computeAllClearDelayMs(topic)),
    }));
    const ended = gatherDueTopics(times, nowMs);
    if (ended.length === 0) return undefined;

    const problems = ended.flatMap((topic) => gone.get(topic) ?? []);
    const content = () =>
      ({ type: "solved", severity, text: this.text.solved(problems), causes: ended }) as const;
    return { begun: [], ended, content };
  }

  /** Returns those of the missing topics for which this Pi can confirm that the problem ended. */
  private findEndedProblems(missing: readonly string[]): ReadonlyMap<string, EndedProblem> {
    const { alerts } = this.context.services;
    const ended = new Map<string, EndedProblem>();
    for (const topic of missing) {
      const { kind, id, type } = partsOfProblemId(topic);
      // There is no state if the problem's subject, such as a device, has been removed. If it
      // exists, a missing alert only counts if this Pi would know about the problem.
      const state = alerts.subject(kind, id);
      if (state !== undefined && !state.canTell(type)) continue;

      const last = this.topicHistory.get(topic)?.last ?? alerts.findResolved(topic);
      const { subject, room = "" } = state ?? last ?? {};
      const { text = type, figures = {} } = last ?? {};
      const isUnwatched = last?.type === "rule" && !alerts.isStillWatched(last);
      const isRemoved = state === undefined || isUnwatched;
      ended.set(topic, { type, subject, room, text, figures, isRemoved });
    }
    return ended;
  }

  /**
   * Returns how long a problem must be gone. The delay grows each time that the problem returns.
   */
  private computeAllClearDelayMs(topic: string): Millis {
    const recurrences = Math.max(0, (this.topicHistory.get(topic)?.times ?? 0) - 1);
    const usualMs = Math.min(DAY_MS, ALL_CLEAR_DELAY_MS * FLAPPING_FACTOR ** recurrences);
    if (this.severity === "critical") return Math.min(usualMs, CRITICAL_ALL_CLEAR_DELAY_MS_MAX);

    // For an intermittent problem, wait until `Episodes` has forgotten its short failures.
    return this.episodes.isUnsteady(topic) ? Math.max(usualMs, UNSTEADY_MS) : usualMs;
  }
}

/**
 * Returns the topics that are due. Returns none while further topics will become due shortly, so
 * that they can all share one message.
 */
function gatherDueTopics(
  candidates: readonly Pick<TimedProblem, "topic" | "dueMs">[],
  nowMs: Millis,
): readonly string[] {
  const due = candidates.filter(({ dueMs }) => dueMs <= nowMs);
  const untilMs = Math.min(...due.map(({ dueMs }) => dueMs)) + GATHER_MS;
  const isGrowing = candidates.some(({ dueMs }) => dueMs > nowMs && dueMs <= untilMs);
  return isGrowing ? [] : due.map(({ topic }) => topic);
}
