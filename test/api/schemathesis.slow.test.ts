import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { openApi } from "#api/openapi";
import { FEATURES } from "#daemon/features";
import { inRepository } from "../support/repository.ts";
import { documentedNode, type OpenApi } from "./documented-node.ts";

const CONFIG = inRepository("test/api/schemathesis.toml");
/** The number of random requests per operation. With five, the test takes about a minute. */
const EXAMPLES_MAX = 5;

const isInstalled = spawnSync("schemathesis", ["--version"]).status === 0;
const skip = isInstalled ? false : "schemathesis is not installed: pip install schemathesis";

/**
 * With their exact types, random values for these bodies would be accepted, and the node would
 * connect to random hosts and open random hardware. Schemathesis therefore only gets their outer
 * shapes. The responses keep their exact types.
 */
const CONNECTING_BODIES = [
  "SettingsBody",
  "OfficeFileBody",
  "DeviceBody",
  "NewDeviceBody",
  "DevicePatchBody",
];

function writeDescription(path: string, served: OpenApi): void {
  const outerShapes = openApi(FEATURES).components.schemas;
  const schemas: Record<string, unknown> = { ...served.components.schemas };
  for (const name of CONNECTING_BODIES) schemas[name] = outerShapes[name];

  writeFileSync(path, JSON.stringify({ ...served, components: { ...served.components, schemas } }));
}

test("random requests get the answers that /openapi.json describes", { skip }, async (context) => {
  const { node, url, dir } = await documentedNode(context);
  const admin = await node.createToken();
  const description = join(dir, "openapi.json");
  writeDescription(description, await node.send<OpenApi>("GET", "/openapi.json"));

  const checks = ["--checks", "all"];
  // Schemathesis doesn't see that /v1/imports/preview also matches /v1/imports/{id}. The Allow
  // header is checked in http-examples.slow.test.ts instead.
  checks.push("--exclude-checks", "allow_header_conformance");
  // A visitor's requests would be refused before they reach most operations.
  const bearer = ["--header", `Authorization: Bearer ${admin.token}`];
  const args = ["--config-file", CONFIG, "run", description, "--url", url, ...checks, ...bearer];
  // A fixed seed makes every run send the same requests.
  const limits = ["--max-examples", String(EXAMPLES_MAX), "--seed", "1", "--no-color"];

  const { code, report } = await new Promise<{ code: unknown; report: string }>((resolve) => {
    execFile("schemathesis", [...args, ...limits], { cwd: dir }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, report: stdout + stderr }),
    );
  });
  assert.equal(code, 0, report);
});
