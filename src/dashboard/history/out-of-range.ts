// Finds out how long each room was outside its comfort range. The History page uses the report's
// figures for this, so that both pages agree.

import type { Kind } from "#base/readings/kind";
import { DAY_MS } from "#base/time/time";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import type { OutOfRangeDocument } from "#office/report/schemas";
import { ACTIVITY_DAYS_MAX } from "#office/report/shared/period";
import { useRead } from "../connection/use-read.ts";

/**
 * For each measurement that the report covers, the figures that add up to the time out of range.
 */
const FIGURES: Partial<Record<Kind, readonly (keyof OutOfRangeDocument & `${string}_h`)[]>> = {
  temperature: ["too_warm_h", "too_cold_h"],
  co2: ["bad_air_h"],
};

/**
 * Loads the figures for a history's period. Returns the state of the request, and the function
 * `hoursIn`, which gives a room's hours out of range if they are known. The function itself is
 * undefined if there are no figures for this measurement or period.
 */
export function useHoursOutOfRange({ kind, from, to }: OfficeHistoryDocument) {
  const isTooLong = Date.parse(to) - Date.parse(from) > ACTIVITY_DAYS_MAX * DAY_MS;
  const figures = isTooLong ? undefined : FIGURES[kind];

  const path = `/v1/history/out-of-range?${new URLSearchParams({ from, to })}`;
  const read = useRead<readonly OutOfRangeDocument[]>(path, {
    isPaused: figures === undefined,
    keepsPrevious: true,
  });
  if (figures === undefined || read.data?.length === 0) return { read, hoursIn: undefined };

  const rooms = new Map(read.data?.map((row) => [row.room, row]));
  const hoursIn = (room: string) => {
    const known = figures.flatMap((figure) => rooms.get(room)?.[figure] ?? []);
    return known.length === 0 ? undefined : known.reduce((sum, hours) => sum + hours);
  };
  return { read, hoursIn };
}
