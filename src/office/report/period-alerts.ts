// Adds the critical alerts of its period to a report. They aren't part of the `ReportJob`, because
// callers share a job, whereas the alerts that someone may see depend on who they are.

import type { Audience } from "#base/problems/audience";
import type { FeatureContext, PlaceQuery } from "#feature/feature";
import { instant } from "#feature/fields";
import { selectRooms } from "#feature/place-filter";
import { alertsFeature } from "../alerts/feature.ts";
import { type Episode, findCompleteSinceMs } from "../alerts/history/episodes.ts";
import { isShownTo } from "../alerts/visibility.ts";
import type { ReportDocument } from "./schemas.ts";

/** Returns the report with the critical alerts that fired in its place and its period. */
export function addAlerts(
  report: ReportDocument,
  place: PlaceQuery,
  reader: Audience,
  context: FeatureContext,
): ReportDocument {
  const [fromMs, toMs] = [Date.parse(report.from), Date.parse(report.to)];
  const selected = selectRooms(place, context);
  const isListed = ({ alert }: Episode) =>
    alert.severity === "critical" &&
    (selected === undefined || selected.has(alert.room)) &&
    isShownTo(reader, alert);

  const names = new Map(report.rooms.map(({ room, name }) => [room, name]));
  const alerts = context
    .use(alertsFeature)
    .listEpisodes()
    .filter(isListed)
    .filter(({ startMs, endMs = Infinity }) => startMs < toMs && endMs > fromMs)
    .sort((left, right) => left.startMs - right.startMs)
    .map(({ alert, startMs, endMs }) => {
      // An episode has the name that its room had then, but a report uses today's names.
      const { subject } = alert;
      const name = subject.kind === "room" ? names.get(subject.id) : undefined;
      return {
        ...alert,
        subject: { ...subject, name: name ?? subject.name },
        started_at: instant(startMs),
        resolved_at: endMs === undefined ? null : instant(endMs),
      };
    });

  const completeSinceMs = findCompleteSinceMs(context.replica, "critical", isListed);
  return { ...report, alerts, alerts_complete: completeSinceMs <= fromMs };
}
