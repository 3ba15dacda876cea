// Divides a program's output into one entry for each host, and reads the state of each entry.
// An entry is either a row of a table, or a block of labelled lines as in the output of nmap.
//
// A row can give its state as a word:
//   192.168.1.20 dev eth0 lladdr 3c:22:fb:01:02:03 STALE
// It can also have single-letter flags, which a legend above the table explains:
//   Flags: X - disabled, D - dynamic, C - complete
//   0 DC 192.168.1.20 3C:22:FB:01:02:03 bridge
// A block spreads one host over several lines:
//   Nmap scan report for 192.168.1.20
//   MAC Address: 3C:22:FB:01:02:03 (Apple)

import { findIp, splitWords } from "./addresses.ts";
import {
  hasWordForAbsence,
  hasWordForPresence,
  hasWordForState,
  readLabelledState,
  type State,
} from "./states.ts";

export interface Line {
  /** The position in the report, counted from 1. */
  readonly number: number;
  readonly text: string;
  /** The line with its indentation and any comment, which shows how a table is aligned. */
  readonly printed: string;
  readonly macs: readonly string[];
}

/** Matches a label before a MAC address, as in `MAC Address: 3C:22:…` or `Station 3c:22:…`. */
const MAC_LABEL = /(?:mac|addr|address|ethernet|station)\b\W+[\da-f]{1,6}[:.-][\da-f]/i;
/** One item of a table's legend, such as "X - disabled". */
const LEGEND_ITEM = /(?:^|\s)([a-z]) ?- ?([a-z]{4,})/gi;
/** Matches the flags "DC" in `0 DC 192.168.1.20` and in `0 DC address=192.168.1.20`. */
const ROW_FLAGS = /^\d+\s+((?:[A-Z]{1,4}\s+){1,4})(?:[\w-]+=|\d+\.\d+\.)/;

/** The meaning of each single-letter flag, in lower case. */
export type Legend = ReadonlyMap<string, string>;

export function readLegend(lines: readonly Line[]): Legend {
  const headings = lines.filter(({ macs }) => macs.length === 0);
  const items = headings.flatMap(({ text }) => [...text.matchAll(LEGEND_ITEM)]);
  return new Map(items.map(([, letter = "", meaning = ""]) => [letter, meaning.toLowerCase()]));
}

/** Whether a row's flags, such as "DC", say that its host may not be connected now. */
export function hasAbsentFlags(row: string, legend: Legend): boolean {
  const rowFlags = spellOutFlags(row, legend);
  if (rowFlags.includes("disabled") || hasWordForAbsence(rowFlags.join(" "))) return true;

  // Some tables mark their complete entries instead of their incomplete ones.
  const possibleFlags = new Set(legend.values());
  const marksOnlyComplete = possibleFlags.has("complete") && !possibleFlags.has("incomplete");
  if (!marksOnlyComplete) return false;
  if (!rowFlags.includes("complete")) return true;

  // An entry that was made by hand always has the flag "complete", so the flag proves nothing. Such
  // a row needs a word like "reachable" to count as present.
  const isManualEntry = possibleFlags.has("dynamic") && !rowFlags.includes("dynamic");
  return isManualEntry && !hasWordForPresence(row);
}

/** Returns `["dynamic", "complete"]` for a row with the flags "DC". */
function spellOutFlags(row: string, legend: Legend): string[] {
  const isFlagGroup = (word: string) => [...word].every((letter) => legend.has(letter));
  const letters = row.split(/\s+/).filter(isFlagGroup).join("");
  return [...letters].map((letter) => legend.get(letter) ?? "");
}

/** Whether a row has flags, and no word that gives its state. */
export function needsLegend({ text, macs }: Line): boolean {
  if (macs.length === 0 || !ROW_FLAGS.test(text)) return false;
  return !hasWordForState(text);
}

/** The details of one host, collected from a block of lines. */
export interface Block {
  readonly text: string;
  readonly ip: string | undefined;
  readonly state: State | undefined;
}

/** Returns the blocks of a report, by the lines that have their MAC addresses. */
export function findBlocks(lines: readonly Line[]): ReadonlyMap<Line, Block> {
  const paragraphs = splitBefore(lines, ({ text }) => text === "" || text.endsWith("{"));

  const blocks = new Map<Line, Block>();
  for (const block of paragraphs.flatMap(splitParagraph)) {
    const withMac = block.filter(({ macs }) => macs.length > 0);
    const isOneHost = new Set(withMac.flatMap(({ macs }) => macs)).size === 1;
    // In JSON, the address can also be the key of an object.
    const isLabelled = withMac.some(({ text }) => MAC_LABEL.test(text) || text.endsWith("{"));
    if (!isOneHost || !isLabelled) continue;

    const text = block.map((line) => line.text).join("\n");
    const found = { text, ip: findIp(text), state: readLabelledState(text) };
    for (const line of withMac) blocks.set(line, found);
  }
  return blocks;
}

/**
 * Splits a paragraph into blocks. Blocks that follow each other without a blank line all begin with
 * the same word, such as "Nmap". Numbers in that word may differ.
 */
function splitParagraph(lines: readonly Line[]): readonly (readonly Line[])[] {
  const first = lines.find(({ text, macs }) => macs.length > 0 || findIp(text) !== undefined);
  if (first === undefined) return [];

  const readLabel = ({ text }: Line) => splitWords(text)[0]?.replace(/\d+/g, "0");
  const linesByLabel = Map.groupBy(lines, readLabel);
  const countLike = (line: Line) => linesByLabel.get(readLabel(line))?.length ?? 0;

  // A block can begin before its addresses, for example with its state. Its first line is then the
  // first one that repeats as often as the address does.
  const count = countLike(first);
  const start = lines.find((line) => count > 1 && readLabel(line) && countLike(line) === count);
  const { number } = start ?? first;
  const label = readLabel(start ?? first);
  return splitBefore(lines, (line) => line.number > number && readLabel(line) === label);
}

function splitBefore(lines: readonly Line[], isStart: (line: Line) => boolean): Line[][] {
  const parts: Line[][] = [[]];
  for (const line of lines) {
    if (isStart(line)) parts.push([]);
    parts.at(-1)?.push(line);
  }
  return parts;
}
