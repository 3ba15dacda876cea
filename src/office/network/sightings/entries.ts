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

export interface Line {
  /** The position in the report, counted from 1. */
  readonly number: number;
  readonly text: string;
  readonly macs: readonly string[];
}

/** The unconfirmed states of a neighbour (RFC 4861, 7.3.2), and other words for an absent host. */
const ABSENT_WORDS = new Set(
  (
    "stale delay probe incomplete incmp failed unreachable invalid expired released abandoned " +
    "conflict declined offered waiting offline inactive disconnected"
  ).split(" "),
);
/** An entry that was made by hand stays in its table, whether or not the host is connected. */
const MANUAL_ENTRY_WORDS = new Set(["permanent", "static", "noarp"]);
const PRESENT_WORDS = new Set(["reachable", "online", "connected", "bound", "active"]);
/**
 * The states that mean absence after a label such as "status". The last three words are too common
 * to count without a label.
 */
const ABSENT_STATES = new Set([...ABSENT_WORDS, ...MANUAL_ENTRY_WORDS, "free", "backup", "down"]);

/** Captures "free" in `binding state free`, and "bound" in `status=bound`. */
const LABELLED_STATE = /\b(?:state|status)\b\W+(\w+)/i;
/** Matches `active=no`, `connected: 0` and `"online": false`. */
const LABELLED_ABSENCE =
  /\b(?:active|online|connected|complete)"? *[:=][ "]*(?:false|no|0)(?![\w:.])/i;
/** A label and its value, as in `invalid=no`, in which neither word is a state by itself. */
const LABELLED_VALUE = /(?<![\w-])[\w-]+(?:=|": ?)(?:"[^"]*"|[^\s,]*)/g;
/**
 * Matches columns such as `0x1 0x0` in /proc/net/arp. They hold the type Ethernet, and the flags of
 * an incomplete or a permanent entry. See arp(7).
 */
const UNCONFIRMED_FLAGS = /\b0x1\s+0x[046]\b/;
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
  return isManualEntry && !hasWordOf(row, PRESENT_WORDS);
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
  return !hasWordOf(text, PRESENT_WORDS) && !hasWordOf(text, ABSENT_STATES);
}

function hasWordOf(row: string, wanted: ReadonlySet<string>): boolean {
  return splitWords(row).some((word) => wanted.has(word));
}

/** The details of one host, collected from a block of lines. */
export interface Block {
  readonly ip: string | undefined;
  readonly isAbsent: boolean;
}

/** Returns the blocks of a report, by the lines that have their MAC addresses. */
export function findBlocks(lines: readonly Line[]): ReadonlyMap<Line, Block> {
  const paragraphs = splitBefore(lines, ({ text }) => text === "" || text.endsWith("{"));

  const blocks = new Map<Line, Block>();
  for (const block of paragraphs.flatMap(splitParagraph)) {
    const withMac = block.filter(({ macs }) => macs.length > 0);
    const isOneHost = new Set(withMac.flatMap(({ macs }) => macs)).size === 1;
    if (!isOneHost || !withMac.some(({ text }) => MAC_LABEL.test(text))) continue;

    const text = block.map((line) => line.text).join("\n");
    const found = { ip: findIp(text), isAbsent: hasAbsentLabel(text) };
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
  const label = readLabel(first);
  return splitBefore(lines, (line) => line.number > first.number && readLabel(line) === label);
}

function splitBefore(lines: readonly Line[], isStart: (line: Line) => boolean): Line[][] {
  const parts: Line[][] = [[]];
  for (const line of lines) {
    if (isStart(line)) parts.push([]);
    parts.at(-1)?.push(line);
  }
  return parts;
}

/** Whether a word without a label, such as "STALE", says that a host may not be connected now. */
export function hasWordForAbsence(text: string): boolean {
  const unlabelled = text.replace(LABELLED_VALUE, " ");
  if (hasWordOf(unlabelled, ABSENT_WORDS) || UNCONFIRMED_FLAGS.test(text)) return true;

  return hasWordOf(unlabelled, MANUAL_ENTRY_WORDS) && !hasWordOf(unlabelled, PRESENT_WORDS);
}

/**
 * Whether a labelled value says that the host may not be connected now. Only the first state
 * counts, because a DHCP lease also lists the state that it will have next.
 */
export function hasAbsentLabel(entry: string): boolean {
  const [, state = ""] = LABELLED_STATE.exec(entry) ?? [];
  return ABSENT_STATES.has(state.toLowerCase()) || LABELLED_ABSENCE.test(entry);
}
