// Writes small PNG and GIF files with ImageMagick.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Page } from "playwright-core";

const FRAME_MS = 100;
/** A frame that does not change is shown for this long at most. */
const STILL_MS_MAX = 2_000;
const LAST_FRAME_MS = 5_000;

/** Other programs are called "convert" too. */
const MAGICK = ["magick", "/usr/bin/convert", "convert"].find((program) =>
  spawnSync(program, ["-version"], { encoding: "utf8" }).stdout?.includes("ImageMagick"),
);
export const hasImageMagick = MAGICK !== undefined;

/** Writes a screenshot with 256 colours, which makes the file about a third of the size. */
export function writePng(path: string, input: Buffer): void {
  const options = ["+dither", "-colors", "256", "-strip"];
  execFileSync(MAGICK ?? "magick", ["png:-", ...options, `png8:${path}`], { input });
}

/** Writes a GIF of the page while `action` runs. */
export async function writeGif(path: string, page: Page, action: (page: Page) => Promise<void>) {
  const frames: { readonly png: Buffer; readonly atMs: number }[] = [];
  let isOver = false;
  const record = async () => {
    while (!isOver) {
      const png = await page.screenshot();
      if (!frames.at(-1)?.png.equals(png)) frames.push({ png, atMs: Date.now() });
      await sleep(FRAME_MS);
    }
  };
  await Promise.all([record(), action(page).finally(() => (isOver = true))]);

  const folder = mkdtempSync(join(tmpdir(), "watercooler-film-"));
  const inputs = frames.flatMap(({ png, atMs }, index) => {
    const next = frames[index + 1];
    const shownMs = next ? Math.min(STILL_MS_MAX, next.atMs - atMs) : LAST_FRAME_MS;
    const file = join(folder, `${index}.png`);
    writeFileSync(file, png);
    return ["-delay", String(Math.round(shownMs / 10)), file];
  });
  const options = ["+dither", "-layers", "Optimize"];
  execFileSync(MAGICK ?? "magick", ["-loop", "0", ...inputs, ...options, path]);
  rmSync(folder, { recursive: true });
}
