// Decides what one destination, such as a Slack channel, is told about the alerts of one severity.
//
// The history of alerts is the outbox. The destination's replicated record has a "receipt" for each
// episode that it was told about, and any other episode of a rule is still to be sent, however old
// it is. The record's "topics" are the IDs of the alerts that are waiting for their all-clear.

import { groupBy } from "#base/group-by";
import { oncePer } from "#base/once-per";
import { isOfType } from "#base/problems/fault";
import type { Severity } from "#base/problems/order";
import { listRooms, type Problem, partsOfProblemId } from "#base/problems/problem";
import { hashOf } from "#base/text/room-name";
import { type Millis, SECOND_MS } from "#base/time/time";
import { type Episode, type EpisodeRow, identify } from "#office/alerts/history/episodes";
import type { AlertDocument } from "#office/alerts/schemas";
import { type News, type NewsSource, type Sent, selectTopicsThatFit } from "../announcements.ts";
import type { IntegrationContext } from "../context.ts";
import { Conditions, isAmong } from "../news.ts";
import type { Notifier } from "../notifier.ts";
import { RECEIPTS_MAX } from "../tables.ts";
import { AlertText } from "./alert-text.ts";
import { groupIncidents, type Incident, QUIET_MS_MIN } from "./incidents.ts";

/**
 * The longest time that a due message waits for other alerts to join it. Even with this delay, an
 * alert arrives within five minutes.
 */
const GATHER_MS = 75 * SECOND_MS;
/** An alert gets its episode within this time. If no Pi has room for one, it is sent anyway. */
const UNRECORDED_MS = 30 * SECOND_MS;

export class AlertNews implements NewsSource {
  /** Confirms that an alert stays away, since a Pi that takes over may not have found it yet. */
  private readonly absences = new Conditions();
  private readonly unrecorded = new Conditions();
  private readonly text: AlertText;

  constructor(
    private readonly context: IntegrationContext,
    private readonly notifier: Notifier,
    private readonly severity: Severity,
    private readonly listAlerts: () => readonly AlertDocument[],
  ) {
    this.text = new AlertText(context);
  }

  next(sent: Sent, nowMs: Millis): News | undefined {
    if (this.severity === "info") return this.findSuggestion(sent);

    const outbox = groupBy(this.listOutbox(), ({ alert }) => alert.id);
    const allClear = this.findAllClear(outbox, sent, nowMs);
    const news =
      this.skipSilenced(outbox, sent) ??
      this.findFiring(outbox, sent, nowMs) ??
      this.findMissed(outbox, sent) ??
      allClear;
    return news && { ...news, needed: listReceipts([...outbox.values()].flat()) };
  }

  listPast(topics: readonly string[]): readonly number[] {
    const isPast = ({ alert, endMs }: Episode) => endMs !== undefined || topics.includes(alert.id);
    return listReceipts(this.listOutbox().filter(isPast));
  }

  /** Returns the alerts for this destination that are firing and aren't silenced. */
  listSendable(): readonly AlertDocument[] {
    return this.listAlerts().filter((alert) => !alert.silenced_until && this.isWanted(alert));
  }

  /** Returns the episodes that are waiting for a message of their own. */
  listWaiting(sent: Sent): readonly Episode[] {
    return [...groupBy(this.listOutbox(), ({ alert }) => alert.id)].flatMap(([id, episodes]) => {
      const isSilenced = this.context.services.alerts.isSilenced(id);
      return isSilenced || this.isKnown(id, episodes, sent) ? [] : selectUnsent(episodes, sent);
    });
  }

  /** Returns the newest episodes whose receipts fit into a record, oldest first. */
  private listOutbox(): readonly Episode[] {
    const wanted = this.context.services.alerts
      .listEpisodes()
      .filter(({ alert }) => this.isWanted(alert));

    let receipts = 0;
    const fitting = wanted.filter(({ rows }) => {
      receipts += rows.length;
      return receipts <= RECEIPTS_MAX;
    });
    return fitting.reverse();
  }

  private isWanted(problem: Problem): boolean {
    const { name, chat, rooms, kinds } = this.notifier;
    const { figures, severity } = problem;
    if (severity !== this.severity) return false;
    if (severity === "info" && !isAmong(kinds, String(figures.kind))) return false;

    // Don't notify a destination of its own failure, which would be over when the message arrives.
    if (isOfType(problem, "destination-failing") && figures.destination === name) return false;
    if (isOfType(problem, "chat-failing") && figures.service === chat) return false;
    return listRooms(problem).some((room) => isAmong(rooms, room));
  }

