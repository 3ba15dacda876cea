// Describes the columns and filters of a table, and applies them to its rows.

import type { ComponentChildren } from "preact";
import { nameKey } from "#base/text/name";
import { trueLast } from "../browser/sorting.ts";
import { compareNames } from "../texts/format.ts";

export interface Column<Row> {
  /** The column's name in the URL, as in `?sort=-ip`. */
  readonly key: string;
  readonly title: string;
  /** Renders a cell. Returning null leaves the cell empty, and omits the value on a phone. */
  cell(row: Row): ComponentChildren;
  /** Makes the column sortable. Rows without a value come last in both directions. */
  sortValue?(row: Row): string | number | undefined;
  /** The direction after the first click. By default, it is ascending. */
  readonly firstOrder?: "descending";
  /** Numbers are aligned at the end. "actions" also hides the heading. */
  readonly type?: "number" | "actions";
  /**
   * Where the column appears in a phone's list, in which the first column is each item's heading.
   * By default, its value is shown below that heading. "labelled" puts the column's title in front
   * of the value, and "beside" puts the value next to the heading.
   */
  readonly onPhone?: "beside" | "labelled" | "hidden";
}

/** A list of choices that each show some of the rows. The first one applies by default. */
export interface RowFilter<Row> {
  /** The filter's name in the URL, as in `?show=new`. */
  readonly key: string;
  readonly title: string;
  /** Shows the choices side by side, each with the number of its rows. */
  readonly showsCounts?: boolean;
  readonly options: readonly {
    readonly value: string;
    readonly title: string;
    matches(row: Row): boolean;
  }[];
}

export interface RowOrder<Row> {
  readonly column: Column<Row>;
  readonly direction: "ascending" | "descending";
}

/**
 * Parses the `sort` parameter, which is a column's key, with a leading "-" for descending order.
 * Returns undefined if it doesn't name a sortable column.
 */
export function parseOrder<Row>(
  sort: string,
  columns: readonly Column<Row>[],
): RowOrder<Row> | undefined {
  const column = columns.find(({ key, sortValue }) => sortValue && key === sort.replace(/^-/, ""));
  return column && { column, direction: sort.startsWith("-") ? "descending" : "ascending" };
}

/** Returns the rows in order. Ties keep their order, and numbers within texts sort numerically. */
export function sortRows<Row>(rows: readonly Row[], order: RowOrder<Row> | undefined) {
  if (order === undefined) return rows;

  const sign = order.direction === "ascending" ? 1 : -1;
  const valued = rows.map((row) => ({ row, value: order.column.sortValue?.(row) }));
  valued.sort(({ value: left }, { value: right }) => {
    if (left === undefined || right === undefined) {
      return trueLast(left === undefined, right === undefined);
    }
    if (typeof left === "number" && typeof right === "number") return sign * (left - right);
    return sign * compareNames(String(left), String(right));
  });
  return valued.map(({ row }) => row);
}

/** Returns the rows whose text contains every typed word, ignoring case and accents. */
export function rowsContaining<Row>(
  typed: string,
  rows: readonly Row[],
  textOf: (row: Row) => string,
): readonly Row[] {
  const words = nameKey(typed).split(/\s+/).filter(Boolean);
  if (words.length === 0) return rows;

  return rows.filter((row) => {
    const text = nameKey(textOf(row));
    return words.every((word) => text.includes(word));
  });
}
