// Helpers for declaring the tools that AI assistants call through MCP (Model Context Protocol), and
// for splitting their results into pages of at most 8 kB.

import * as v from "valibot";
import { utf8 } from "#base/bytes/bytes";
import { visibleJson } from "#base/text/visible-text";
import { described } from "#feature/fields";

/** The limit of 8 kB, minus room for the message that wraps the result. */
const RESULT_BYTES_MAX = 7_600;
/** Longer rows are truncated, so that every page has room for several rows. */
const ROW_LENGTH_MAX = 1_500;

/**
 * The HTTP API, with the permissions of one caller. The errors that its methods throw are safe to
 * show to that caller.
 */
export interface CallerApi {
  get<const S extends v.GenericSchema>(path: string, schema: S): Promise<v.InferOutput<S>>;
  send(method: "PUT" | "DELETE", path: string, body?: object): Promise<unknown>;
}

export interface Tool<Input extends v.GenericSchema = v.GenericSchema> {
  /** Explains the tool to a language model. */
  readonly description: string;
  readonly input: Input;
  /** Returns JSON of at most 8 kB. */
  run(input: v.InferOutput<Input>, api: CallerApi): Promise<string>;
}

/** Declares a tool. This only exists so that TypeScript infers the type of the tool's input. */
export const tool = <Input extends v.GenericSchema>(declared: Tool<Input>): Tool => declared;

export const optional = <const S extends v.GenericSchema>(schema: S, description: string) =>
  v.optional(described(schema, description));

export const offset = optional(
  v.pipe(v.number(), v.integer(), v.minValue(0)),
  "The number of rows to skip. Use it to continue a truncated result.",
);

/**
 * Returns one page of a result as JSON, with the fields of `head` and as many rows from `start`
 * onwards as fit. If rows remain, the field `cut` explains how to get the next page. A row that is
 * too long is replaced with an object whose own `cut` holds the start of the row's JSON.
 */
export function page(head: object, rows: readonly unknown[], start = 0): string {
  const shown: unknown[] = [];
  const serialise = () => {
    const end = start + shown.length;
    const cut =
      `Showing rows ${start + 1} to ${end} of ${rows.length}. ` + `To continue, use offset ${end}.`;
    return visibleJson({ ...head, ...(end < rows.length && { cut }), rows: shown });
  };

  // In the message, the JSON is a string, and so its quotation marks are escaped.
  const bytesInMessage = (json: string) => utf8(JSON.stringify(json)).length;
  let bytes = bytesInMessage(serialise());
  for (const row of rows.slice(start)) {
    const json = visibleJson(row);
    const short = json.length > ROW_LENGTH_MAX ? { cut: json.slice(0, ROW_LENGTH_MAX) } : row;
    bytes += bytesInMessage(visibleJson(short));
    if (bytes > RESULT_BYTES_MAX) break;
    shown.push(short);
  }
  return serialise();
}
