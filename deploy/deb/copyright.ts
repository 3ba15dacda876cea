// Writes Debian's machine-readable copyright file from the licences of all bundled packages.
import { HOLDER, readLicences } from "../../scripts/bundle/licences.ts";

/** Every Debian system has these texts, so the copyright file only refers to them. */
const COMMON: Record<string, string> = {
  "Apache-2.0": "/usr/share/common-licenses/Apache-2.0",
  "MPL-2.0": "/usr/share/common-licenses/MPL-2.0",
};
const FORMAT = "https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/";

const indented = (text: string) =>
  text
    .trim()
    .split("\n")
    .map((line) => (line.trim() === "" ? " ." : ` ${line.trimEnd().replaceAll("\t", "  ")}`))
    .join("\n");

/** The licence text without the copyright holders, so that equal licences are listed once. */
const words = (text: string) =>
  text
    .replaceAll("\r", "")
    .replace(HOLDER, "")
    .replace(/^\s*(?:#*\s*)?\(?(?:the )?(?:mit|isc)(?: license)?\)?(?: \(mit\))?:?\s*$/gim, "")
    .replace(/\n{3,}/g, "\n\n")
    .trim();

const MIT_START = /Permission is hereby granted, free of charge/;

/** The part of a licence file that belongs to this licence, or all of it if that is unclear. */
function partFor(licence: string, text: string) {
  if (licence !== "MIT") return words(text);
  const from = text.search(MIT_START);
  return from < 0 ? words(text) : words(text.slice(from).split(/\n\s*Apache License/)[0] ?? "");
}

/** Returns the copyright file. `folders` are the bundled packages, `own` is our licence. */
export function copyright(folders: readonly string[], own: string): string {
  const known = new Map<string, string>();
  const nameFor = (licence: string, text: string) => {
    if (COMMON[licence] !== undefined) {
      known.set(licence, `On Debian systems the text is in ${COMMON[licence]}.`);
      return licence;
    }
    const key = text.replace(/\W+/g, " ").trim().toLowerCase();
    const same = [...known].find(
      ([name, other]) =>
        (name === licence || name.startsWith(`${licence}-words-`)) &&
        (key === "" || other.replace(/\W+/g, " ").trim().toLowerCase() === key),
    );
    if (same !== undefined) return same[0];
    const count = [...known.keys()].filter((name) => name.startsWith(licence)).length;
    const name = count === 0 ? licence : `${licence}-words-${count + 1}`;
    known.set(
      name,
      text === "" ? `The ${licence} licence. The package contains no text of it.` : text,
    );
    return name;
  };
  const ours = nameFor("MIT", words(own));
  const stanza = (files: string, holders: readonly string[], licence: string, comment?: string) =>
    [
      `Files: ${files}`,
      `Copyright: ${holders.join("\n ")}`,
      `License: ${licence}`,
      ...(comment === undefined ? [] : [`Comment: ${comment}`]),
    ].join("\n");
  const [, holder = "the authors"] = /^(Copyright.*)$/m.exec(own) ?? [];
  const rest = readLicences(folders).map(({ name, holders, licence, offered, text, notice }) => {
    const offer = offered === licence ? [] : [`offered as ${offered}`];
    const notes = [...offer, ...(notice ? [`its notice:\n${indented(notice)}`] : [])];
    const comment = notes.length > 0 ? notes.join("; ") : undefined;
    const named = nameFor(licence, partFor(licence, text));
    return stanza(`*/node_modules/${name}/*`, holders, named, comment);
  });
  const licences = [...known].map(([name, text]) => `License: ${name}\n${indented(text)}`);
  const header = [
    `Format: ${FORMAT}`,
    "Upstream-Name: Watercooler",
    "Comment: Some packages are bundled into the program and the dashboard. They are listed here by",
    " their path in node_modules. The licences of Node.js are in",
    " /usr/share/doc/watercooler/node-license.gz.",
  ].join("\n");
  const node = stanza(
    "usr/lib/watercooler/node",
    ["Node.js contributors"],
    "Node",
    "see /usr/share/doc/watercooler/node-license.gz",
  );
  licences.push("License: Node\n See /usr/share/doc/watercooler/node-license.gz.");
  return `${[header, stanza("*", [holder], ours), ...rest, node, ...licences].join("\n\n")}\n`;
}
