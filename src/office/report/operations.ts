import { stringify } from "csv-stringify/sync";
import * as v from "valibot";
import { PERIOD_PATTERN } from "../../base/time/period.ts";
import { optionalField, textParameter } from "../../feature/fields.ts";
import { Encoded, type Operation, operation } from "../../feature/operation.ts";
import type { Reports } from "./feature.ts";
import { type ReportDocument, reportSchema } from "./schemas.ts";

const query = v.strictObject({
  period: optionalField(
    textParameter("last-week", PERIOD_PATTERN),
    "A week such as 2026-W51, a month such as 2026-12, this-week, last-month or this-month. " +
      "Default: last-week.",
  ),
  floor: optionalField(textParameter("2"), "Only the rooms of this floor."),
});
const answers = {
  200: "The report.",
  404: "Unknown floor.",
  429: "Too many reports are being computed.",
};

export const reportOperations: readonly Operation<Reports>[] = [
  operation({
    at: "GET /v1/report",
    summary: "Use, air, heating and energy of all rooms in a week or month",
    query,
    returns: reportSchema,
    answers,
    run: ({ query }, reports) => reports.soFar(query),
  }),
  operation({
    at: "GET /v1/report.csv",
    summary: "The report as CSV. The answer waits until it is computed",
    query,
    returns: "text/csv",
    answers,
    run: async ({ query }, reports) => csv(await reports.complete(query)),
  }),
];

/** CSV (RFC 4180) with a row for the office, each floor and each room. Unknown cells are empty. */
function csv({ period, office, floors, rooms }: ReportDocument): Encoded {
  const figures = Object.keys(office).filter((key) => key !== "heat_map");
  const columns = ["period", "level", "building", "floor", "room", "name", ...figures];
  const rows = Object.entries({ office: [office], floor: floors, room: rooms }).flatMap(
    ([level, some]) => some.map((row): Record<string, unknown> => ({ ...row, period, level })),
  );

  const text = stringify(rows, {
    columns,
    header: true,
    record_delimiter: "windows",
    // Excel needs the byte order mark to read UTF-8.
    bom: true,
    cast: { boolean: String, string: (value, { header }) => (header ? value : textCell(value)) },
  });
  const headers = { "Content-Disposition": `attachment; filename="report-${period}.csv"` };
  return new Encoded("text/csv; charset=utf-8; header=present", text, { headers });
}

/**
 * An apostrophe keeps a spreadsheet from running a name as a formula. Where cells end at
 * semicolons, a formula could also begin after one, which the option `escape_formulas` misses.
 * The floor -1 is only a number.
 */
function textCell(text: string) {
  if (/^-?\d+$/.test(text)) return text;
  return { value: text.replace(/(^|[;\t\r\n])(?=[\s"]*[=+\-@])/g, "$1'"), quoted: true };
}
