// Turns the critical alerts of a report into sentences for the dashboard, the command line and the
// weekly summary.

import { groupBy } from "#base/group-by";
import type { Formats } from "#base/language/formats";
import { textsIn } from "#base/language/translate";
import { localDate } from "#base/time/week";
import { problemTitle } from "../../alerts/shared/title.ts";
import type { ReportAlert, ReportDocument } from "../schemas.ts";

export type ReportedAlerts = Pick<ReportDocument, "alerts" | "alerts_complete" | "time_zone">;

/**
 * Returns a sentence for each alert, however often it fired, and says if alerts may be missing.
 * Beyond `countMax`, alerts are only counted. The rarest messages come first, so that frost in a
 * hundred rooms can't hide a leak.
 */
export function alertSentences(
  { alerts = [], alerts_complete, time_zone }: ReportedAlerts,
  formats: Formats,
  countMax = Infinity,
): string[] {
  const t = textsIn(formats.language, "findings");
  const timeOf = (time: string) => {
    const local = localDate(time_zone, Date.parse(time));
    return `${formats.date(local, "digits")} ${formats.time(local)}`;
  };

  const byMessage = groupBy(alerts, ({ type, figures }) => `${type} ${figures.say}`);
  const rarestFirst = [...byMessage.values()].sort((left, right) => left.length - right.length);
  const byTitle = groupBy(rarestFirst.flat(), (alert) => problemTitle(alert, formats.language));

  const sentences = [...byTitle].map(([title, episodes]) => {
    const { count, start, end } = mergeEpisodes(episodes);
    // A title has no full stop, but a rule's message can end with another mark.
    const sentence = /[!?…]$/.test(title) ? title : `${title}.`;
    const values = { sentence, count, from: timeOf(start) };
    if (end === null) return t("alerts.firing", values);
    return t("alerts.resolved", { ...values, to: timeOf(end) });
  });

  const omitted = sentences.splice(countMax).length;
  if (omitted > 0) sentences.push(t("alerts.more", { count: omitted }));
  if (alerts_complete === false) sentences.push(t("alerts.dropped"));
  return sentences;
}

/**
 * Returns how often an alert fired, when it first started and when it last ended. Two sensors in one
 * room can raise the same alert at the same time, which counts once.
 */
function mergeEpisodes(oldestFirst: readonly ReportAlert[]) {
  const start = oldestFirst[0]?.started_at ?? "";
  let count = 0;
  let endMs = -Infinity;
  for (const { started_at, resolved_at } of oldestFirst) {
    if (Date.parse(started_at) >= endMs) count += 1;
    endMs = Math.max(endMs, resolved_at === null ? Infinity : Date.parse(resolved_at));
  }
  return { count, start, end: endMs === Infinity ? null : new Date(endMs).toISOString() };
}
