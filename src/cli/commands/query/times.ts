// Checks the times that a query contains. SQLite compares times as texts, so a time that is spelt
// differently from those in the tables would silently select other rows.

import { EXIT, ExitError } from "#base/exit";

/** Matches a comment, or captures a text in single quotes. */
export const TEXTS = /--.*|\/\*[\s\S]*?\*\/|'((?:[^']|'')*)'/g;
const DATE_AND_TIME = /^\d{4}-\d\d-\d\d[T ]\d/i;
/** Matches a time as the tables spell it, or the beginning of one. */
const TABLE_TIME = /^[\d-]{10} \d\d(:\d\d(:\d\dZ?)?)?:?[%*]?$/;
const TIME_WITH_ZONE = /:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/i;
/** Matches the SQL before the argument of a function that understands every spelling. */
const TIME_FUNCTION = /\b(date|time|datetime|julianday|unixepoch|strftime|timediff)\s*\([^()]*$/i;
/** Matches the SQL before a text with which a time is compared. */
const COMPARISON = /(\b|_)(time|at|since|until)\W*([<=>]|between|like)\s*$/i;

/**
 * Returns a hint if the query has a time without a zone, which may have been meant as a local time.
 *
 * @throws `ExitError` if it has a time that can't be compared with those in the tables.
 */
export function checkTimes(sql: string): string | undefined {
  let hint: string | undefined;

  for (const { 1: text = "", index } of sql.matchAll(TEXTS)) {
    const before = sql.slice(0, index);
    if (DATE_AND_TIME.test(text) && !TABLE_TIME.test(text) && !TIME_FUNCTION.test(before)) {
      throw new ExitError(
        EXIT.usage,
        `SQLite would compare '${text}' as a text, and select the wrong rows. The times in the ` +
          `tables are in UTC, with a space instead of the T, so write ${respell(text)}. ` +
          "To use the office's time zone, choose the period with --from and --to instead.",
      );
    }

    const isTime = /(^|[ T])\d\d?:\d\d(:\d\d)?( ?[AP]M)?$/i.test(text) || COMPARISON.test(before);
    if (!isTime || TIME_WITH_ZONE.test(text)) continue;

    hint ??=
      `Check '${text}' in your query. The times in the tables are in UTC, and are compared as ` +
      "texts such as '2026-11-21 08:00:00Z'. For the office's time zone, use --from and --to, " +
      'or the columns "day" and "hour".\n';
  }
  return hint;
}

function respell(text: string): string {
  const time = new Date(TIME_WITH_ZONE.test(text) ? text : `${text}Z`);
  if (Number.isNaN(time.getTime())) return "a time such as '2026-11-21 08:00:00Z'";

  return `'${time.toISOString().slice(0, 19).replace("T", " ")}Z'`;
}
