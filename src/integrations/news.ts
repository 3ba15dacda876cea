// Decides when the weekly report is due. The file also has two helpers for `alerts/`, which makes
// the same decision for alerts.
//
// Each notification destination has a replicated record of the "topics" that it has been sent
// (`announced`). A `NewsSource` is polled with that list. It returns the topics to add (`begun`)
// and to remove (`ended`), and the message to send (`content`).

import { LASTING_MS } from "#base/problems/problem-types";
import { CLOCK_SET_S, DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { localDate, localTime } from "#base/time/week";
import { officeWallMs } from "#office/nodes/office-clock";
import type { NewsSource } from "./announcements.ts";
import type { IntegrationContext } from "./context.ts";
import { sanitiseLine } from "./notifier.ts";

/** The report is due this long after the start of Monday, in the office's time zone. */
const REPORT_TIME_OF_DAY_MS = 8 * HOUR_MS;
/** The number of reports to remember, in case the clocks jump back. */
const REPORTS_MAX = 8;
/** From this day on, too little of the week is left for a report. Monday is 0. */
const SATURDAY = 5;

/** Measures how long conditions have been true. Interruptions of up to a minute are ignored. */
export class Conditions {
  private readonly seen = new Map<string, { sinceMs: Millis; lastMs: Millis }>();

  /** Records that a condition is true now, and returns the time at which it became true. */
  update(condition: string, nowMs: Millis): Millis {
    for (const [key, { lastMs }] of this.seen) if (nowMs - lastMs > MINUTE_MS) this.end(key);

    const sinceMs = this.seen.get(condition)?.sinceMs ?? nowMs;
    this.seen.set(condition, { sinceMs, lastMs: nowMs });
    return sinceMs;
  }

  end(key: string): void {
    this.seen.delete(key);
  }
}

/**
 * Creates the source of the weekly report, which is sent on Monday morning, or as soon afterwards
 * as a Pi is running. A report's topic is the date of the Monday on which it is due.
 */
export function reportNews(context: IntegrationContext): NewsSource {
  const { office, nodes, report } = context.services;
  const due = new Conditions();
  const content = async () => {
    const text = (await report.summary()).split("\n").map(sanitiseLine).join("\n");
    return { type: "report", text } as const;
  };

  const next: NewsSource["next"] = ({ topics: announced }, nowMs) => {
    // Forget the oldest reports. News without `content` updates the record, but sends nothing.
    if (announced.length > REPORTS_MAX)
      return { begun: [], ended: announced.slice(0, -REPORTS_MAX) };

    // Wait until the clock has been set.
    const wallMs = officeWallMs(context);
    if (wallMs < CLOCK_SET_S * SECOND_MS) return undefined;

    // `localMs` is already shifted to the office's time zone, so it is read as UTC.
    const localMs = localDate(office.zone(), wallMs).getTime();
    const { weekday, minute } = localTime("UTC", localMs);
    const dateOf = (day: number) => localTime("UTC", localMs + (day - weekday) * DAY_MS).date;
    const monday = dateOf(0);

    // If this Pi can't reach most of the office, the other Pis may have sent the report. Give them
    // a day to come back with their record.
    const dueMs = REPORT_TIME_OF_DAY_MS + (nodes.isInSmallerPart() ? DAY_MS : 0);
    const sinceMondayMs = weekday * DAY_MS + minute * MINUTE_MS;
    if (announced.includes(monday) || sinceMondayMs < dueMs) return undefined;

    // A destination without any topics is new, and may belong to a new office with nothing to
    // report. So mark the past week's report as sent, without sending it. At the weekend, do the
    // same for next Monday's report.
    if (announced.length === 0) {
      return { begun: weekday < SATURDAY ? [monday] : [monday, dateOf(7)], ended: [] };
    }

    // Wait until the report has been due for a few minutes (`LASTING_MS`), because after a power
    // cut, the other Pis and the correct time arrive late.
    const dueSinceMs = due.update(monday, nowMs);
    if (nowMs - dueSinceMs < LASTING_MS) return undefined;
    return { begun: [monday], ended: [], content };
  };
  return { next };
}

/** Whether a value passes a filter. An empty filter allows all values. */
export function isAmong(filter: readonly string[], value: string): boolean {
  return filter.length === 0 || filter.includes(value);
}
