import { useEffect, useState } from "preact/hooks";
import type { Kind } from "#base/readings/kind";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import type { OutOfRangeDocument } from "#office/report/schemas";
import { apiFetch, resultOf } from "../connection/requests.ts";

/** The figures of the report that add up to the time out of range, for the kinds that have any. */
const FIGURES: Partial<Record<Kind, readonly (keyof OutOfRangeDocument & `${string}_h`)[]>> = {
  temperature: ["too_warm_h", "too_cold_h"],
  co2: ["bad_air_h"],
};

/**
 * Loads the report's figures for the period of a history. Returns a function that gives a room's
 * hours out of range if they are known, or undefined if this kind or period has no such figures.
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
      setRooms(new Map(found.map((one) => [one.room, one])));
    });
    return () => abort.abort();
  }, [figures, from, to]);

  if (figures === undefined || rooms?.size === 0) return undefined;
  return (room: string) => {
    const known = figures.flatMap((figure) => rooms?.get(room)?.[figure] ?? []);
    return known.length === 0 ? undefined : known.reduce((sum, hours) => sum + hours);
  };
}
