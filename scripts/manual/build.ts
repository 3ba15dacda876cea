// Builds the manual that every Pi serves at /manual/. Run it from the root of the repository.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { manifestOf } from "../bundle/manifest.ts";
import { type PageGroup, pageDocument } from "./layout.ts";
import { addressOf, type Page, renderPage } from "./markdown.ts";

const DASHBOARD = "dist/dashboard";

/** The content of each file of the manual, by its address on a Pi. */
export type ManualFiles = Map<string, string | Uint8Array>;

/** Bundles the styles and scripts. They join the dashboard's assets, which browsers cache. */
async function bundleAssets(): Promise<ManualFiles> {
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
function groupsOf(pages: readonly Page[]): PageGroup[] {
  const byAddress = new Map(pages.map((page) => [page.address, page]));
  const contents = byAddress.get("/manual/");
  if (contents === undefined) throw new Error("the manual needs docs/README.md");

  const [, ...sections] = contents.html.split(/(?=<h2 )/);
  return sections.map((html) => {
    const title = html.slice(0, html.indexOf("</h2>")).replace(/<[^>]*>/g, "");
    const addresses = new Set(html.match(/(?<=href=")\/manual\/[^"#]+(?=")/g));
    return { title, pages: [...addresses].flatMap((address) => byAddress.get(address) ?? []) };
  });
}

/** One entry for each section. src/dashboard/manual/search-index.ts reads them. */
function searchEntries(pages: readonly Page[]) {
  return pages.flatMap(({ address, title, sections }) =>
    sections.map(({ id, heading, text }) => ({ id: `${address}#${id}`, title, heading, text })),
  );
}

/** Finds the address of a bundled file, whose name ends with a hash. */
function findAsset(files: ManualFiles, name: string) {
  const found = files.keys().find((address) => address.includes(`/${name}-`));
  if (found === undefined) throw new Error(`the manual's bundle has no file called "${name}"`);
  return found;
}

export async function renderManual(): Promise<ManualFiles> {
  const files = await bundleAssets();
  const pages = readdirSync("docs", { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .sort()
    .map((name) => renderPage(`docs/${name}`));
  const frame = {
    groups: groupsOf(pages).filter((group) => group.pages.length > 0),
    version: manifestOf(".").version,
    script: findAsset(files, "main"),
    styles: findAsset(files, "manual"),
    font: findAsset(files, "inter-latin-wght"),
    logo: findAsset(files, "icon"),
  };

  for (const page of pages) {
    files.set(page.address.replace(/\/$/, "/index.html"), pageDocument(page, frame));
    for (const path of page.files) files.set(addressOf(path), readFileSync(path));
  }
  files.set("/manual/search.json", JSON.stringify(searchEntries(pages)));
  return files;
}

/** Adds the files to the built dashboard, with a compressed copy of each text file. */
export function writeManual(files: ManualFiles): void {
  for (const [address, content] of files) {
    const path = join(DASHBOARD, address);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    if (/\.(html|js|css|svg|json)$/.test(path)) writeFileSync(`${path}.gz`, gzipSync(content));
  }
}
