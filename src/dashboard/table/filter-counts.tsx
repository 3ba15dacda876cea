// The tiles above a table that count its rows by category. Selecting a tile filters the table, by
// setting the URL's `show` parameter.

import { useQuery, withQuery } from "../browser/address.ts";
import { type Count, Counts } from "../parts/layout.tsx";
import type { RowFilter } from "./columns.ts";

/** An option of a table's `show` filter, with the appearance of its tile. */
export type CountedOption<Row> = RowFilter<Row>["options"][number] &
  Pick<Count, "icon" | "tone"> & {
    /** By default, the tile counts the rows that match. */
    readonly count?: number;
  };

interface Props<Row> {
  /** The address of the view, such as `#/devices`. */
  readonly path: string;
  readonly rows: readonly Row[];
  /** The first option must match all rows. */
  readonly options: readonly CountedOption<Row>[];
}

/** Shows a tile for each option. A count of zero isn't coloured. */
export function FilterCounts<Row>({ path, rows, options }: Props<Row>) {
  const show = useQuery().get("show");
  const current = options.find(({ value }) => value === show) ?? options[0];
  const counts = options.map((option): Count => {
    const { value, title, icon, tone, matches, count = rows.filter(matches).length } = option;
    const href = withQuery(path, { show: option === options[0] ? "" : value });
    const isCurrent = option === current;
    return { title, icon, count, href, isCurrent, tone: count > 0 ? tone : undefined };
  });
  return <Counts counts={counts} />;
}
