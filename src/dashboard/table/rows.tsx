// The two layouts of a table's rows: columns on a wide screen, and a list on a phone.

import { type ComponentChildren, Fragment } from "preact";
import { Icon } from "../parts/icon.tsx";
import type { Column, RowOrder } from "./columns.ts";

export interface RowsProps<Row> {
  /** The name of the table, for screen readers. */
  readonly label: string;
  readonly rows: readonly Row[];
  /** The first column names the row. */
  readonly columns: readonly Column<Row>[];
  keyOf(row: Row): string;
  /** Content that takes the full width below a row, such as an open form. */
  details?(row: Row): ComponentChildren;
}

interface ColumnsProps<Row> extends RowsProps<Row> {
  readonly order: RowOrder<Row> | undefined;
  sortBy(column: Column<Row>): void;
}

export function RowsInColumns<Row>(props: ColumnsProps<Row>) {
  const { label, rows, columns, keyOf, details } = props;
  return (
    <table aria-label={label}>
      <thead>
        <tr>
          {columns.map((column) => (
            <Heading key={column.key} column={column} order={props.order} sortBy={props.sortBy} />
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => {
          const rowDetails = details?.(row);
          return (
            <Fragment key={keyOf(row)}>
              <tr class="data-row">
                {columns.map(({ key, cell, type }, index) =>
                  index === 0 ? (
                    <th key={key} scope="row">
                      {cell(row)}
                    </th>
                  ) : (
                    <td key={key} class={type && `${type}-cell`}>
                      {cell(row)}
                    </td>
                  ),
                )}
              </tr>
              {rowDetails && (
                <tr class="row-details">
                  <td colSpan={columns.length}>{rowDetails}</td>
                </tr>
              )}
            </Fragment>
          );
        })}
      </tbody>
    </table>
  );
}

type HeadingProps<Row> = Pick<ColumnsProps<Row>, "order" | "sortBy"> & { column: Column<Row> };

function Heading<Row>({ column, order, sortBy }: HeadingProps<Row>) {
  const { key, title, type, sortValue } = column;
  const direction = order?.column.key === key ? order.direction : undefined;
  const arrow = direction === "ascending" ? "up" : "down";
  const titleClass = type === "actions" ? "visually-hidden" : undefined;
  return (
    <th scope="col" class={type && `${type}-cell`} aria-sort={direction}>
      {sortValue === undefined ? (
        <span class={titleClass}>{title}</span>
      ) : (
        <button type="button" onClick={() => sortBy(column)}>
          {title}
          {direction && <Icon name={arrow} />}
        </button>
      )}
    </th>
  );
}

export function RowsInList<Row>({ label, rows, columns, keyOf, details }: RowsProps<Row>) {
  const [first, ...others] = columns.filter(({ onPhone }) => onPhone !== "hidden");
  const beside = others.filter(({ onPhone, type }) => onPhone === "beside" || type === "actions");
  const below = others.filter((column) => !beside.includes(column));
  return (
    <ul aria-label={label}>
      {rows.map((row) => (
        <li key={keyOf(row)} class="data-row">
          <div class="row-heading">
            <div class="row-name">{first?.cell(row)}</div>
            {beside.map(({ key, cell }) => (
              <div key={key}>{cell(row)}</div>
            ))}
          </div>
          <div class="row-facts">
            {below.map((column) => (
              <Fact key={column.key} column={column} row={row} />
            ))}
          </div>
          {details?.(row)}
        </li>
      ))}
    </ul>
  );
}

function Fact<Row>({ column, row }: { column: Column<Row>; row: Row }) {
  const content = column.cell(row);
  if (!content && content !== 0) return null;

  return (
    <div>
      <span class={column.onPhone === "labelled" ? "muted" : "visually-hidden"}>
        {column.title}{" "}
      </span>
      {content}
    </div>
  );
}
