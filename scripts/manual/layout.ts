// The frame around each page of the manual. Its styles and scripts are in src/dashboard/manual.
import type { Page, Section } from "./markdown.ts";

/** One heading of the sidebar, with the pages below it. */
export interface PageGroup {
  readonly title: string;
  readonly pages: readonly Page[];
}

/** The parts that all pages share. `script`, `styles`, `font` and `logo` are addresses. */
interface Frame {
  readonly groups: readonly PageGroup[];
  readonly version: string;
  readonly script: string;
  readonly styles: string;
  readonly font: string;
  readonly logo: string;
}

const escaped = (text: string) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

function sidebar(groups: readonly PageGroup[], current: Page) {
  const item = (page: Page) => {
    const mark = page === current ? ' aria-current="page"' : "";
    return `<li><a href="${page.address}"${mark}>${escaped(page.title)}</a></li>`;
  };
  const group = ({ title, pages }: PageGroup) =>
    `<p>${title}</p><ul>${pages.map(item).join("")}</ul>`;
  return groups.map(group).join("\n");
}

function outline({ sections }: Page) {
  const headings = sections.slice(1).filter(({ depth }) => depth <= 2);
  if (headings.length < 2) return "";

  const item = ({ id, heading }: Section) => `<li><a href="#${id}">${escaped(heading)}</a></li>`;
  return `<nav class="outline" aria-label="On this page">
<details><summary>On this page</summary><ul>${headings.map(item).join("")}</ul></details>
</nav>`;
}

/** The whole HTML document of a page. */
export function pageDocument(page: Page, { groups, version, script, styles, font, logo }: Frame) {
  const title = page.address === "/manual/" ? page.title : `${page.title} · Watercooler manual`;

  return `<!doctype html>
<html lang="en" class="with-font">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escaped(title)}</title>
<link rel="icon" href="${logo}" type="image/svg+xml">
<link rel="preload" href="${font}" as="font" crossorigin>
<link rel="stylesheet" href="${styles}">
<script type="module" blocking="render" src="${script}"></script>
</head>
<body>
<header>
<a class="skip" href="#manual-page">Skip to content</a>
<button type="button" class="menu" aria-expanded="false" aria-controls="manual-menu">Menu</button>
<a class="brand" href="/manual/"><img src="${logo}" alt=""><b>Watercooler</b> Manual</a>
<div class="search" role="search">
<input type="search" placeholder="Search" aria-label="Search the manual" autocomplete="off">
<div class="results" hidden><p role="status"></p><ul></ul></div>
</div>
<span class="version">Version ${version}</span>
</header>
<div class="columns">
<nav id="manual-menu" class="contents" aria-label="Manual">
<a class="back" href="/">Back to the dashboard</a>
${sidebar(groups, page)}
</nav>
${outline(page)}
<main id="manual-page" tabindex="-1">
${page.html}
<footer>This manual describes Watercooler ${version}.</footer>
</main>
</div>
</body>
</html>
`;
}
