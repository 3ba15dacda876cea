import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type JsonSchema, toJsonSchema } from "@valibot/to-json-schema";
import * as v from "valibot";
import { actuatorSettingsOf, failSafeOf } from "#firmware-bridge/actuators/catalogue";
import { PLATFORMS, roleOf } from "#firmware-bridge/catalogue";
import { commonSettings, type Platform } from "#firmware-bridge/sensors/platform";
import { officeSchema } from "./office-schema.ts";
import { fileSchema } from "./schema.ts";

const OPTIONS = { errorMode: "ignore", typeMode: "input", target: "draft-07" } as const;

/**
 * The JSON Schema of `watercooler.yaml`, in draft-07, which most editors support. It leaves out
 * some rules, such as the limits of a duration. `watercooler doctor config` has them all.
 */
export function jsonSchema(): JsonSchema {
  const schema = toJsonSchema(fileSchema, OPTIONS);
  return {
    ...schema,
    title: "watercooler.yaml",
    description: "The configuration of Watercooler on one Pi. All keys are optional.",
  };
}

/** The JSON Schema of the office settings. The dashboard makes a form of it. */
export function officeJsonSchema(): JsonSchema {
  return toJsonSchema(officeSchema, OPTIONS);
}

/** The answer of `GET /v1/platforms`. The dashboard makes a form of each. */
export function platformDocuments() {
  const all = Object.entries<Pick<Platform, "settings" | "i2c">>(PLATFORMS);
  return all.map(([name, { settings, i2c }]) => {
    const role = roleOf(name);
    const { update_interval = commonSettings.update_interval } = settings;
    const entries: v.ObjectEntries = {
      ...settings,
      ...(role === "actuator" ? actuatorSettingsOf(name) : { update_interval }),
    };
    // The page of a device offers the names that the device has.
    delete entries.channels;
    const usual = i2c?.addresses.map((address) => `0x${address.toString(16)}`);
    if (usual !== undefined) entries.address = v.optional(v.picklist(usual), usual[0]);
    return {
      name,
      role,
      fail_safe: failSafeOf(name),
      settings: toJsonSchema(v.object(entries), OPTIONS),
    };
  });
}

/** Runs when the package is built, so that a node never loads the generator. */
export function writeJsonSchema(path: string): void {
  const schema = jsonSchema();
  writeFileSync(path, `${JSON.stringify(schema, undefined, 2)}\n`);
  const app = join(dirname(path), "app");
  mkdirSync(app, { recursive: true });
  writeFileSync(join(app, "settings.schema.json"), `${JSON.stringify(officeJsonSchema())}\n`);
  writeFileSync(join(app, "platforms.json"), JSON.stringify(platformDocuments()));
}
