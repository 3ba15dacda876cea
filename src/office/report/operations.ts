// The API operations that return reports as JSON or CSV, and the past activity of rooms for charts.
// They can need a lot of memory, so `isCostly` limits how many of them run at the same time.

import { stringify } from "csv-stringify/sync";
import * as v from "valibot";
import { type Degrees, fromCelsius } from "#base/language/degrees";
import { textCell } from "#base/text/csv-cell";
import { toWholeMinutes } from "#base/time/period";
import { audienceOf } from "#feature/caller";
import type { FeatureContext } from "#feature/feature";
import { described, optionalField, temperatureUnitParameter, textParameter } from "#feature/fields";
import { type Encoded, type Operation, operation } from "#feature/operation";
import { PLACE_ANSWERS, placeParameters } from "#feature/place-filter";
import type { Span } from "../history/charts.ts";
import { csvFormat, refuseWhileFetching, wantsCsv } from "../history/csv-format.ts";
import { csvFile } from "../history/documents.ts";
import { historyFeature } from "../history/feature.ts";
import { chartPeriodFields, DEFAULT_SPAN_MS } from "../history/operations.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { knownRoom } from "../rooms/room-of-request.ts";
import { type PeriodQuery, parseSpan } from "../settings/period.ts";
import { addAlerts } from "./period-alerts.ts";
import type { Reports } from "./reports.ts";
import { activitySchema, outOfRangeSchema, type ReportDocument, reportSchema } from "./schemas.ts";
import { ACTIVITY_DAYS_MAX, PERIOD_PATTERN } from "./shared/period.ts";

const query = v.strictObject({
  period: optionalField(
    textParameter("last-week", PERIOD_PATTERN),
    "A week such as 2026-W51, a month such as 2026-12, or one of this-week, last-week, " +
      "this-month and last-month. Defaults to last-week.",
  ),
  ...placeParameters,
  temperature_unit: temperatureUnitParameter,
});
const spanQuery = v.strictObject(chartPeriodFields);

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
      return reports.activity(room, parseMinuteSpan(query, context));
    },
  }),
  operation({
    at: "GET /v1/history/out-of-range",
    isCostly: true,
    summary: "Get the hours that each room spent outside its comfort range, as in the report",
    query: v.strictObject({ ...spanQuery.entries, ...placeParameters }),
    returns: outOfRangeSchema,
    answers: {
      ...PLACE_ANSWERS,
      400: `The period is invalid, or longer than ${ACTIVITY_DAYS_MAX} days.`,
    },
    run: ({ query, context }, reports) =>
      reports.outOfRange(parseMinuteSpan(query, context), query),
  }),
  operation({
    at: "GET /v1/report",
    isCostly: true,
    summary: "Get a weekly or monthly report on room use, air quality, heating and energy",
    query,
    returns: reportSchema,
    offersCsv: true,
    answers: {
      200: "The report. With `Accept: text/csv`, the response waits until the report is ready.",
      ...PLACE_ANSWERS,
      503: "The CSV file would be incomplete, because this Pi is still fetching readings.",
    },
    run: async ({ query: { temperature_unit, ...reportQuery }, caller, context }, reports) => {
      // `soFar` only waits briefly, and returns the progress if the report isn't ready by then.
      if (!wantsCsv(caller)) {
        const report = await reports.soFar(reportQuery);
        return addAlerts(report, reportQuery, audienceOf(caller), context);
      }

      const { degrees } = csvFormat(context, temperature_unit);
      const report = await reports.complete(reportQuery);
      if (report.complete) return formatCsv(report, degrees);

      const span = [Date.parse(report.from), Date.parse(report.until)] as const;
      refuseWhileFetching(context.use(historyFeature), span);
      // The last readings may have arrived while the report was being computed.
      return formatCsv(await reports.complete(reportQuery), degrees);
    },
  }),
];

/** Returns the period of a request, in whole minutes. */
function parseMinuteSpan(period: PeriodQuery, context: FeatureContext): Span {
  const { fromMs, toMs } = parseSpan(period, context, DEFAULT_SPAN_MS);
  return toWholeMinutes(fromMs, toMs);
}

/**
 * Formats a report as CSV (RFC 4180), with one row for the office, each floor and each room.
 * Unknown values are left empty.
 */
function formatCsv(
  { period, complete, office, floors, rooms }: ReportDocument,
  degrees: Degrees,
): Encoded {
  const figures = Object.keys(office).filter((key) => key !== "heat_map");
  const columns = ["period", "level", "building", "floor", "room", "name", ...figures];
  const rows = Object.entries({ office: [office], floor: floors, room: rooms }).flatMap(
    ([level, levelRows]) =>
      levelRows.map((row): Record<string, unknown> => ({ ...row, period, level })),
  );

  // Temperature columns are converted to the requested unit.
  const formatNumber = (value: number, { column }: { readonly column?: number | string }) =>
    String(`${column}`.endsWith("_degc") ? +fromCelsius(value, degrees).toFixed(2) : value);
  // Turns a key such as "energy_kwh" into "energy (kWh)".
  const headingOf = (key: string) =>
    key
      .replace(/_degc$/, ` (deg${degrees})`)
      .replace(/_kwh$/, " (kWh)")
      .replace(/_h$/, " (h)");

  const text = stringify(rows, {
    columns: columns.map((key) => ({ key, header: headingOf(key) })),
    header: true,
    record_delimiter: "windows",
    cast: {
      number: formatNumber,
      boolean: String,
      string: (value, { header }) => (header ? value : textCell(value)),
    },
  });
  return csvFile(`report-${period}`, text, {
    headers: { "Watercooler-Complete": String(complete) },
  });
}
