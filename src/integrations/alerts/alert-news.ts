// Decides when the alerts of one severity, and their all-clears, are due at one destination. Every
// Pi times the alerts, so that any of them can take over, but only the announcer sends.

import { groupBy } from "#base/group-by";
import { isOfType } from "#base/problems/fault";
import type { Severity } from "#base/problems/order";
import { type Problem, partsOfProblemId } from "#base/problems/problem";
import { isBooleanKind, type Kind, unitOf } from "#base/readings/kind";
import { DAY_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { AlertDocument } from "#office/alerts/schemas";
import { type AnnouncerRole, fitting, type News, type NewsSource } from "../announcements.ts";
import type { IntegrationContext } from "../context.ts";
import { Conditions, isAmong } from "../news.ts";
import type { Content, Notifier } from "../notifier.ts";
import { AlertText, type EndedProblem } from "./alert-text.ts";
import { Episodes, type TimedProblem, UNSTEADY_MS } from "./episodes.ts";

/** News waits at most this long for more. With it, an alert still arrives within five minutes. */
const GATHER_MS = 75 * SECOND_MS;
/** A problem must be gone this long to be over. */
const CALM_MS = 90 * SECOND_MS;
/** A dead device can seem to work this long, while another Pi takes it over. */
const FAILOVER_MS = 30 * SECOND_MS;
/** Each time a problem returns within a day, it must be gone this many times longer. */
const FLAPPING_FACTOR = 5;
/** A critical alert that returns after this long is always sent again. */
const CRITICAL_CALM_MS_MAX = 5 * MINUTE_MS;

/** Lists the present alerts. A Pi on standby doesn't run the checks of rooms. */
export type AlertSource = (role: AnnouncerRole) => readonly AlertDocument[];

interface PastTopic {
  /** How often it was announced. */
  readonly times: number;
  readonly toldMs: Millis;
  readonly last: Problem | undefined;
}

/** One message when problems have lasted, and one when they are over. Topics are problems' ids. */
export class AlertNews implements NewsSource {
  private readonly episodes = new Episodes();
  private readonly absent = new Conditions();
  private readonly text: AlertText;
  /** The topics of the last day. */
  private readonly past = new Map<string, PastTopic>();
  /** The told topics that are over for now, and since when. */
  private gone: ReadonlyMap<string, EndedProblem> = new Map();
  private goneSince: ReadonlyMap<string, Millis> = new Map();
  /** The told topics that were over meanwhile, and when they last had no failure that lasted. */
  private readonly recovered = new Map<string, Millis>();
  private told: readonly string[] = [];
  /** All problems of the office by id, and those for this destination with their times. */
  private listed: ReadonlyMap<string, AlertDocument> = new Map();
  private timed: readonly TimedProblem[] = [];
  private sendable: readonly AlertDocument[] = [];
  /** Critical alerts wait here until they are delivered, even if they are resolved meanwhile. */
  private readonly undelivered = new Map<string, { alert: AlertDocument; sinceMs: Millis }>();

  constructor(
    private readonly context: IntegrationContext,
    private readonly to: Notifier,
    private readonly severity: Severity,
    private readonly listAlerts: AlertSource,
  ) {
    this.text = new AlertText(context);
  }

  watch(told: readonly string[], nowMs: Millis, role: AnnouncerRole): void {
    const waiting = [...this.undelivered.values()].map(({ alert }) => alert);
    const alerts = [...waiting, ...this.listAlerts(role), ...this.findMissed()];
    this.listed = new Map(alerts.map((one) => [one.id, one]));
    this.sendable = [...this.listed.values()].filter((one) => this.mayTell(one));
    this.remember(told, nowMs);
    if (this.severity === "critical") this.keepUndelivered(told, nowMs);
    this.timed = this.episodes.update(this.sendable, nowMs);

    const isVisible = (topic: string) =>
      role === "announcer" || partsOfProblemId(topic).kind !== "room";
    this.gone = this.endedAmong(told.filter((one) => isVisible(one) && !this.listed.has(one)));
    this.goneSince = this.absent.update([...this.gone.keys()], nowMs);
    if (this.severity !== "info") this.noteRecoveries(told, nowMs);
  }

  next(told: readonly string[], nowMs: Millis): News | undefined {
    // An old message must not hide a new failure that lasts. Without its record, it is told again.
    const relapsed = [...this.recovered.keys()].filter((topic) => this.episodes.hasLasted(topic));
    if (relapsed.length > 0) return { begun: [], ended: relapsed };

    const over = this.over(nowMs);

    const untold = this.timed.filter(({ topic }) => !told.includes(topic));
    const topics = groupBy(untold, ({ topic }) => topic);
    const times = [...topics].map(([topic, some]) => ({
      topic,
      dueMs: Math.min(...some.map(({ dueMs }) => dueMs)),
    }));
    // A suggestion is meant for the people in one room, so it gets a message of its own.
    const due = fitting(told, gathered(times, nowMs));
    const begun = this.severity === "info" ? due.slice(0, 1) : due;
    if (begun.length === 0) return over;

    const problems = begun.flatMap((topic) => topics.get(topic) ?? []).map((one) => one.problem);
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

    const { room, subject, figures } = first;
    const kind = figures.kind as Kind;
    const value = isBooleanKind(kind) ? figures.value !== 0 : Number(figures.value);
    const text = String(figures.say);
    return { type: "alert", text, room, roomName: subject.name, kind, value, unit: unitOf(kind) };
  }

  /** Returns the alerts that have fired, however briefly, since they were last sent here. */
  private findMissed(): readonly AlertDocument[] {
    return this.context.services.alerts.listRecent().flatMap(({ alert, firingMs }) => {
      const toldMs = this.past.get(alert.id)?.toldMs ?? -Infinity;
      return firingMs > toldMs ? alert : [];
    });
  }

  private mayTell(problem: AlertDocument): boolean {
    const { name, chat, rooms, kinds } = this.to;
    const { figures, room, severity, silenced_until } = problem;
    if (severity !== this.severity || silenced_until) return false;
    if (severity === "info" && !isAmong(kinds, String(figures.kind))) return false;

    // A destination is not told of its own failure, which is over when the message arrives.
    if (isOfType(problem, "destination-failing") && figures.destination === name) return false;
    if (isOfType(problem, "chat-failing") && figures.service === chat) return false;
    return isAmong(rooms, room);
  }

  private remember(told: readonly string[], nowMs: Millis): void {
    for (const [topic, { toldMs }] of this.past) {
      if (nowMs - toldMs > DAY_MS) this.past.delete(topic);
    }

    for (const topic of told) {
      const before = this.past.get(topic);
      const times = (before?.times ?? 0) + (this.told.includes(topic) ? 0 : 1);
      const last = this.listed.get(topic) ?? before?.last;
      this.past.set(topic, { times, toldMs: nowMs, last });
      if (this.listed.has(topic)) this.absent.end(topic);
    }
    this.told = told;
  }

  /** The wait is limited, because a Pi that was cut off may have missed another Pi's delivery. */
  private keepUndelivered(told: readonly string[], nowMs: Millis): void {
    const before = new Map(this.undelivered);
    this.undelivered.clear();

    for (const alert of this.sendable.filter(({ id }) => !told.includes(id))) {
      const sinceMs = before.get(alert.id)?.sinceMs ?? nowMs;
      if (nowMs - sinceMs < DAY_MS) this.undelivered.set(alert.id, { alert, sinceMs });
    }
  }

  private noteRecoveries(told: readonly string[], nowMs: Millis): void {
    const { recovered, episodes } = this;
    for (const [topic, sinceMs] of this.goneSince) {
      // Long failures in a row stay one message, or a loose contact would flood the destination.
      const neededMs = episodes.isUnsteady(topic) ? FAILOVER_MS : UNSTEADY_MS;
      if (nowMs - sinceMs >= neededMs) recovered.set(topic, nowMs);
    }

    // The announcer has told a relapse by then, so a Pi that takes over later must not repeat it.
    for (const [topic, lastMs] of recovered) {
      if (!told.includes(topic) || nowMs - lastMs > GATHER_MS) recovered.delete(topic);
      else if (!episodes.hasLasted(topic)) recovered.set(topic, nowMs);
    }
  }

  private over(nowMs: Millis): News | undefined {
    const { gone, severity } = this;
    if (severity === "info") {
      // There is no all-clear. The alert isn't sent again until its reading has recovered.
      const ended = [...gone.keys()].filter((id) => !this.context.services.alerts.hasBreach(id));
      return ended.length > 0 ? { begun: [], ended } : undefined;
    }

    const times = [...this.goneSince].map(([topic, sinceMs]) => ({
      topic,
      dueMs: sinceMs + (gone.get(topic)?.isRemoved ? CALM_MS : this.calmMs(topic)),
    }));
    const ended = gathered(times, nowMs);
    if (ended.length === 0) return undefined;

    const problems = ended.flatMap((topic) => gone.get(topic) ?? []);
    const content = () =>
      ({ type: "solved", severity, text: this.text.solved(problems), causes: ended }) as const;
    return { begun: [], ended, content };
  }

  /** The missing topics of which this Pi can tell that they are over. */
  private endedAmong(missing: readonly string[]): ReadonlyMap<string, EndedProblem> {
    const { alerts } = this.context.services;
    const ended = new Map<string, EndedProblem>();
    for (const topic of missing) {
      const { kind, id, type } = partsOfProblemId(topic);
      const state = alerts.subject(kind, id);
      if (state !== undefined && !state.canTell(type)) continue;

      const last = this.past.get(topic)?.last ?? alerts.findResolved(topic);
      const { subject, room = "" } = state ?? last ?? {};
      const { text = type, figures = {} } = last ?? {};
      const isUnwatched = last?.type === "rule" && !alerts.isStillWatched(last);
      const isRemoved = state === undefined || isUnwatched;
      ended.set(topic, { type, subject, room, text, figures, isRemoved });
    }
    return ended;
  }

  private calmMs(topic: string): Millis {
    const returns = Math.max(0, (this.past.get(topic)?.times ?? 0) - 1);
    const usualMs = Math.min(DAY_MS, CALM_MS * FLAPPING_FACTOR ** returns);
    if (this.severity === "critical") return Math.min(usualMs, CRITICAL_CALM_MS_MAX);

    // Its episode is forgotten after that time.
    return this.episodes.isUnsteady(topic) ? Math.max(usualMs, UNSTEADY_MS) : usualMs;
  }
}

/** The topics that are due. None while others are about to follow them. */
function gathered(
  all: readonly Pick<TimedProblem, "topic" | "dueMs">[],
  nowMs: Millis,
): readonly string[] {
  const due = all.filter(({ dueMs }) => dueMs <= nowMs);
  const untilMs = Math.min(...due.map(({ dueMs }) => dueMs)) + GATHER_MS;
  const isGrowing = all.some(({ dueMs }) => dueMs > nowMs && dueMs <= untilMs);
  return isGrowing ? [] : due.map(({ topic }) => topic);
}
