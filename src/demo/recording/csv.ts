import { isUtf8 } from "node:buffer";
import { Readable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { CsvError, parse } from "csv-parse";
import { isPlausible } from "#base/readings/kind";
import { CellError, type RecordedRow, RowReader } from "./rows.ts";
import { dateFormsOf } from "./times.ts";

const CHUNK_BYTES = 64 * 1024;

export interface CsvPorts {
  readonly signal: AbortSignal;
  /** Gets the share of the file that has been read, from 0 to 1. */
  onProgress(share: number): void;
  warn(text: string): void;
}

/**
 * Reads a recording, and returns at least one row. Impossible values are left out with a warning,
 * because real sensors send some. Any other mistake throws, with `name`, the line and the column.
 */
export async function readCsv(
  name: string,
  bytes: Buffer,
  ports: CsvPorts,
): Promise<readonly RecordedRow[]> {
  const text = decode(bytes);
  const rows: RecordedRow[] = [];
  const impossibleLines: number[] = [];
  let reader: RowReader | undefined;
  let line = 0;

  try {
    for await (const { record, info } of recordsOf(text, ports)) {
      line = info.lines;
      const row = reader?.read(record);
      reader ??= new RowReader(record, dateFormsOf(text));
      if (row === undefined) continue;
      if (isPlausible(row.kind, row.value)) rows.push(row);
      else impossibleLines.push(line);
    }
  } catch (error) {
    throw withPlace(error, name, line);
  }
  ports.signal.throwIfAborted();

  if (impossibleLines.length > 0) {
    const where = `${impossibleLines.length}, the first in line ${impossibleLines[0]}`;
    ports.warn(`${name}: impossible values are left out (${where}). Check their unit`);
  }
  if (rows.length === 0) {
    throw new Error(`${name} has no readings. It needs rows of time,room,kind,value,unit`);
  }
  return rows;
}

function withPlace(error: unknown, name: string, line: number): unknown {
  if (error instanceof CellError) {
    return new Error(`${name}, line ${line}, column ${error.column}: ${error.message}`);
  }
  if (!(error instanceof CsvError)) return error;

  // The parser notices an open quotation mark only at the end of the file.
  const start = error.code === "CSV_QUOTE_NOT_CLOSED" ? line + 1 : error.lines;
  const place = `${name}, line ${start}, column ${Number(error.index) + 1}`;
  return new Error(`${place}: a quotation mark has no partner. Close it, or delete it`);
}

/** Excel saves in any of these encodings. The decoder drops a byte order mark. */
function decode(bytes: Buffer): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder("utf-16le").decode(bytes);
  return isUtf8(bytes) ? new TextDecoder().decode(bytes) : bytes.toString("latin1");
}

function recordsOf(
  text: string,
  ports: CsvPorts,
): AsyncIterable<{ record: string[]; info: { lines: number } }> {
  const parser = parse({
    delimiter: /[,;\t]/.exec(text)?.[0] ?? ",",
    record_delimiter: ["\r\n", "\n", "\r"],
    info: true,
    trim: true,
    relax_quotes: true,
    relax_column_count: true,
    skip_records_with_empty_values: true,
  });
  return Readable.from(chunksOf(Buffer.from(text), ports)).pipe(parser);
}

async function* chunksOf(bytes: Buffer, { signal, onProgress }: CsvPorts) {
  for (let at = 0; at < bytes.length && !signal.aborted; at += CHUNK_BYTES) {
    onProgress(at / bytes.length);
    yield bytes.subarray(at, at + CHUNK_BYTES);
    // Ctrl-C only arrives between turns of the event loop.
    await nextTurn();
  }
}
