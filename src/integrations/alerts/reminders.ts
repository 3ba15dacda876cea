// Repeats a critical alert every four hours, until it is resolved or silenced.
//
// Each notification destination has a replicated record with a list of strings ("topics"), which
// holds the IDs of the alerts that it was told about. The methods below get that list as
// `announced`. `News` is a message to send, with the topics to add to the list (`begun`) and to
// remove from it (`ended`).
//
// For each alert, this file adds a "mark" to the list: `reminder/HASH_OF_ALERT_ID/DUE_TIME`. When
// that time has passed, it sends a reminder and replaces the mark. Because the list is replicated,
// a restart or a failover neither repeats nor postpones a reminder.

import { hashOf } from "#base/text/room-name";
import { HOUR_MS, type Millis } from "#base/time/time";
import type { AlertDocument } from "#office/alerts/schemas";
import { type News, type NewsSource, type Sent, selectTopicsThatFit } from "../announcements.ts";
import type { IntegrationContext } from "../context.ts";
import type { AlertNews } from "./alert-news.ts";
import { AlertText } from "./alert-text.ts";

const REPEAT_MS = 4 * HOUR_MS;
const MARK_PREFIX = "reminder/";

export function isReminderMark(topic: string): boolean {
  return topic.startsWith(MARK_PREFIX);
}

/** Wraps the source of the ordinary alert messages, which never sees the marks. */
export class Reminders implements NewsSource {
  constructor(
    private readonly context: IntegrationContext,
    readonly news: AlertNews,
  ) {}

  listPast(topics: readonly string[]): readonly number[] {
    return this.news.listPast(topics);
  }

  next({ topics: announced, receipts }: Sent, nowMs: Millis): News | undefined {
    const news = this.news.next({ topics: withoutMarks(announced), receipts }, nowMs);
    if (news === undefined) return this.remind(announced);

    // Give each newly announced alert its first mark, and remove the marks of the alerts that have
    // ended.
    const begun = this.news.listSendable().filter(({ id }) => news.begun.includes(id));
    return {
      ...news,
      begun: [...news.begun, ...begun.map((alert) => this.upToDateMark(alert, announced))],
      ended: [...news.ended, ...news.ended.flatMap((id) => findMarks(announced, id))],
    };
  }

  /**
   * Returns a reminder for the announced alerts whose marks are out of date, and replaces the
   * marks.
   */
  private remind(announced: readonly string[]): News | undefined {
    const due = this.news
      .listSendable()
      .filter(
        (alert) =>
          announced.includes(alert.id) && !announced.includes(this.upToDateMark(alert, announced)),
      );
    if (due.length === 0) return undefined;

    // A reminder whose mark doesn't fit into the record would be sent again and again.
    const ended = due.flatMap(({ id }) => findMarks(announced, id));
    const remainingTopics = announced.filter((topic) => !ended.includes(topic));
    const marks = due.map((alert) => this.upToDateMark(alert, announced));
    const begun = selectTopicsThatFit(remainingTopics, marks);
    if (begun.length === 0) return undefined;

    const items = due.map((alert) => ({ alert }));
    const content = () => new AlertText(this.context).firing(items, "reminder");
    return { begun, ended, content };
  }

  /**
   * Returns the mark that an alert should have now, which differs from the stored one once a
   * reminder is due. It counts from the stored mark if there is one, because the alert's start time
   * can change, for example when a leak sensor dries for a moment.
   */
  private upToDateMark({ id, started_at }: AlertDocument, announced: readonly string[]): string {
    const [mark] = findMarks(announced, id).toSorted();
    const dueMs = Number(mark?.split("/").at(-1)) || Date.parse(started_at) + REPEAT_MS;
    const lateMs = this.context.services.nodes.time.nowMs() - dueMs;

    // Keep a due time that is less than two intervals ahead, because the Pis' clocks differ a
    // little. Otherwise, the time has passed or a clock was set far back, so move the mark by whole
    // intervals to the next time in the future.
    const isWaiting = lateMs < 0 && lateMs > -2 * REPEAT_MS;
    const intervalsToAdd = isWaiting ? 0 : Math.floor(lateMs / REPEAT_MS) + 1;
    return `${MARK_PREFIX}${hashOf(id)}/${dueMs + intervalsToAdd * REPEAT_MS}`;
  }
}

function withoutMarks(announced: readonly string[]): readonly string[] {
  return announced.filter((topic) => !isReminderMark(topic));
}

function findMarks(announced: readonly string[], id: string): readonly string[] {
  const prefix = `${MARK_PREFIX}${hashOf(id)}/`;
  return announced.filter((topic) => topic.startsWith(prefix));
}
