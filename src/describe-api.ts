import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { openApi } from "#api/openapi";
import { FEATURES } from "#daemon/features";
import { demoFeature } from "#demo/feature";

/** Writes the document of `/openapi.json`. Runs when the package is built. */
export function writeOpenApi(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(openApi([...FEATURES, demoFeature()]))}\n`);
}
