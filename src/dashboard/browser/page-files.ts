// The scripts and styles of the page. Most of them are loaded on demand.

import { Shared } from "./shared.ts";

/** Whether a file could not be loaded. Only a reload is sure to ask for it again. */
export const isFileMissing = new Shared(false);
window.addEventListener("vite:preloadError", () => isFileMissing.set(true));

/** The paths of the files that the page's address serves now. Rejects without an answer. */
export async function listPageFiles(): Promise<readonly string[]> {
  const names = (await (await fetch("/files.json")).json()) as readonly string[];
  return names.map((name) => `/${name}`);
}

/** Puts files into the browser's cache. Rejects if one does not come. */
export async function cacheFiles(paths: readonly string[]): Promise<void> {
  for (const path of paths) {
    const reply = await fetch(path);
    if (!reply.ok) throw new Error(`${path} answers ${reply.status}`);
    await reply.blob();
  }
}
