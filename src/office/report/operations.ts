// The API operations that return reports as JSON or CSV, and the past activity of rooms for charts.

import { stringify } from "csv-stringify/sync";
import * as v from "valibot";
import { type Degrees, fromCelsius } from "#base/language/degrees";
import { textCell } from "#base/text/csv-cell";
import { MINUTE_MS, type Millis } from "#base/time/time";
import { described, list, optionalField, textParameter } from "#feature/fields";
import { type Encoded, type Operation, operation } from "#feature/operation";
import type { Span } from "../history/charts.ts";
import { csvFormat, degreesParameter } from "../history/csv-format.ts";
import { csvFile } from "../history/documents.ts";
import { chartQuery, spanOfQuery } from "../history/operations.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { knownRoom } from "../rooms/room-of-request.ts";
import type { Reports } from "./reports.ts";
import { activitySchema, outOfRangeSchema, type ReportDocument, reportSchema } from "./schemas.ts";
import { ACTIVITY_DAYS_MAX, PERIOD_PATTERN } from "./shared/period.ts";

const query = v.strictObject({
  period: optionalField(
    textParameter("last-week", PERIOD_PATTERN),
    "A week such as 2026-W51, a month such as 2026-12, or one of this-week, last-week, " +
      "this-month and last-month. Defaults to last-week.",
  ),
  floor: optionalField(
    textParameter("2"),
    "Only include the rooms on this floor. If several buildings have a floor with this name, " +
      "use BUILDING/FLOOR.",
  ),
});
const spanQuery = v.pick(chartQuery, ["from", "to"]);
const answers = {
  200: "The report.",
  404: "The floor doesn't exist.",
  409: "Several buildings have a floor with this name.",
};

export const reportOperations: readonly Operation<Reports>[] = [
  operation({
    at: "GET /v1/history/activity",
    isCostly: true,
    summary:
      "Get a room's past targets and comfort range, and when it was heated, cooled and in use",
    query: v.strictObject({
      room: described(textParameter("meeting-room"), "The key or name of a room."),
      ...spanQuery.entries,
    }),
    returns: activitySchema,
    answers: {
      200:
        `The room's activity. For periods longer than ${ACTIVITY_DAYS_MAX} days, only the ` +
        "comfort range is included.",
      404: "The room doesn't exist.",
    },
    run: ({ query, context }, reports) => {
      const room = knownRoom(query.room, context.use(roomsFeature));
      return reports.activity(room, parseMinuteSpan(query, context.clock.wallMs()));
    },
  }),
  operation({
    at: "GET /v1/history/out-of-range",
    isCostly: true,
    summary: "Get the hours that each room spent outside its comfort range, as in the report",
    query: spanQuery,
    returns: list(outOfRangeSchema),
    answers: {
      200: `The rooms. The list is empty for periods longer than ${ACTIVITY_DAYS_MAX} days.`,
    },
    run: ({ query, context }, reports) =>
      reports.outOfRange(parseMinuteSpan(query, context.clock.wallMs())),
  }),
  operation({
    at: "GET /v1/report",
    isCostly: true,
    summary: "Get a weekly or monthly report on room use, air quality, heating and energy",
    query,
    returns: reportSchema,
    answers,
    run: ({ query }, reports) => reports.soFar(query),
  }),
  operation({
    at: "GET /v1/report.csv",
    isCostly: true,
    summary: "Download a report as CSV, waiting for it to be generated if necessary",
    query: v.strictObject({ ...query.entries, degrees: degreesParameter }),
    returns: "text/csv",
    answers,
    run: async ({ query: { degrees, ...reportQuery }, context }, reports) =>
      formatCsv(await reports.complete(reportQuery), csvFormat(context, degrees).degrees),
  }),
];

/** Returns the period of a request, extended to whole minutes. */
function parseMinuteSpan(period: v.InferOutput<typeof spanQuery>, nowMs: Millis): Span {
  const { fromMs, toMs } = spanOfQuery(period, nowMs);
  return [Math.floor(fromMs / MINUTE_MS) * MINUTE_MS, Math.ceil(toMs / MINUTE_MS) * MINUTE_MS];
}

/**
 * Formats a report as CSV (RFC 4180), with one row for the office, each floor and each room.
 * Unknown values are left empty.
 */
function formatCsv({ period, office, floors, rooms }: ReportDocument, degrees: Degrees): Encoded {
  const figures = Object.keys(office).filter((key) => key !== "heat_map");
  const columns = ["period", "level", "building", "floor", "room", "name", ...figures];
  const rows = Object.entries({ office: [office], floor: floors, room: rooms }).flatMap(
    ([level, levelRows]) =>
      levelRows.map((row): Record<string, unknown> => ({ ...row, period, level })),
  );

  const number = (value: number, { column }: { readonly column?: number | string }) =>
    String(`${column}`.endsWith("_degc") ? +fromCelsius(value, degrees).toFixed(2) : value);
  const unit = `_deg${degrees.toLowerCase()}`;

  const text = stringify(rows, {
    columns: columns.map((key) => ({ key, header: key.replace("_degc", unit) })),
    header: true,
    record_delimiter: "windows",
    // Excel needs the byte order mark to read UTF-8.
    bom: true,
    cast: {
      number,
      boolean: String,
      string: (value, { header }) => (header ? value : textCell(value)),
    },
  });
  return csvFile(`report-${period}`, text);
}
