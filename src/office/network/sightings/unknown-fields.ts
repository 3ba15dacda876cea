// Finds a field in a host's entry that may be a state, although nothing that we understand says so.
// Examples are "getrennt" under the heading "Verbindung", and a 0 in a table without headings.
//
// Any word, symbol or single digit can be a state. Such a field is only harmless if a heading or a
// label that we know says that it is something else, or if it has a fixed place in a common tool's
// output.

import { findCells, splitFields } from "./columns.ts";
import type { Legend, Line } from "./entries.ts";
import { isWordForPresence, readState } from "./states.ts";

/** The words of the headings and labels whose values aren't states. */
const KNOWN_LABELS = new Set(
  [
    "mac addr address addresses macaddr macaddress hwaddr hwaddress lladdr hw hwtype hardware",
    "physical ethernet link layer ip ipaddr ipaddress ipv4 ipv6 dst internet protocol mask flags",
    "name hostname host client device vendor manufacturer oui description comment user",
    "interface iface intf netif dev port ports vlan vid bridge server network",
    "ssid essid ap radio band channel signal rssi noise rate tx rx type",
    "age min sec time uptime ttl expire expires lease last seen n no number id index",
  ].flatMap((words) => words.split(" ")),
);
/** Finding a cell takes time, so a heading with more unknown words than this is ignored. */
const UNKNOWN_LABELS_MAX = 8;

/** The parts of a row without a heading that common tools print, and that aren't states. */
const KNOWN_PARTS = [
  // ip neigh
  /\b(?:dev|proto) \S+|\b(?:lladdr|router|extern_learn)\b/g,
  // arp -a on Linux, macOS and BSD
  /^\S+ \(\S+\) at | on \S+(?: ifscope)?(?: expires in \d+ seconds)?|\[(?:ether|ethernet|vlan|bridge)\]/g,
  // /proc/net/arp
  /(?<=\b0x1\s+0x2\s+\S+)\s+\*\s+\S+$/g,
  // The manufacturer in the output of arp-scan, unless it is a single word in lower case
  /(?<=^[\d.]+\t\S+)\t(?![\p{Ll}\d]+$)[^\t]{2,}$/gu,
  // The name and the client's ID in the leases of dnsmasq
  /(?<=^\d+ \S{17} \S+) \S+ \S+$/g,
  // The ARP table and the leases of Cisco IOS, and the ARP table of Junos
  /^Internet\s+\S+\s+\S+|\bARPA\b|\b[A-Z][a-z]{2} \d\d \d{4} \d\d:\d\d [AP]M\s+Automatic\b|\snone$/g,
  // A row's number, and the VLAN in a switch's table
  /^\d+(?:[:.]\s|(?=\s+\S+\s+dynamic\b))/gi,
];

/** Captures the label and the value in `a=b`, `a: b`, `"a": "b"` and `<a>b`. */
const LABELLED_VALUE =
  /(?<![\p{L}\d_:/-])(\p{L}[\p{L}\d_-]*)(?:=|": ?|:[ \t]+|>)("[^"]*"|[^\s,;<}]*)/gu;
/** Addresses, times and names such as "eth0" have digits, and host names can have dots. */
const STATE_SHAPE = /^(?:\d|[^\d.]+\.?)$/;
const FIELD = /[^\s,;|"{}[\]]+/g;

/** Returns the first value that may be a state, in an entry with labels such as `name=Printer`. */
export function findUnknownValue(entry: string): string | undefined {
  return [...entry.matchAll(LABELLED_VALUE)]
    .filter(([, label = ""]) => !isKnownLabel(label))
    .map(([, , value = ""]) => value.match(FIELD)?.join(" ") ?? "")
    .find(mayBeState);
}

/** Returns the first field of a table's row that may be a state. */
export function findUnknownCell(
  row: Line,
  heading: Line | undefined,
  legend: Legend,
): string | undefined {
  if (splitFields(row.text).some(isWordForPresence)) return undefined;

  const isFlags = (field: string) => [...field].every((letter) => legend.has(letter));
  const labels = [...(heading?.printed ?? "").matchAll(/\p{L}[\p{L}\p{M}\d]*/gu)];
  const unknownLabels = labels.filter(([label]) => !isKnownLabel(label));

  // A line with fewer words than the row has cells is a title, and doesn't explain those cells.
  const explainsCells =
    labels.length >= splitFields(row.text).length && unknownLabels.length <= UNKNOWN_LABELS_MAX;
  const fields = explainsCells
    ? unknownLabels.flatMap((label) => findCells(label, row.printed).slice(0, 1))
    : listUnexplainedFields(row.text, legend);
  return findUnknownValue(row.text) ?? fields.find((field) => mayBeState(field) && !isFlags(field));
}

function listUnexplainedFields(row: string, legend: Legend): readonly string[] {
  // Tables with a legend number their rows.
  const unnumbered = legend.size > 0 ? row.replace(/^\d+\s/, "") : row;
  const rest = KNOWN_PARTS.reduce((text, part) => text.replace(part, " "), unnumbered);
  return (
    rest
      .replace(LABELLED_VALUE, " ")
      .replace(/<\S*>?/g, " ")
      .match(FIELD) ?? []
  );
}

function isKnownLabel(label: string): boolean {
  const words = label.toLowerCase().split(/[_-]/);
  const camelCaseWords = label.split(/[_-]|(?<=\p{Ll})(?=\p{Lu})/u);
  return [words, camelCaseWords].some((all) =>
    all.every((word) => KNOWN_LABELS.has(word.toLowerCase())),
  );
}

function mayBeState(field: string): boolean {
  return STATE_SHAPE.test(field) && readState("state", field) !== "present";
}
