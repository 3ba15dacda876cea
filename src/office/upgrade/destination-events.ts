// Migrates the `events` setting of notification destinations, such as a Slack channel. In version
// 0.5.0, it listed "advice" and "alerts". It now lists severities.

import { ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { isMapping } from "#base/settings/values";
import type { FeatureContext } from "#feature/feature";
import { settingsTable } from "../settings/tables.ts";

const EVENTS_KEY = /^notifications\.[^.]+\.events$/;

const SEVERITIES_BY_EVENT = new Map<unknown, readonly string[]>([
  ["advice", ["info"]],
  ["alerts", ["critical", "warning"]],
]);

/**
 * Converts the stored destinations. It writes with `setFallback`, so that the converted value loses
 * to any change that a person makes on another Pi at the same time.
 */
export function convertStoredEvents(context: FeatureContext): Result<void, WriteRefusal> {
  for (const { key, value } of settingsTable.rows(context.replica)) {
    const events = EVENTS_KEY.test(key) && convertEvents(value.value);
    if (!events) continue;

    const written = settingsTable.setFallback(context, key, { value: events });
    if (!written.ok) return written;
  }
  return ok(undefined);
}

/** Converts the section `notifications` of an exported file, in place. */
export function convertExportedEvents(notifications: unknown): void {
  for (const destination of Object.values(Object(notifications))) {
    const events = isMapping(destination) && convertEvents(destination.events);
    if (events) Object.assign(destination, { events });
  }
}

/** Returns undefined if there is nothing to convert. */
function convertEvents(events: unknown): unknown[] | undefined {
  if (!Array.isArray(events)) return undefined;
  if (!events.some((event) => SEVERITIES_BY_EVENT.has(event))) return undefined;

  return [...new Set(events.flatMap((event) => SEVERITIES_BY_EVENT.get(event) ?? [event]))];
}
