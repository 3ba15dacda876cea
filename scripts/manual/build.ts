// Builds the manual that every Pi serves at /manual/. Run it from the root of the repository.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { pageDocument } from "./layout.ts";
import { addressOf, renderPage } from "./markdown.ts";

const DASHBOARD = "dist/dashboard";

/** Bundles the styles and scripts. They join the dashboard's assets, which browsers cache. */
async function bundleAssets() {
  const { outputFiles } = await build({
    entryPoints: ["manual/main.ts", "manual/manual.css", "icon.svg"].map(
      (path) => `src/dashboard/${path}`,
    ),
    outdir: join(DASHBOARD, "assets/manual"),
    entryNames: "[name]-[hash]",
    loader: { ".woff2": "file", ".svg": "copy" },
    target: ["chrome80", "firefox78", "safari14.1"],
    format: "esm",
    bundle: true,
    splitting: true,
    minify: true,
    write: false,
  });
  return new Map(outputFiles.map((file) => [`/${relative(DASHBOARD, file.path)}`, file.contents]));
}

/** The groups of the sidebar: each section of docs/README.md, with the whole pages it links to. */
function groupsOf(pages) {
  const byAddress = new Map(pages.map((page) => [page.address, page]));
  const [, ...sections] = byAddress.get("/manual/").html.split(/(?=<h2 )/);

  return sections.map((html) => {
    const title = html.slice(0, html.indexOf("</h2>")).replace(/<[^>]*>/g, "");
    const addresses = new Set(html.match(/(?<=href=")\/manual\/[^"#]+(?=")/g));
    return { title, pages: [...addresses].flatMap((address) => byAddress.get(address) ?? []) };
  });
}

/** One entry for each section. src/dashboard/manual/search-index.ts reads them. */
function searchEntries(pages) {
  return pages.flatMap(({ address, title, sections }) =>
    sections.map(({ id, heading, text }) => ({ id: `${address}#${id}`, title, heading, text })),
  );
}

/** Returns the content of every file of the manual, by its address on a Pi. */
export async function renderManual() {
  const files = await bundleAssets();
  const asset = (name) => [...files.keys()].find((address) => address.includes(`/${name}-`));
  const pages = readdirSync("docs", { recursive: true })
    .filter((name) => name.endsWith(".md"))
    .sort()
    .map((name) => renderPage(`docs/${name}`));
  const frame = {
    groups: groupsOf(pages).filter((group) => group.pages.length > 0),
    version: JSON.parse(readFileSync("package.json", "utf8")).version,
    script: asset("main"),
    styles: asset("manual"),
    font: asset("inter-latin-wght"),
    logo: asset("icon"),
  };

  for (const page of pages) {
    files.set(page.address.replace(/\/$/, "/index.html"), pageDocument(page, frame));
    for (const path of page.files) files.set(addressOf(path), readFileSync(path));
  }
  files.set("/manual/search.json", JSON.stringify(searchEntries(pages)));
  return files;
}

/** Adds the files to the built dashboard, with a compressed copy of each text file. */
export function writeManual(files) {
  for (const [address, content] of files) {
    const path = join(DASHBOARD, address);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    if (/\.(html|js|css|svg|json)$/.test(path)) writeFileSync(`${path}.gz`, gzipSync(content));
  }
}
