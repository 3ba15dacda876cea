// Finds out how long each room was outside its comfort range. The History page uses the report's
// figures for this, so that both pages agree.

import { useEffect, useState } from "preact/hooks";
import type { Kind } from "#base/readings/kind";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import type { OutOfRangeDocument } from "#office/report/schemas";
import { apiFetch, resultOf } from "../connection/requests.ts";

/**
 * For each measurement that the report covers, the figures that add up to the time out of range.
 */
const FIGURES: Partial<Record<Kind, readonly (keyof OutOfRangeDocument & `${string}_h`)[]>> = {
  temperature: ["too_warm_h", "too_cold_h"],
  co2: ["bad_air_h"],
};

/**
 * Loads the figures for a history's period, and returns a function that gives a room's hours out of
 * range, if they are known. Returns undefined instead if there are no figures for this measurement
 * or period.
 */
export function useHoursOutOfRange({ kind, from, to }: OfficeHistoryDocument) {
  const [rooms, setRooms] = useState<ReadonlyMap<string, OutOfRangeDocument>>();
  const figures = FIGURES[kind];

  useEffect(() => {
    if (figures === undefined) return;

    const abort = new AbortController();
    const path = `/v1/history/out-of-range?${new URLSearchParams({ from, to })}`;
    void resultOf(apiFetch(path, { method: "GET", signal: abort.signal })).then((result) => {
      if (!result.ok) return;

      const found = result.document as readonly OutOfRangeDocument[];
      setRooms(new Map(found.map((row) => [row.room, row])));
    });
    return () => abort.abort();
  }, [figures, from, to]);

  if (figures === undefined || rooms?.size === 0) return undefined;
  return (room: string) => {
    const known = figures.flatMap((figure) => rooms?.get(room)?.[figure] ?? []);
    return known.length === 0 ? undefined : known.reduce((sum, hours) => sum + hours);
  };
}
