// Turns one Markdown page of docs/ into HTML, with the same anchors that GitHub gives it.
import { existsSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import GithubSlugger from "github-slugger";
import { Marked, type RendererObject } from "marked";

/** A heading, and the text up to the next heading. */
export interface Section {
  readonly depth: number;
  readonly id: string;
  readonly heading: string;
  readonly text: string;
}

export interface Page {
  readonly address: string;
  readonly title: string;
  readonly html: string;
  readonly sections: readonly Section[];
  /** The paths of the images and other files that the page needs. */
  readonly files: ReadonlySet<string>;
}

/** The manual offers these files for download, even if they are outside docs/. */
const EXAMPLE_FILE = /^(?!\.github).*\.(csv|json|ya?ml)$/;
/** A table cell with more characters than this needs a wider column. */
const SHORT_CELL_LENGTH = 40;
/** On a phone, a table with at least this many columns shows each row as a block. */
const STACKED_COLUMNS_MIN = 3;
const ENTITIES: Record<string, string> = {
  "&amp;": "&",
  "&lt;": "<",
  "&gt;": ">",
  "&quot;": '"',
  "&#39;": "'",
};

/** The text of a piece of HTML, without its tags. */
function plainText(html: string) {
  return html.replace(/<[^>]*>/g, "").replace(/&[#\w]+;/g, (found) => ENTITIES[found] ?? found);
}

/** The address at which a Pi serves a file of the repository, such as `docs/rooms.md`. */
export function addressOf(path: string): string {
  if (path === "docs/README.md") return "/manual/";
  if (!path.startsWith("docs/")) return `/manual/files/${path}`;
  return path.replace("docs/", "/manual/").replace(/\.md$/, ".html");
}

/**
 * Points links and images at the served manual, and collects the files to copy. A link to anything
 * that the manual doesn't contain, such as source code, becomes text that names the path.
 */
function withServedLinks(html: string, page: string, files: Set<string>) {
  const isLocal = (target: string) => !/^([a-z]+:|#|\/)/.test(target);
  const pathOf = (target: string) => posix.join(posix.dirname(page), target.replace(/#.*/, ""));
  const serve = (target: string) => {
    const path = pathOf(target);
    if (!path.endsWith(".md") && existsSync(path)) files.add(path);
    return addressOf(path) + target.replace(/^[^#]*/, "");
  };

  const link = (whole: string, target: string, label: string) => {
    if (!isLocal(target)) return whole;

    const path = pathOf(target);
    if (path.startsWith("docs/")) return `<a href="${serve(target)}">${label}</a>`;
    if (EXAMPLE_FILE.test(path)) return `<a href="${serve(target)}" download>${label}</a>`;
    if (plainText(label).includes(posix.basename(path))) return label;
    return `${label} (<code>${path}</code> in the source code)`;
  };
  const image = (whole: string, start: string, target: string) =>
    isLocal(target) ? `${start}${serve(target)}"` : whole;

  return html
    .replace(/<a [^>]*?href="([^"]*)"[^>]*>(.*?)<\/a>/gs, link)
    .replace(/(<(?:img|source)\s[^>]*?src(?:set)?=")([^"]*)"/g, image);
}

/** Labels the cells of a wide table with their column's heading, so that phones can stack them. */
function withLabelledCells(table: string) {
  const labels = [...table.matchAll(/<th\b[^>]*>(.*?)<\/th>/g)].map(([, heading = ""]) =>
    heading.replace(/<[^>]*>/g, "").replaceAll('"', "&quot;"),
  );
  if (labels.length < STACKED_COLUMNS_MIN) return table;

  let index = 0;
  return table
    .replace("<table>", '<table class="stacked">')
    .replace(/<td\b/g, () => `<td data-label="${labels[index++ % labels.length]}"`);
}

/** Lets wide blocks scroll on their own, and shows GitHub's `> [!NOTE]` as a callout. */
function withStyledBlocks(html: string) {
  const callout = (_: string, kind: string) => {
    const name = kind.toLowerCase();
    return `<blockquote class="${name}"><p><b class="callout-name">${name}</b>`;
  };
  const cell = (whole: string, content: string) =>
    plainText(content).length > SHORT_CELL_LENGTH ? `<td class="sentence">${content}</td>` : whole;
  const table = (whole: string) =>
    `<div class="table" tabindex="0">${withLabelledCells(whole)}</div>`;

  return html
    .replace(/<td>(.*?)<\/td>/g, cell)
    .replaceAll("<pre>", '<pre tabindex="0">')
    .replace(/<table>.*?<\/table>/gs, table)
    .replace(/<blockquote>\s*<p>\[!([A-Z]+)\]/g, callout);
}

function sectionsOf(html: string): Section[] {
  const headings = [...html.matchAll(/<h(\d) id="([^"]*)">(.*?)<\/h\1>/gs)];
  return headings.map(({ 0: whole, 1: depth, 2: id = "", 3: heading = "", index }, at) => {
    const body = html.slice(index + whole.length, headings[at + 1]?.index);
    const text = plainText(body).replace(/\s+/g, " ").trim();
    return { depth: Number(depth), id, heading: plainText(heading), text };
  });
}

/** Renders the Markdown file at `path`, such as `docs/rooms.md`. */
export function renderPage(path: string): Page {
  const slugger = new GithubSlugger();
  const renderer: RendererObject = {
    heading({ tokens, depth }) {
      const content = this.parser.parseInline(tokens);
      const id = slugger.slug(plainText(content));
      const hasLink = content.includes("<a ");
      const linked = hasLink ? content : `<a href="#${id}">${content}</a>`;
      return `<h${depth} id="${id}">${linked}</h${depth}>\n`;
    },
  };

  const files = new Set<string>();
  const plain = new Marked({ renderer }).parse(readFileSync(path, "utf8"), { async: false });
  const html = withStyledBlocks(withServedLinks(plain, path, files));
  const sections = sectionsOf(html);

  return { address: addressOf(path), title: sections[0]?.heading ?? path, html, sections, files };
}
