// When the weekly report is due. Alerts are in `alerts/`.

import { LASTING_MS } from "#base/problems/problem-types";
import { CLOCK_SET_S, DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { localDate, localTime } from "#base/time/week";
import { officeWallMs } from "#office/nodes/office-clock";
import type { NewsSource } from "./announcements.ts";
import type { IntegrationContext } from "./context.ts";
import { harmless } from "./notifier.ts";

/** The report is due so long after the start of Monday. */
const REPORT_MS = 8 * HOUR_MS;
/** The number of reports to remember, in case the clocks jump back. */
const REPORTS_MAX = 8;
/** From this day on, too little of the week is left for a report. Monday is 0. */
const SATURDAY = 5;

/** Measures for how long conditions have been true. A gap of up to a minute does not count. */
export class Conditions {
  private readonly seen = new Map<string, { sinceMs: Millis; lastMs: Millis }>();

  /** Notes the conditions that are true now. Returns since when each of them is. */
  update(keys: readonly string[], nowMs: Millis): ReadonlyMap<string, Millis> {
    for (const [key, { lastMs }] of this.seen) if (nowMs - lastMs > MINUTE_MS) this.end(key);
    const since = new Map(keys.map((key) => [key, this.seen.get(key)?.sinceMs ?? nowMs]));
    for (const [key, sinceMs] of since) this.seen.set(key, { sinceMs, lastMs: nowMs });
    return since;
  }

  end(key: string): void {
    this.seen.delete(key);
  }
}

/** The summary of the last week, on Monday morning or as soon after it as a Pi runs. */
export function reportNews(context: IntegrationContext): NewsSource {
  const { office, nodes, report } = context.services;
  const due = new Conditions();
  const content = async () => {
    const text = (await report.summary()).split("\n").map(harmless).join("\n");
    return { type: "report", text } as const;
  };
  const next: NewsSource["next"] = (told, nowMs) => {
    if (told.length > REPORTS_MAX) return { begun: [], ended: told.slice(0, -REPORTS_MAX) };
    const wallMs = officeWallMs(context);
    if (wallMs < CLOCK_SET_S * SECOND_MS) return undefined;
    const localMs = localDate(office.zone(), wallMs).getTime();
    const { weekday, minute } = localTime("UTC", localMs);
    const dateOf = (day: number) => localTime("UTC", localMs + (day - weekday) * DAY_MS).date;
    const monday = dateOf(0);
    // The other Pis may be cut off and not dead. They have a day to come back with their record.
    const dueMs = REPORT_MS + (nodes.isInSmallerPart() ? DAY_MS : 0);
    if (told.includes(monday) || weekday * DAY_MS + minute * MINUTE_MS < dueMs) return undefined;
    // The office may be as new as the destination, so that gets no report of a week that is over.
    if (told.length === 0) {
      return { begun: weekday < SATURDAY ? [monday] : [monday, dateOf(7)], ended: [] };
    }
    // After a power cut, the other Pis and the right time come a little later.
    if (nowMs - (due.update([monday], nowMs).get(monday) ?? nowMs) < LASTING_MS) return undefined;
    return { begun: [monday], ended: [], content };
  };
  return { next };
}

/** An empty list means all. */
export function isAmong(chosen: readonly string[], one: string): boolean {
  return chosen.length === 0 || chosen.includes(one);
}
