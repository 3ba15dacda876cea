// Repeats a critical alert every four hours, until it is resolved or silenced.
//
// The time since an alert's start is divided into rounds of four hours. Next to the alert's ID, the
// destination's record has a mark with the last round in which the alert was sent. The record is
// replicated, so a restart or a failover neither repeats nor postpones a reminder.

import { hashOf } from "#base/text/room-name";
import { HOUR_MS, type Millis } from "#base/time/time";
import type { AlertDocument } from "#office/alerts/schemas";
import { type AnnouncerRole, fitting, type News, type NewsSource } from "../announcements.ts";
import type { IntegrationContext } from "../context.ts";
import type { AlertNews } from "./alert-news.ts";
import { AlertText } from "./alert-text.ts";

const REPEAT_MS = 4 * HOUR_MS;
const MARK = "round/";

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
      begun: [...news.begun, ...begun.map((alert) => this.markOf(alert))],
      ended: [...news.ended, ...news.ended.flatMap((id) => findMarks(told, id))],
    };
  }

  private remind(told: readonly string[]): News | undefined {
    const due = this.news.listSendable().filter((alert) => {
      const rounds = findMarks(told, alert.id).map((mark) => Number(mark.split("/").at(-1)));
      const round = this.roundOf(alert);
      return told.includes(alert.id) && round > 0 && !rounds.includes(round);
    });
    if (due.length === 0) return undefined;

    // A reminder whose mark doesn't fit into the record would be sent again and again.
    const ended = due.flatMap(({ id }) => findMarks(told, id));
    const kept = told.filter((topic) => !ended.includes(topic));
    const marks = due.map((alert) => this.markOf(alert));
    const begun = fitting(kept, marks);
    if (begun.length === 0) return undefined;

    const content = () => {
      const text = new AlertText(this.context).alert(due, "reminder");
      const causes = due.map(({ id }) => id);
      return { type: "alert", severity: "critical", text, causes } as const;
    };
    return { begun, ended, content };
  }

  private roundOf({ started_at }: AlertDocument): number {
    const nowMs = this.context.services.nodes.time.nowMs();
    return Math.max(0, Math.floor((nowMs - Date.parse(started_at)) / REPEAT_MS));
  }

  private markOf(alert: AlertDocument): string {
    return `${MARK}${hashOf(alert.id)}/${this.roundOf(alert)}`;
  }
}

function withoutMarks(told: readonly string[]): readonly string[] {
  return told.filter((topic) => !isReminderMark(topic));
}

function findMarks(told: readonly string[], id: string): readonly string[] {
  const prefix = `${MARK}${hashOf(id)}/`;
  return told.filter((topic) => topic.startsWith(prefix));
}
