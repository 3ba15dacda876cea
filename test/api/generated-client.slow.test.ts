// Generates a TypeScript client from the `/openapi.json` that a node serves, and checks which calls
// the compiler accepts. The calls are only compiled, and never sent.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, symlinkSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { PLATFORMS } from "#firmware-bridge/catalogue";
import { inRepository } from "../support/repository.ts";
import { documentedNode, type OpenApi } from "./documented-node.ts";

const CACHE = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");
const MODULES = join(CACHE, "watercooler-openapi-client/node_modules");
const GENERATOR = join(MODULES, ".bin/openapi-typescript");
const skip = existsSync(GENERATOR) ? false : "openapi-typescript is not installed: see .ci/tools";

const PREAMBLE = `
import createClient from "openapi-fetch";
import type { components, paths } from "./api.js";
type Schemas = components["schemas"];
const api = createClient<paths>();
const params = { path: { id: "desk" } };
const room = (await api.GET("/v1/rooms")).data![0];
const settings = (await api.GET("/v1/settings")).data!.values;
const device = (await api.GET("/v1/devices/{id}", { params })).data!.settings!;
const file = (await api.GET("/v1/office-file")).data!;
`;

const patchSettings = (body: string) => `api.PATCH("/v1/settings", { body: ${body} })`;
const patchDevice = (body: string) => `api.PATCH("/v1/devices/{id}", { params, body: ${body} })`;
const importFile = (body: string) => `api.PUT("/v1/office-file", { body: ${body} })`;
const addDevice = (body: string) => `api.POST("/v1/devices", { body: ${body} })`;
const withType = (value: string, name: string) => `(${value} satisfies Schemas["${name}"])`;

const CORRECT = [
  patchSettings("settings"),
  patchSettings("{ office: null, presence: { away_after: null }, rules: { stuffy: null } }"),
  patchSettings('{ chat: { slack: { channel: "office" } }, notifications: { a: { port: 25 } } }'),
  patchSettings('{ rules: [{ kind: "co2", above: 900, say: "Please open a window." }] }'),
  patchDevice("{ offsets: { humidity: null }, temperature: { filters: null }, password: null }"),
  importFile("file"),
  'api.PUT("/v1/devices/{id}", { params, body: device })',
  'api.PATCH("/v1/rules/{id}", { params, body: { above: null, below: 3 } })',
  ...Object.keys(PLATFORMS).map((platform) => `device.platform === "${platform}"`),
];

/**
 * Correct statements, each with a replacement that makes it wrong. openapi-fetch allows unknown
 * fields beside valid ones and inside maps, so some bodies name their type.
 */
const MISTAKES: readonly [statement: string, right: string, wrong: string][] = [
  [patchSettings("{ office: {} }"), "office: {}", "ofice: 3"],
  [patchSettings('{ presence: { away_after: "5min" } }'), "away_after", "away_afer"],
  [patchSettings("{ thermostat: { eco: 16 } }"), "16", '"16"'],
  [patchSettings(withType("{ thermostat: { eco: 16, frost: 7 } }", "SettingsBody")), "eco", "eko"],
  [withType("{ rules: { stuffy: { above: 900 } } }", "SettingsBody"), "above", "abve"],
  [addDevice('{ platform: "bme280", name: "Desk" }'), "bme280", "bme999"],
  [addDevice('{ platform: "relay", name: "Fan", kind: "switch", pin: 17 }'), "pin", "pinn"],
  ...["altitud", "pin"].map((wrong): [string, string, string] => [
    addDevice(withType('{ platform: "bme280", name: "Desk", altitude: 17 }', "NewDeviceBody")),
    "altitude",
    wrong,
  ]),
  [patchDevice('{ update_interval: "5s" }'), "interval", "intervall"],
  [patchDevice("{ temperature: { filters: [{ median: 5 }] } }"), "median", "medain"],
  [withType('{ rooms: { lab: { floor: "2" } } }', "OfficeFileBody"), "floor", "flor"],
  ["settings.presence?.away_after", "away_after", "away_afer"],
  ['device.platform === "bme280" && device.altitude', "bme280", "push"],
  ["room.readings.temperature!.value satisfies number", "temperature", "motion"],
  ["room.readings.motion!.value satisfies boolean", "motion", "temperature"],
  ["room.targets.temperature!.value satisfies number", "number", "boolean"],
];

/** The responses whose real contents must fit their types. */
const RESPONSES = {
  "/v1/settings": "Settings",
  "/v1/device-settings": "AllDeviceSettings",
  "/v1/office-file": "OfficeFileDocument",
};

function run(cwd: string, program: string, args: readonly string[]): void {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd, encoding: "utf8" });
  assert.equal(status, 0, stdout + stderr);
}

test("a generated client compiles correct calls and rejects mistakes", {
  skip,
}, async (context) => {
  const { node, dir } = await documentedNode(context);
  const description = await node.send<OpenApi>("GET", "/openapi.json");
  writeFileSync(join(dir, "openapi.json"), JSON.stringify(description));

  const statements = [PREAMBLE, ...CORRECT];
  for (const [statement, right, wrong] of MISTAKES) {
    statements.push(statement, `// @ts-expect-error\n${statement.replace(right, wrong)}`);
  }
  for (const [name, { examples = [] }] of Object.entries(description.components.schemas)) {
    statements.push(...examples.map((example) => withType(JSON.stringify(example), name)));
  }
  for (const [path, name] of Object.entries(RESPONSES)) {
    statements.push(withType(JSON.stringify(await node.send("GET", path)), name));
  }
  writeFileSync(join(dir, "client.mts"), statements.join(";\n"));
  symlinkSync(MODULES, join(dir, "node_modules"));

  run(dir, GENERATOR, ["openapi.json", "--output", "api.ts"]);

  const options = ["--noEmit", "--strict", "--skipLibCheck", "--pretty", "--module", "nodenext"];
  run(dir, inRepository("node_modules/.bin/tsc"), [...options, "client.mts"]);
});
