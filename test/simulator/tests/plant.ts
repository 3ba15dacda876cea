import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";
import { inRepository } from "../../support/repository.ts";
import { startWorker } from "../start-worker.ts";
import type { PlantedWork } from "./planted-worker.ts";

/** A mistake in one file of `src/mesh`: `from` must occur there exactly once. */
export interface Mistake {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

/** The text of the mistake's file with the mistake in it. Throws if the file has changed. */
function sourceWith({ file, from, to }: Mistake): string {
  const text = readFileSync(inRepository(`src/mesh/${file}`), "utf8");
  assert.equal(
    text.split(from).length,
    2,
    `src/mesh/${file} no longer has this text once:\n${from}`,
  );
  return text.replace(from, () => to);
}

/** Runs seeds and scenarios with the mistake. Returns the first failure, or undefined. */
export async function noticed(
  mistake: Mistake,
  { seeds = [], scenarios = [] }: Partial<Pick<PlantedWork, "seeds" | "scenarios">>,
): Promise<string | undefined> {
  const { code: source } = transformSync(sourceWith(mistake), { loader: "ts", format: "esm" });
  const url = pathToFileURL(inRepository(`src/mesh/${mistake.file}`)).href;
  const work: PlantedWork = { url, source, seeds, scenarios };
  const worker = startWorker(new URL("./planted-worker.ts", import.meta.url), work);

  return new Promise((resolve, reject) => {
    worker.once("message", resolve);
    worker.once("error", reject);
  });
}
