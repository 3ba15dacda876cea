// Repeats a critical alert every four hours, until it is resolved or silenced.
//
// Next to the alert's ID, the destination's record has a mark with the time of the next reminder.
// The record is replicated, so a restart or a failover neither repeats nor postpones a reminder.

import { hashOf } from "#base/text/room-name";
import { HOUR_MS, type Millis } from "#base/time/time";
import type { AlertDocument } from "#office/alerts/schemas";
import {
  type AnnouncerRole,
  type News,
  type NewsSource,
  selectTopicsThatFit,
} from "../announcements.ts";
import type { IntegrationContext } from "../context.ts";
import type { AlertNews } from "./alert-news.ts";
import { AlertText } from "./alert-text.ts";

const REPEAT_MS = 4 * HOUR_MS;
const MARK = "reminder/";

export function isReminderMark(topic: string): boolean {
  return topic.startsWith(MARK);
}

export class Reminders implements NewsSource {
  constructor(
    private readonly context: IntegrationContext,
    private readonly news: AlertNews,
  ) {}

  watch(told: readonly string[], nowMs: Millis, role: AnnouncerRole): void {
    this.news.watch(withoutMarks(told), nowMs, role);
  }

  next(told: readonly string[], nowMs: Millis): News | undefined {
    const news = this.news.next(withoutMarks(told), nowMs);
    if (news === undefined) return this.remind(told);

    const begun = this.news.listSendable().filter(({ id }) => news.begun.includes(id));
    return {
      ...news,
      begun: [...news.begun, ...begun.map((alert) => this.markOf(alert, told))],
      ended: [...news.ended, ...news.ended.flatMap((id) => findMarks(told, id))],
    };
  }

  private remind(told: readonly string[]): News | undefined {
    const due = this.news
      .listSendable()
      .filter((alert) => told.includes(alert.id) && !told.includes(this.markOf(alert, told)));
    if (due.length === 0) return undefined;

    // A reminder whose mark doesn't fit into the record would be sent again and again.
    const ended = due.flatMap(({ id }) => findMarks(told, id));
    const kept = told.filter((topic) => !ended.includes(topic));
    const marks = due.map((alert) => this.markOf(alert, told));
    const begun = selectTopicsThatFit(kept, marks);
    if (begun.length === 0) return undefined;

    const content = () => {
      const text = new AlertText(this.context).alert(due, "reminder");
      const causes = due.map(({ id }) => id);
      return { type: "alert", severity: "critical", text, causes } as const;
    };
    return { begun, ended, content };
  }

  /**
   * Returns the mark that an alert should have now. An existing mark sets the rhythm, because a
   * sensor that dries for a moment gives its alert a new start time.
   */
  private markOf({ id, started_at }: AlertDocument, told: readonly string[]): string {
    const [mark] = findMarks(told, id).toSorted();
    const dueMs = Number(mark?.split("/").at(-1)) || Date.parse(started_at) + REPEAT_MS;
    const lateMs = this.context.services.nodes.time.nowMs() - dueMs;

    // The Pis' clocks differ a little, so only a clock that was set far back moves a mark back.
    const isWaiting = lateMs < 0 && lateMs > -2 * REPEAT_MS;
    const rounds = isWaiting ? 0 : Math.floor(lateMs / REPEAT_MS) + 1;
    return `${MARK}${hashOf(id)}/${dueMs + rounds * REPEAT_MS}`;
  }
}

function withoutMarks(told: readonly string[]): readonly string[] {
  return told.filter((topic) => !isReminderMark(topic));
}

function findMarks(told: readonly string[], id: string): readonly string[] {
  const prefix = `${MARK}${hashOf(id)}/`;
  return told.filter((topic) => topic.startsWith(prefix));
}
