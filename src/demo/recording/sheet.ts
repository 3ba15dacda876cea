// Finds the layout of a file, and sorts its cells into series. What a series measures is decided
// later, when all of its values are known.

import { isRoomName, ROOM_NAME_LENGTH_MAX } from "#base/text/room-name";
import type { Millis } from "#base/time/time";
import { CellError, quotedCell } from "./rows.ts";
import { type DateOrder, isClock, isTime, offsetOfHeading, parseTime } from "./times.ts";

const TIME_HEADING = /time|date|last_changed|unix|epoch|^ts$/i;
/** The headings of columns that say something about a row's values. */
const ROLES = {
  room: /^(rooms?|location|area|zone|sala|raum)([ _]?(name|id))?$/i,
  sensor: /^((sensor|device)([ _]?(name|id))?|name)$/i,
  entity: /^entity[ _]?id$/i,
  kind: /^(kind|type|measurement|metric|quantity)$/i,
  unit: /^(units?|unit_of_measurement)$/i,
  value: /^(value|state|reading)$/i,
  // Home Assistant adds this column for thermostats, whose state is their mode.
  thermostat: /^current_temperature$/i,
};
type Role = keyof typeof ROLES;

export interface SheetCell {
  readonly atMs: Millis;
  readonly line: number;
  readonly text: string;
}

/** The values of one column, or of the rows that describe the same sensor. */
export interface Series {
  /** Its heading, entity or kind. */
  readonly name: string;
  /** These are "" if the file has no such column. */
  readonly room: string;
  readonly sensor: string;
  readonly unit: string;
  readonly cells: SheetCell[];
}

/**
 * "columns": a row has many values, and the headings say what they are. "rows": a row has one
 * value and its kind. "entities": the same from Home Assistant, which only writes changes.
 */
export type Layout = "columns" | "rows" | "entities";

export class Sheet {
  readonly layout: Layout;
  readonly series = new Map<string, Series>();
  /** The headings of the date and the time of day, and the first time as written and as read. */
  readonly time: { readonly column: string; readonly example: string; readonly atMs: Millis };
  lastMs: Millis = 0;

  private readonly header: readonly string[];
  private readonly timeColumns: readonly number[];
  private readonly offset: string;
  private readonly roles: ReadonlyMap<string, number>;
  private readonly valueColumns: readonly number[];

  /** Takes the rows above the first one with a time, and that row. Throws `CellError`. */
  constructor(
    above: readonly (readonly string[])[],
    first: readonly string[],
    private readonly dateOrder: DateOrder | undefined,
  ) {
    this.header = headerOf(above, first);
    this.timeColumns = timeColumnsOf(this.header, first);
    this.roles = new Map(
      Object.entries(ROLES)
        .map(
          ([role, heading]) => [role, this.header.findIndex((one) => heading.test(one))] as const,
        )
        .filter(([, at]) => at >= 0),
    );
    this.layout = this.findLayout();
    this.valueColumns = this.findValueColumns();

    const column = this.timeColumns.map((at) => this.header[at]).join(" and ");
    this.offset = offsetOfHeading(column);
    this.time = { column, example: this.timeText(first), atMs: this.timeIn(first) };
  }

  /** Throws `CellError` for a row with a wrong length, time or room. */
  add(row: readonly string[], line: number): void {
    this.checkLength(row);
    const atMs = this.timeIn(row);
    this.lastMs = Math.max(this.lastMs, atMs);

    const room = this.roomIn(row);
    const sensor = this.cell(row, "sensor");
    for (const at of this.valueColumns) {
      const name = this.nameOf(row, at);
      const unit = at === this.roles.get("value") ? this.cell(row, "unit") : "";
      const key = [at, name, room, sensor, unit].join("\n");
      const series = this.series.get(key) ?? { name, room, sensor, unit, cells: [] };
      this.series.set(key, series);

      const text = name.startsWith("climate.") ? this.cell(row, "thermostat") : row[at];
      series.cells.push({ atMs, line, text: text ?? "" });
    }
  }

