// Only imported when there is a text to parse, because the library takes time to load.
// Only the Pi's own file and the command line have YAML. It never comes from the network.

import { type Document, isMap, isScalar, isSeq, LineCounter, type Node, parseDocument } from "yaml";
import { err, ok, type Result } from "#base/result";
import { messageOf } from "#base/time/deadline";
import { trapsIn } from "./yaml-traps.ts";

/** Each alias can double the size of the one before. */
const ALIAS_COUNT_MAX = 50;

/** The value of a file, and the line of each key. */
export interface ParsedText {
  /** A key without a value is null. */
  readonly value: unknown;
  /** The line of a key, from 1. For a missing key, that of the mapping around it. */
  lineOf(keys: readonly unknown[]): number;
  /** Whether a key is set to `null` in so many words, instead of being left without a value. */
  isExplicitNull(keys: readonly unknown[]): boolean;
  /** Text that may not mean what its writer thinks. */
  readonly warnings: readonly LineProblem[];
}

export interface LineProblem {
  readonly line: number;
  readonly message: string;
}

/** Parses YAML 1.2. Never throws. */
export function parseText(text: string): Result<ParsedText, readonly LineProblem[]> {
  const lineCounter = new LineCounter();
  const lineAt = (offset: number) => Math.max(1, lineCounter.linePos(offset).line);
  // With other levels, the library writes to standard error.
  const options = { merge: true, stringKeys: true, logLevel: "error" } as const;
  try {
    const document = parseDocument(text, { ...options, lineCounter, prettyErrors: false });
    const traps = trapsIn(document).map(({ offset, message, weight }) => {
      const column = lineCounter.linePos(offset).col;
      return { line: lineAt(offset), message: `column ${column}: ${message}`, weight };
    });
    const errors = [...document.errors, ...document.warnings];
    const wrong = [
      ...errors.map(({ pos, message }) => ({ line: lineAt(pos[0]), message: notYaml(message) })),
      ...traps.filter(({ weight }) => weight === "error"),
    ];
    if (wrong.length > 0) return err(wrong.sort((left, right) => left.line - right.line));
    const value = expanded(document.toJS({ maxAliasCount: ALIAS_COUNT_MAX }) ?? {});
    return ok({
      value,
      lineOf: (keys) => lineAt(offsetOf(document, keys)),
      isExplicitNull(keys) {
        const node = document.getIn(keys, true);
        return isScalar(node) && node.value === null && node.source !== "";
      },
      warnings: traps,
    });
  } catch (error) {
    return err([{ line: 1, message: notYaml(messageOf(error)) }]);
  }
}

/** The rest of the library's message is for programmers. */
function notYaml(message: string): string {
  return `invalid YAML: ${message.split(/[;\n]/)[0]}`;
}

/** A copy in which each use of an alias is a value of its own. */
function expanded(value: unknown, around: readonly object[] = []): unknown {
  if (value === null || typeof value !== "object") return value;
  // An alias inside its own anchor would be copied forever (found by fuzzing).
  if (around.includes(value)) throw new Error("an alias refers to itself");
  const copy = (item: unknown) => expanded(item, [...around, value]);
  if (Array.isArray(value)) return value.map(copy);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, copy(item)]));
}

/** The position of the last key of the path that exists. */
function offsetOf(document: Document, keys: readonly unknown[]): number {
  let node: unknown = document.contents;
  let offset = 0;
  for (const key of keys) {
    if (isMap(node)) {
      const pair = node.items.find(
        (item) => isScalar(item.key) && String(item.key.value) === String(key),
      );
      if (pair === undefined) return offset;
      offset = (pair.key as Node).range?.[0] ?? offset;
      node = pair.value;
    } else if (isSeq(node)) {
      const item = node.items[Number(key)] as Node | undefined;
      if (item === undefined) return offset;
      offset = item.range?.[0] ?? offset;
      node = item;
    } else return offset;
  }
  return offset;
}
