// Writes the project's public addresses into the documentation, the installer and the package.
import { existsSync, readdirSync, readFileSync } from "node:fs";

export interface Addresses {
  readonly releases: string;
  readonly repository: string;
  /** A name and an email address, such as "Ana <ana@example.com>". */
  readonly maintainer: string;
}

interface Block {
  readonly requiredIn: readonly string[];
  readonly lines: (addresses: Addresses) => readonly string[];
}

/** Records the addresses that were filled in, so that a later run can find and change them. */
const SAVED = "deploy/release/addresses.json";
const CONTROL = "deploy/deb/files/control";
const OTHER_FILES = ["deploy/deb/files/changelog", "deploy/install.sh"];

/** The texts that stand for the addresses until the maintainer has set up releases. */
const PLACEHOLDERS: Addresses = {
  releases: "RELEASE_URL",
  repository: "REPOSITORY",
  maintainer: "Watercooler authors <maintainers@watercooler.invalid>",
};

/**
 * The parts of a page that are written from scratch. Each one lies between a line with
 * `<!-- NAME:start -->` and a line with `<!-- NAME:end -->`, which can be indented. Any page can
 * contain a block, and the pages in `requiredIn` must.
 */
const BLOCKS: Record<string, Block> = {
  install: {
    requiredIn: ["README.md", "docs/getting-started.md"],
    lines: ({ releases }) => [
      "Log in to the first Pi with SSH, and run this command there:",
      "",
      "```sh",
      `curl -fsSL ${releases}/install.sh | sudo sh`,
      "```",
    ],
  },
  contact: {
    requiredIn: ["SECURITY.md"],
    lines: ({ maintainer }) => [`You can also send an email to <${emailOf(maintainer)}>.`],
  },
};

const emailOf = (maintainer: string) => maintainer.replace(/^.*?<(.+)>$/, "$1");

/** Returns the addresses from the last run, or undefined. */
export function savedAddresses(): Addresses | undefined {
  return existsSync(SAVED) ? JSON.parse(readFileSync(SAVED, "utf8")) : undefined;
}

/**
 * Returns the new content of each file as `[path, text]`, without writing anything. Throws if a
 * page has lost its markers.
 */
export function filesWith(addresses: Addresses): [path: string, text: string][] {
  const replace = addressReplacer(addresses);
  const read = (path: string) => replace(readFileSync(path, "utf8"));

  const files = new Map([[CONTROL, withHomepage(read(CONTROL), addresses.repository)]]);
  for (const path of OTHER_FILES) files.set(path, read(path));
  for (const page of pages()) files.set(page, withBlocks(page, read(page), addresses));
  files.set(SAVED, `${JSON.stringify(addresses, null, 2)}\n`);
  return [...files];
}

function pages() {
  const guides = readdirSync("docs", { recursive: true }).map((name) => `docs/${name}`);
  const found = [...readdirSync("."), ...guides].filter((path) => path.endsWith(".md"));
  const required = Object.values(BLOCKS).flatMap(({ requiredIn }) => requiredIn);
  return new Set([...required, ...found]);
}

/** Returns a function that replaces both the placeholders and the previous addresses in a text. */
function addressReplacer(addresses: Addresses) {
  const replacements = new Map<string, string>();
  for (const previous of [PLACEHOLDERS, savedAddresses() ?? PLACEHOLDERS]) {
    replacements.set(previous.releases, addresses.releases);
    replacements.set(previous.repository, addresses.repository);
    replacements.set(previous.maintainer, addresses.maintainer);
    replacements.set(emailOf(previous.maintainer), emailOf(addresses.maintainer));
  }

  // One address can be the beginning of another, so the longest one is tried first.
  const choices = [...replacements.keys()]
    .sort((a, b) => b.length - a.length)
    .map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  const pattern = new RegExp(`(?<![\\w-])(?:${choices.join("|")})(?![\\w-])`, "g");
  return (text: string) => text.replace(pattern, (found) => replacements.get(found) ?? found);
}

function withHomepage(control: string, repository: string) {
  if (/^Homepage:/m.test(control)) return control;
  return control.replace(/^Description:/m, `Homepage: ${repository}\nDescription:`);
}

function withBlocks(page: string, original: string, addresses: Addresses) {
  let text = original;
  for (const [name, { requiredIn, lines }] of Object.entries(BLOCKS)) {
    const start = `<!-- ${name}:start -->`;
    const end = `<!-- ${name}:end -->`;
    const block = new RegExp(`^( *)${start}$(?:(?!${start}).)*?^ *${end}$`, "gms");
    const starts = text.match(new RegExp(`^ *${start}$`, "gm"))?.length ?? 0;
    const blocks = text.match(block)?.length ?? 0;
    if (blocks !== starts || (blocks === 0 && requiredIn.includes(page))) {
      throw new Error(
        `${page} needs a line with ${start}, followed by a line with ${end}. ` +
          "Put these markers around the text that this command should replace, then try again.",
      );
    }

    const content = [start, "", ...lines(addresses), "", end];
    text = text.replace(block, (_, indent: string) =>
      content.map((line) => (indent + line).trimEnd()).join("\n"),
    );
  }
  return text;
}
