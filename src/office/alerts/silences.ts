// A silence pauses the notifications of one alert for a period, as in Prometheus's Alertmanager.
// The alert stays visible, and the silence still applies if the alert is resolved and fires again.

import { toHex, utf8 } from "#base/bytes/bytes";
import type { FeatureContext } from "#feature/feature";
import { instant } from "#feature/fields";
import { nodesFeature } from "../nodes/feature.ts";
import type { SilenceDocument } from "./schemas.ts";
import { silenceTable } from "./tables.ts";

/** Returns a hash of 16 hexadecimal digits, for places where an alert's ID would be too long. */
export function shortenAlertId({ hash }: FeatureContext, id: string): string {
  return toHex(hash(utf8(id))).slice(0, 16);
}

/** Returns the silences that haven't expired, by the IDs of their alerts. */
export function findSilences(context: FeatureContext): ReadonlyMap<string, SilenceDocument> {
  const silences = new Map<string, SilenceDocument>();
  for (const { value, author } of silenceTable.rows(context.replica)) {
    const { alert, title, untilMs, note = null, isAcknowledged } = value;
    if (untilMs <= context.use(nodesFeature).time.nowMs()) continue;

    const silence = { alert, title, until: instant(untilMs), note, by: author?.name ?? null };
    silences.set(alert, isAcknowledged ? { ...silence, acknowledged: true } : silence);
  }
  return silences;
}