  /** Whether an alert's latest incident was announced, and hasn't had its all-clear. */
  private isKnown(id: string, episodes: readonly Episode[], sent: Sent): boolean {
    if (!sent.topics.includes(id)) return false;

    // The announced episode is missing if a flapping alert has pushed it out of the history.
    const lastSent = episodes.findLast((episode) => wasSent(episode, sent));
    return !lastSent || this.findIncident(episodes)?.episodes.includes(lastSent) === true;
  }

  private findIncident(episodes: readonly Episode[]): Incident | undefined {
    return groupIncidents(episodes, this.wallMs()).at(-1);
  }

  /** An info alert is a suggestion for one room. It is never sent late, and has no all-clear. */
  private findSuggestion({ topics }: Sent): News | undefined {
    const alert = this.listSendable().find(({ id }) => !topics.includes(id) && fits(topics, id));
    if (alert !== undefined) {
      return { begun: [alert.id], ended: [], content: () => this.text.firing([{ alert }], "info") };
    }

    // The alert isn't sent again until its reading has recovered.
    const ended = topics.filter((id) => !this.context.services.alerts.hasBreach(id));
    return ended.length > 0 ? { begun: [], ended } : undefined;
  }

  /** An episode that ends during a silence gets its receipt without a message. */
  private skipSilenced(outbox: Outbox, sent: Sent): News | undefined {
    const silenced = selectUnsent([...outbox.values()].flat(), sent).filter(
      (episode) => !isOpen(episode) && this.context.services.alerts.isSilenced(episode.alert.id),
    );
    if (silenced.length === 0) return undefined;
    return { begun: [], ended: [], receipts: listReceipts(silenced) };
  }

  /** Returns the news about the alerts that are firing, and have lasted long enough. */
  private findFiring(outbox: Outbox, sent: Sent, nowMs: Millis): News | undefined {
    const candidates = this.listSendable().flatMap((alert) => {
      const episodes = outbox.get(alert.id) ?? [];
      if (this.isKnown(alert.id, episodes, sent)) return [];

      // Without a new receipt or topic in the record, the alert would be sent again and again.
      const open = episodes.find(isOpen);
      const isNewTopic = !sent.topics.includes(alert.id) && fits(sent.topics, alert.id);
      if (!isNewTopic && (!open || wasSent(open, sent))) return [];

      const incident = open
        ? this.timeRecorded(episodes, open, nowMs)
        : this.timeUnrecorded(alert, nowMs);
      if (incident === undefined) return [];

      const periods = selectUnsent(episodes, sent).filter((episode) => episode !== open);
      return { id: alert.id, alert, periods, waitMs: incident.remainingMs };
    });

    const due = gatherDue(candidates);
    const heading = this.severity === "critical" ? "critical" : "alert";
    return buildNews("begun", due, outbox, () => this.text.firing(due, heading));
  }

  /** A clock that jumps, as after a power cut, can't make an episode much older than its row. */
  private timeRecorded(episodes: readonly Episode[], open: Episode, nowMs: Millis) {
    this.unrecorded.end(open.alert.id);

    const rowAgeMs = nowMs - Math.min(...open.rows.map(({ heardMs }) => heardMs));
    const lastedMs = Math.min(Math.abs(this.wallMs() - open.startMs), rowAgeMs + UNRECORDED_MS);
    return groupIncidents(episodes, open.startMs + lastedMs).at(-1);
  }

  private timeUnrecorded(alert: Problem, nowMs: Millis): Incident | undefined {
    const startMs = this.unrecorded.update(alert.id, nowMs);
    if (nowMs - startMs < UNRECORDED_MS) return undefined;
    return groupIncidents([{ alert, startMs, rows: [] }], nowMs).at(-1);
  }

  /** Returns one summary of the alerts of rules that ended before they could be sent. */
  private findMissed(outbox: Outbox, sent: Sent): News | undefined {
    const firing = new Set(this.listAlerts().map(({ id }) => id));
    const missed = [...outbox].flatMap(([id, episodes]) => {
      const periods = selectUnsent(episodes, sent);
      const alert = periods.at(-1)?.alert;
      if (!alert || firing.has(id) || episodes.some(isOpen)) return [];
      return this.isKnown(id, episodes, sent) ? [] : { id, alert, periods };
    });

    return buildNews("begun", missed, outbox, () => this.text.missed(missed, this.severity));
  }

