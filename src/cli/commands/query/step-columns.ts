// Decides which columns a table of the past has with a given `--step`. A row that lasts a day has no
// hour, for example. If it had the hour of its start, a query about working hours would count 0.

import { CALCULATED_KINDS, isCalculatedKind } from "#base/readings/calculated-kinds";
import { DAY_MS, HOUR_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { PastTable, QueryTable } from "./tables.ts";

interface StepRule {
  /** Whether all of a row has the same value in the column. */
  fits(rowMs: Millis): boolean;
  readonly explanation: string;
}

const fitsHour = (rowMs: Millis) => HOUR_MS % rowMs === 0;

/** Only steps of whole days begin at local midnight, so a row of 6 hours can be in two days. */
const DAY_RULE: StepRule = {
  fits: (rowMs) => fitsHour(rowMs) || rowMs === DAY_MS,
  explanation: "a row can cover parts of several days. Use --step 1d or --step 1h instead",
};

const RULES: Readonly<Record<string, StepRule>> = {
  hour: {
    fits: fitsHour,
    explanation: "a row can cover parts of several hours. Use --step 1h instead",
  },
  day: DAY_RULE,
  weekday: DAY_RULE,
};

/** Returns a table without the columns that its rows can't fill, so that a query with them fails. */
export function fitToStep(table: QueryTable, stepS: number | undefined): QueryTable {
  if (table.source === "list" || stepS === undefined) return table;

  const rowMs = findRowMs(table, stepS * SECOND_MS);
  return {
    ...table,
    columns: table.columns.filter(({ name }) => RULES[name]?.fits(rowMs) ?? true),
  };
}

/** Returns a sentence for each column in SQLite's error message that the step has removed. */
export function explainOmitted(reason: string, tables: readonly QueryTable[]): readonly string[] {
  const words: readonly string[] = reason.toLowerCase().match(/\w+/g) ?? [];
  const isOmitted = (column: string) =>
    tables.some(
      ({ source, columns }) => source === "history" && !columns.some(({ name }) => name === column),
    );

  return Object.entries(RULES)
    .filter(([column]) => words.includes(column) && isOmitted(column))
    .map(
      ([column, { explanation }]) =>
        `The column "${column}" isn't available with this --step, because ${explanation}.`,
    );
}

/** The Pi rounds a step up to the resolution of a calculated kind. */
function findRowMs({ kind }: PastTable, stepMs: Millis): Millis {
  if (!isCalculatedKind(kind)) return stepMs;

  const { resolutionMs } = CALCULATED_KINDS[kind];
  return Math.ceil(stepMs / resolutionMs) * resolutionMs;
}
