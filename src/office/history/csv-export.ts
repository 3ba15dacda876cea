// Exports the history as a CSV file (RFC 4180). A room, a device and all rooms have the same layout.
// The file is computed while it is being downloaded, so its size doesn't matter.

import { stringify } from "csv-stringify/sync";
import { fromCelsius } from "#base/language/degrees";
import { unitOf } from "#base/readings/kind";
import { textCell } from "#base/text/csv-cell";
import { SECOND_MS } from "#base/time/time";
import type { Encoded } from "#feature/operation";
import type { HistoryRow } from "./chart-steps.ts";
import type { HistoryQuery, Span } from "./charts.ts";
import { type CsvFormat, csvTime, refuseWhileFetching } from "./csv-format.ts";
import { csvFile } from "./documents.ts";
import type { History } from "./history.ts";
import { NO_ROOM } from "./readings.ts";

const HEADING = "time,room,kind,value,min,max,unit,duration_s,room_name,device\r\n";
/** No sensor has a finer resolution than four decimals. */
const PRECISION = 10_000;

/**
 * Returns a download with the rows of one room after another. `names` has the name of each room to
 * export, by its key. Throws `Refused` with 503 while this Pi is fetching readings of the period.
 */
export async function exportCsv(
  history: History,
  query: HistoryQuery,
  names: ReadonlyMap<string, string>,
  format: CsvFormat,
): Promise<Encoded> {
  const span: Span = [query.fromMs, query.toMs];
  await history.fetchOpenHours(query);
  refuseWhileFetching(history, span);

  async function* writeRows() {
    for (const [room, name] of names) {
      const formatRow = createRowFormatter({ ...query, room }, name, format);
      for await (const rows of history.rows({ ...query, room })) yield rows.map(formatRow).join("");
    }
  }

  // Readings that only an offline Pi has may never arrive, so they don't prevent an export.
  const headers = { "Watercooler-Complete": String(history.isComplete(span)) };
  const fileName = `${query.room ?? query.device ?? "rooms"}-${query.kind}`;
  return csvFile(fileName, HEADING, { headers, rest: writeRows() });
}

/** Prepares the cells that all rows of a room share, because a file can have millions of rows. */
function createRowFormatter({ room, device, kind }: HistoryQuery, name: string, format: CsvFormat) {
  const [key, label] = room === NO_ROOM ? [] : [room, name];
  const subject = stringify([[key, kind]], { eof: false });
  const labels = stringify([[label, device]], { eof: false, cast: { string: textCell } });

  const isTemperature = unitOf(kind) === "degC";
  const unit = isTemperature ? `deg${format.degrees}` : unitOf(kind);
  const convert = (value: number) => {
    const converted = isTemperature ? fromCelsius(value, format.degrees) : value;
    return Math.round(converted * PRECISION) / PRECISION;
  };

  return ({ atMs, mean, min, max, coveredMs }: HistoryRow) => {
    const figures = `${convert(mean)},${convert(min)},${convert(max)}`;
    const durationS = Math.ceil(coveredMs / SECOND_MS);
    return `${csvTime(atMs, format)},${subject},${figures},${unit},${durationS},${labels}\r\n`;
  };
}
