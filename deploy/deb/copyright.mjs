// Writes Debian's machine-readable copyright file from the licences of all bundled packages.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Every Debian system has these texts, so the copyright file only refers to them. */
const COMMON = {
  "Apache-2.0": "/usr/share/common-licenses/Apache-2.0",
  "MPL-2.0": "/usr/share/common-licenses/MPL-2.0",
};
const AJV = "Evgeny Poberezkin";
/** Packages that were copied into another one, without their licence files. */
const INLINED = {
  "@modelcontextprotocol/server": [
    ["@cfworker/json-schema", "MIT", "the authors of @cfworker/json-schema"],
    ["ajv", "MIT", `2015-2021 ${AJV}`],
    ["ajv-formats", "MIT", `2020 ${AJV}`],
    ["content-type", "MIT", "2015 Douglas Christopher Wilson"],
    ["fast-deep-equal", "MIT", `2017 ${AJV}`],
    ["fast-uri", "BSD-3-Clause", "2011-2021 Gary Court", "2021-present The Fastify team"],
    ["json-schema-traverse", "MIT", `2017 ${AJV}`],
    ["json-schema-typed", "BSD-2-Clause", "2019-2025 Remy Rylan"],
  ],
};
/** No other package has the text of this licence. */
const BSD_2_CLAUSE = readFileSync(new URL("files/bsd-2-clause", import.meta.url), "utf8");
const FORMAT = "https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/";
const HOLDER = /^[\s*#>-]*((?:copyright\b|\(c\)|©).*\d{4}.*)$/gim;

const indented = (text) =>
  text
    .trim()
    .split("\n")
    .map((line) => (line.trim() === "" ? " ." : ` ${line.trimEnd().replaceAll("\t", "  ")}`))
    .join("\n");

/** A package's files with such names, as one text. */
function textOfFiles(folder, names) {
  const files = readdirSync(folder)
    .filter((name) => names.test(name))
    .sort();
  return files.map((name) => readFileSync(join(folder, name), "utf8")).join("\n\n");
}

/** The licence text without the copyright holders, so that equal licences are listed once. */
const words = (text) =>
  text
    .replaceAll("\r", "")
    .replace(HOLDER, "")
    .replace(/^\s*(?:#*\s*)?\(?(?:the )?(?:mit|isc)(?: license)?\)?(?: \(mit\))?:?\s*$/gim, "")
    .replace(/\n{3,}/g, "\n\n")
    .trim();

function authorOf({ author, name }) {
  const holder = typeof author === "string" ? author : author?.name;
  return holder ?? `the authors of ${name}`;
}

/** A package's copyright holders, licence and licence text. */
function packageOf(folder) {
  const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  const text = textOfFiles(folder, /^(?:licen[cs]e|copying)/i);
  const holders = [...text.matchAll(HOLDER)].map(([, line]) => line.trim().slice(0, 200));
  // Old packages give their choice of licences as a list.
  const stated = [manifest.license ?? "unknown"].flat().join(" OR ");
  const licence = stated.replace(/^\((.*)\)$/, "$1");
  return {
    name: manifest.name,
    holders: holders.length > 0 ? [...new Set(holders)] : [authorOf(manifest)],
    // If there is a choice, use MIT.
    licence: / OR /.test(licence) && /\bMIT\b/.test(licence) ? "MIT" : licence,
    offered: licence,
    text,
    // The sources of word lists must be named wherever the lists go.
    notice: textOfFiles(folder, /^notice/i).replaceAll("\r", ""),
  };
}

/** The packages inside a package. Their licences get the text that another package has for them. */
const inlinedIn = ({ name: outer }) =>
  (INLINED[outer] ?? []).map(([name, licence, ...holders]) => ({
    name: `${outer}/node_modules/${name}`,
    holders,
    licence,
    offered: licence,
    text: licence === "BSD-2-Clause" ? BSD_2_CLAUSE : "",
  }));

const MIT_START = /Permission is hereby granted, free of charge/;

/** The part of a licence file that belongs to this licence, or all of it if that is unclear. */
function partFor(licence, text) {
  if (licence !== "MIT") return words(text);
  const from = text.search(MIT_START);
  return from < 0 ? words(text) : words(text.slice(from).split(/\n\s*Apache License/)[0]);
}

/** Returns the copyright file. `folders` are the bundled packages, `own` is our licence. */
export function copyright(folders, own) {
  const known = new Map();
  const nameFor = (licence, text) => {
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
  const stanza = (files, holders, licence, comment) =>
    [
      `Files: ${files}`,
      `Copyright: ${holders.join("\n ")}`,
      `License: ${licence}`,
      ...(comment === undefined ? [] : [`Comment: ${comment}`]),
    ].join("\n");
  const [, holder = "the authors"] = /^(Copyright.*)$/m.exec(own) ?? [];
  const packages = folders.map(packageOf).sort((one, other) => (one.name < other.name ? -1 : 1));
  const rest = [...packages, ...packages.flatMap(inlinedIn)].map(
    ({ name, holders, licence, offered, text, notice }) => {
      const offer = offered === licence ? [] : [`offered as ${offered}`];
      const notes = [...offer, ...(notice ? [`its notice:\n${indented(notice)}`] : [])];
      const comment = notes.length > 0 ? notes.join("; ") : undefined;
      const named = nameFor(licence, partFor(licence, text));
      return stanza(`*/node_modules/${name}/*`, holders, named, comment);
    },
  );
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