  /** Returns the news about the announced alerts that have been gone for long enough. */
  private findAllClear(outbox: Outbox, sent: Sent, nowMs: Millis): News | undefined {
    const { alerts } = this.context.services;
    const firing = new Set(this.listAlerts().map(({ id }) => id));
    for (const id of firing) this.absences.end(id);

    const candidates = sent.topics.flatMap((id) => {
      if (firing.has(id)) return [];

      // There is no state if the alert's subject, such as a device, has been removed. If it exists,
      // a missing alert only counts if this Pi would know about the problem.
      const { kind, id: subjectId, type } = partsOfProblemId(id);
      const state = alerts.subject(kind, subjectId);
      if (state !== undefined && !state.canTell(type)) return [];

      const episodes = outbox.get(id) ?? [];
      const last = episodes.at(-1)?.alert;
      const { subject, room = "" } = state ?? last ?? {};
      const { text = type, figures = {} } = last ?? {};
      const isRemoved = !state || (last?.type === "rule" && !alerts.isStillWatched(last));
      const alert = { id, type, subject, room, text, figures, isRemoved };

      const incident = this.findIncident(episodes);
      const goneMs = nowMs - this.absences.update(id, nowMs);
      const quietMs = incident && !isRemoved ? incident.quietMs : 0;
      const endedMs = Math.abs(this.wallMs() - (incident?.endMs ?? 0));
      const waitMs = Math.max(QUIET_MS_MIN - goneMs, quietMs - endedMs);

      const unsent = selectUnsent(episodes, sent);
      const periods = episodes.filter(
        (one) => unsent.includes(one) || incident?.episodes.includes(one),
      );
      return { id, alert, periods, waitMs };
    });

    const due = gatherDue(candidates);
    return buildNews("ended", due, outbox, () => this.text.solved(due, this.severity));
  }

  private wallMs(): Millis {
    return this.context.services.nodes.time.nowMs();
  }
}

/** The episodes of each alert, oldest first, by the alert's ID. */
type Outbox = ReadonlyMap<string, readonly Episode[]>;

const isOpen = ({ endMs }: Episode) => endMs === undefined;
const fits = (topics: readonly string[], id: string) =>
  selectTopicsThatFit(topics, [id]).length > 0;
const receiptOf = oncePer((row: EpisodeRow) => Number.parseInt(hashOf(identify(row)), 36));
const listReceipts = (episodes: readonly Episode[]) =>
  episodes.flatMap(({ rows }) => rows.map(receiptOf));

/**
 * Rows of different Pis describe the same event, so one Pi's rows are enough. All of those need a
 * receipt, because they are separate events, which only overlap if the clock was set back.
 */
function wasSent({ rows }: Episode, { receipts }: Sent): boolean {
  const unsent = rows.filter((row) => !receipts.has(receiptOf(row)));
  return rows.some(({ origin }) => unsent.every((row) => row.origin !== origin));
}

/** Returns the unsent episodes of a rule. Other problems need no attention once they are over. */
function selectUnsent(episodes: readonly Episode[], sent: Sent): readonly Episode[] {
  return episodes.filter((episode) => isOfType(episode.alert, "rule") && !wasSent(episode, sent));
}

/** Returns the news that these alerts have begun or ended, or undefined if there are none. */
function buildNews(
  change: "begun" | "ended",
  alerts: readonly { readonly id: string }[],
  outbox: Outbox,
  content: NonNullable<News["content"]>,
): News | undefined {
  if (alerts.length === 0) return undefined;

  const ids = alerts.map(({ id }) => id);
  const receipts = listReceipts(ids.flatMap((id) => outbox.get(id) ?? []));
  return { begun: [], ended: [], [change]: ids, receipts, content };
}

/**
 * Returns the candidates that are due. Returns none while further ones will become due shortly, so
 * that they can all share one message.
 */
function gatherDue<T extends { readonly waitMs: Millis }>(candidates: readonly T[]): readonly T[] {
  const due = candidates.filter(({ waitMs }) => waitMs <= 0);
  const limitMs = Math.min(...due.map(({ waitMs }) => waitMs)) + GATHER_MS;
  return candidates.some(({ waitMs }) => waitMs > 0 && waitMs <= limitMs) ? [] : due;
}
