import { convertUnit } from "#base/readings/convert-unit";
import { isBooleanKind, isKind, KIND_NAMES, type Kind, unitOf } from "#base/readings/kind";
import { nearest } from "#base/text/nearest";
import { isRoomName, ROOM_NAME_LENGTH_MAX } from "#base/text/room-name";
import type { Millis } from "#base/time/time";
import { parseTime } from "./times.ts";

const REQUIRED = ["time", "room", "kind", "value"] as const;
type Column = (typeof REQUIRED)[number] | "unit" | "sensor";

const NO_VALUE = /^(|nan|na|n\/a|null|unknown|unavailable)$/i;
const NUMBER = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
const QUOTED_LENGTH_MAX = 60;

/** One reading, in the unit of its kind. `sensor` is "" if the file names none. */
export interface RecordedRow {
  readonly atMs: Millis;
  readonly room: string;
  readonly sensor: string;
  readonly kind: Kind;
  readonly value: number;
}

/** A mistake in one cell. Columns count from 1. */
export class CellError extends Error {
  constructor(
    readonly column: number,
    message: string,
  ) {
    super(message);
  }
}

/** Reads the rows below a header. Throws `CellError` for a wrong header or row. */
export class RowReader {
  private readonly header: readonly string[];

  constructor(
    header: readonly string[],
    private readonly dateForms: readonly RegExp[],
  ) {
    this.header = header.map((name) => name.toLowerCase());

    const missing = REQUIRED.find((name) => !this.header.includes(name));
    if (missing === undefined) return;
    const misspelled = this.header.findIndex((name) => nearest(name, [missing]));
    throw new CellError(
      Math.max(0, misspelled) + 1,
      `no column is called "${missing}". Begin the file with time,room,kind,value,unit`,
    );
  }

  /** Undefined for a row without a value. */
  read(cells: readonly string[]): RecordedRow | undefined {
    this.checkLength(cells);

    const atMs = parseTime(this.cell(cells, "time"), this.dateForms);
    if (atMs === undefined) {
      this.refuse(cells, "time", "is not a clear time. Write it like 2026-03-24 14:30:00");
    }

    const room = this.cell(cells, "room");
    if (!isRoomName(room)) {
      this.refuse(
        cells,
        "room",
        `is not a room's name. Use 1 to ${ROOM_NAME_LENGTH_MAX} characters`,
      );
    }

    const kind = this.kindIn(cells);
    if (NO_VALUE.test(this.cell(cells, "value"))) return undefined;
    const value = isBooleanKind(kind) ? this.stateIn(cells) : this.numberIn(cells, kind);
    return { atMs, room, sensor: this.cell(cells, "sensor"), kind, value };
  }

  private checkLength({ length }: readonly string[]): void {
    const columns = this.header.length;
    const counts = `the header has ${columns} cells, and this row has ${length}`;
    if (length > columns) {
      throw new CellError(columns + 1, `${counts}. Put a cell with a comma in quotation marks`);
    }
    if (length <= this.header.indexOf("value")) {
      throw new CellError(length + 1, `${counts}. Complete the row, or delete it`);
    }
  }

  private kindIn(cells: readonly string[]): Kind {
    // People write "CO₂" and "PM2.5".
    const kind = this.cell(cells, "kind").normalize("NFKC").toLowerCase().replace(".", "");
    if (isKind(kind)) return kind;

    const meant = nearest(kind, KIND_NAMES);
    const advice = meant ? `Did you mean "${meant}"?` : `Use one of ${KIND_NAMES.join(", ")}`;
    return this.refuse(cells, "kind", `is not a kind of reading. ${advice}`);
  }

  private stateIn(cells: readonly string[]): number {
    const text = this.cell(cells, "value");
    if (/^(1([.,]0+)?|true|on|yes)$/i.test(text)) return 1;
    if (/^(0([.,]0+)?|false|off|no)$/i.test(text)) return 0;
    return this.refuse(cells, "value", "is not a state. Write 1 or 0");
  }

  private numberIn(cells: readonly string[], kind: Kind): number {
    const text = this.cell(cells, "value").replace(",", ".");
    if (!NUMBER.test(text)) this.refuse(cells, "value", "is not a number. Write it like 21.5");

    const unit = this.cell(cells, "unit");
    const value = unit === unitOf(kind) ? Number(text) : convertUnit(kind, Number(text), unit);
    return value ?? this.refuse(cells, "unit", `is not a unit of ${kind}. Use "${unitOf(kind)}"`);
  }

  private cell(cells: readonly string[], column: Column): string {
    return cells[this.header.indexOf(column)] ?? "";
  }

  private refuse(cells: readonly string[], column: Column, why: string): never {
    const quoted = JSON.stringify(this.cell(cells, column).slice(0, QUOTED_LENGTH_MAX));
    throw new CellError(this.header.indexOf(column) + 1, `${quoted} ${why}`);
  }
}
