// Finds out how long each room was outside its comfort range. The History page uses the report's
// figures for this, so that both pages agree.

import { DAY_MS } from "#base/time/time";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import type { OutOfRangeDocument } from "#office/report/schemas";
import { COUNTED_LIMITS, limitSentences } from "#office/report/shared/limits";
import { ACTIVITY_DAYS_MAX } from "#office/report/shared/period";
import { useRead } from "../connection/use-read.ts";
import { useLocale } from "../texts/locale.ts";

/**
 * Loads the figures for a history's period. Returns the state of the request, and the function
 * `hoursIn`, which gives a room's hours out of range if they are known. The function itself is
 * undefined if there are no figures for this measurement or period. `limits` states the limits.
 */
export function useHoursOutOfRange(history: OfficeHistoryDocument, spanS: number) {
  const { kind, to } = history;
  // The history begins with a whole step, so it is slightly longer than the chosen period.
  const from = new Date(Date.parse(to) - spanS * 1_000).toISOString();
  const { format } = useLocale();
  const isTooLong = Date.parse(to) - Date.parse(from) > ACTIVITY_DAYS_MAX * DAY_MS;
  const counted = isTooLong ? [] : COUNTED_LIMITS.filter((limit) => limit.kind === kind);

  const path = `/v1/history/out-of-range?${new URLSearchParams({ from, to })}`;
  const read = useRead<OutOfRangeDocument>(path, {
    isPaused: counted.length === 0,
    keepsPrevious: true,
  });
  if (counted.length === 0 || read.data?.rooms?.length === 0) return { read, hoursIn: undefined };

  const rooms = new Map(read.data?.rooms?.map((row) => [row.room, row]));
  const hoursIn = (room: string) => {
    const known = counted.flatMap(({ figure }) => rooms.get(room)?.[figure] ?? []);
    return known.length === 0 ? undefined : known.reduce((sum, hours) => sum + hours);
  };
  const shown = history.rooms.flatMap(({ room }) => rooms.get(room) ?? []);
  return { read, hoursIn, limits: limitSentences(shown, format, counted).join(" ") };
}
