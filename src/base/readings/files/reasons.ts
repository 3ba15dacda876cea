// The reasons why a CSV file of readings, or one of its columns or rows, can't be imported. Reasons
// have codes, so that they can be translated.

import type { Catalogues } from "../../language/catalogues.ts";
import type { LanguageCode } from "../../language/languages.ts";
import { textsIn } from "../../language/translate.ts";

const TEXT_LENGTH_MAX = 60;
/** How many line numbers are kept for one reason, and how many of them a sentence lists. */
const LINES_KEPT = 1_000;
const LINES_LISTED = 10;

export type FileReasonCode = keyof Catalogues["import"]["reasons"];

export interface FileReason {
  readonly code: FileReasonCode;
  /** The cell, unit or range that the reason is about. */
  readonly text?: string;
}

/** The rows, or the values of one column, that were skipped for the same reason. */
export interface SkippedLines extends FileReason {
  /** Null if the whole rows were skipped. */
  readonly column: string | null;
  count: number;
  /** The first line numbers, counted from 1. `text` is from the first of these lines. */
  readonly lines: number[];
}

/** A file that can't be understood at all. */
export class UnreadableFile extends Error {
  readonly reason: FileReason;

  constructor(reason: FileReason) {
    super(unreadableText(reason, "en"));
    this.reason = reason;
  }
}

/** Collects the lines that were skipped in a file or a column. */
export class SkippedLineLog {
  readonly groups: SkippedLines[] = [];
  private readonly column: string | null;

  constructor(column: string | null) {
    this.column = column;
  }

  add(line: number, code: FileReasonCode, text = ""): void {
    let group = this.groups.find((existing) => existing.code === code);
    if (group === undefined) {
      const { column } = this;
      group = { code, text: text.slice(0, TEXT_LENGTH_MAX), column, count: 0, lines: [] };
      this.groups.push(group);
    }

    group.count += 1;
    if (group.lines.length < LINES_KEPT) group.lines.push(line);
  }
}

export function fileReasonText({ code, text = "" }: FileReason, language: LanguageCode): string {
  return textsIn(language, "import")(`reasons.${code}`, { text });
}

/**
 * Explains an `UnreadableFile`. If all rows were skipped, `why` is the first group of
 * `SkippedLines`, which is recognised by its `lines`.
 */
export function unreadableText(why: FileReason, language: LanguageCode): string {
  const reason = fileReasonText(why, language);
  return "lines" in why ? textsIn(language, "import")("noUsableRows", { reason }) : reason;
}

/** Says how many rows or values were skipped, on which lines, and why. */
export function skippedText(skipped: SkippedLines, language: LanguageCode): string {
  const t = textsIn(language, "import");
  const { column, count } = skipped;
  const listed = skipped.lines.slice(0, LINES_LISTED).join(", ");
  const lines = count > LINES_LISTED ? `${listed}, …` : listed;
  const reason = fileReasonText(skipped, language);
  if (column === null) return t("skippedRows", { count, lines, reason });

  return t("skippedValues", { count, column, lines, reason });
}
