// Generates the OpenAPI document when the package is built. The Pis serve it as `/openapi.json`.

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { openApi } from "#api/openapi";
import { FEATURES } from "#daemon/features";
import { demoFeature } from "#demo/feature";

export function writeOpenApi(path: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${JSON.stringify(openApi([...FEATURES, demoFeature()]))}\n`);
}
