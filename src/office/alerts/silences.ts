// A silence pauses the notifications of one alert for a period, as in Prometheus's Alertmanager.
// The alert stays visible, and the silence still applies if the alert is resolved and fires again.
// An acknowledgement only lasts for its incident, because no one is on the next one yet.

import { utf8 } from "#base/bytes/bytes";
import type { Millis } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { instant } from "#feature/fields";
import { nodesFeature } from "../nodes/feature.ts";
import { openEpisodes, resolvedEpisodes } from "./history/episodes.ts";
import { groupIncidents } from "./history/incidents.ts";
import type { SilenceDocument } from "./schemas.ts";
import { silenceTable } from "./tables.ts";

/** Returns a hash of 16 hexadecimal digits, for places where an alert's ID would be too long. */
export function shortenAlertId({ hash }: FeatureContext, id: string): string {
  return hash(utf8(id)).toHex().slice(0, 16);
}

/** Returns the silences that haven't expired, by the IDs of their alerts. */
export function findSilences(context: FeatureContext): ReadonlyMap<string, SilenceDocument> {
  const silences = new Map<string, SilenceDocument>();
  for (const { value, author } of silenceTable.rows(context.replica)) {
    const { alert, title, untilMs, note = null, acknowledgedMs } = value;
    const nowMs = context.use(nodesFeature).time.nowMs();
    if (untilMs <= nowMs) continue;

    const isAcknowledged = acknowledgedMs !== undefined;
    if (isAcknowledged && findIncidentStartMs(context, alert, nowMs) > acknowledgedMs) continue;

    const silence = { alert, title, until: instant(untilMs), note, by: author?.name ?? null };
    silences.set(alert, isAcknowledged ? { ...silence, acknowledged: true } : silence);
  }
  return silences;
}

/** Returns when an alert's latest incident began, or 0 if it has none. */
function findIncidentStartMs({ replica }: FeatureContext, id: string, nowMs: Millis): Millis {
  const resolved = resolvedEpisodes(replica).filter(({ alert }) => alert.id === id);
  const open = openEpisodes(replica).get(id);
  const episodes = [...resolved.toReversed(), ...(open ? [open] : [])];
  return groupIncidents(episodes, nowMs).at(-1)?.episodes[0]?.startMs ?? 0;
}
