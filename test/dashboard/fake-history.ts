import type { HistoryQuery } from "#office/history/charts";
import type { History } from "#office/history/history";

/** A history whose values swing between 19.8 and 22.2. */
export async function wavyChart(ask: HistoryQuery) {
  const steps = Math.floor((ask.toMs - ask.fromMs) / ask.stepMs);
  const points = Array.from({ length: steps }, (_, at) => {
    const mean = 21 + Math.sin(at / 9);
    return { atMs: ask.fromMs + at * ask.stepMs, mean, min: mean - 0.2, max: mean + 0.2 };
  });
  return { ...ask, points };
}

/** The same for all rooms. */
export const wavyRooms: History["drawRooms"] = async (query, rooms, onRoom) => {
  for (const room of rooms) onRoom(room, (await wavyChart(query)).points);
  return true;
};