  /** The number of a column for a message, counted from 1. */
  numberOf(role: Role): number {
    return (this.roles.get(role) ?? 0) + 1;
  }

  private findLayout(): Layout {
    if (!this.roles.has("value")) return "columns";
    if (this.roles.has("entity")) return "entities";
    return this.roles.has("kind") ? "rows" : "columns";
  }

  private findValueColumns(): readonly number[] {
    if (this.layout !== "columns") return [this.roles.get("value") ?? 0];

    const taken = [
      ...this.timeColumns,
      ...["room", "sensor", "unit"].map((one) => this.roles.get(one)),
    ];
    return [...this.header.keys()].filter((at) => !taken.includes(at) && this.header[at] !== "");
  }

  private nameOf(row: readonly string[], at: number): string {
    if (this.layout !== "columns")
      return this.cell(row, this.layout === "rows" ? "kind" : "entity");

    const isValueOfSensor = at === this.roles.get("value") && this.roles.has("sensor");
    return isValueOfSensor ? this.cell(row, "sensor") : (this.header[at] ?? "");
  }

  private checkLength(row: readonly string[]): void {
    const columns = this.header.length;
    const counts = `The header has ${columns} cells, but this row has ${row.length}`;
    if (row.slice(columns).some((cell) => cell !== "")) {
      throw new CellError(
        columns + 1,
        `${counts}. If a cell contains a comma, put it in quotation marks.`,
      );
    }
    if (this.layout !== "columns" && row.length <= (this.roles.get("value") ?? 0)) {
      throw new CellError(row.length + 1, `${counts}. Complete the row or delete it.`);
    }
  }

  private timeIn(row: readonly string[]): Millis {
    const text = this.timeText(row);
    const atMs = parseTime(text, this.dateOrder, this.offset);
    if (atMs !== undefined) return atMs;

    const why = isTime(text)
      ? "could start with either the day or the month. Add --date-order dmy or --date-order mdy."
      : "is not a recognised time. Use a format such as 2026-03-24 14:30:00.";
    throw new CellError((this.timeColumns[0] ?? 0) + 1, `${quotedCell(text)} ${why}`);
  }

  private timeText(row: readonly string[]): string {
    return this.timeColumns.map((at) => row[at] ?? "").join(" ");
  }

  private roomIn(row: readonly string[]): string {
    const at = this.roles.get("room");
    const room = this.cell(row, "room");
    if (at === undefined || isRoomName(room)) return room;

    const why = `is not a valid room name. Use 1 to ${ROOM_NAME_LENGTH_MAX} characters.`;
    throw new CellError(at + 1, `${quotedCell(room)} ${why}`);
  }

  private cell(row: readonly string[], role: Role): string {
    return row[this.roles.get(role) ?? -1] ?? "";
  }
}

/** Loggers write a title or their serial number above the headings, which is the fullest row. */
function headerOf(above: readonly (readonly string[])[], first: readonly string[]) {
  const filled = (row: readonly string[]) => row.filter((cell) => cell !== "").length;
  const [header] = above.toSorted((one, other) => filled(other) - filled(one));
  if (header === undefined) {
    throw new CellError(
      1,
      'The file has no header row. Add a first row such as "time,temperature".',
    );
  }

  // R numbers the rows in a first column that has no heading.
  const isNumbered = first.length === header.length + 1 && /^\d{1,9}$/.test(first[0] ?? "");
  return isNumbered && TIME_HEADING.test(header[0] ?? "") ? ["", ...header] : header;
}

/** The column of the time, or those of the date and the time of day. */
function timeColumnsOf(header: readonly string[], first: readonly string[]): readonly number[] {
  const times = [...first.keys()].filter((at) => isTime(first[at] ?? ""));
  const date = times.find((at) => TIME_HEADING.test(header[at] ?? "")) ?? times[0] ?? 0;
  const clock = first.findIndex(isClock);
  return clock >= 0 && isTime(`${first[date]} ${first[clock]}`) ? [date, clock] : [date];
}
