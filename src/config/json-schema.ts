// Converts our Valibot schemas into JSON Schema. Editors use the result to check
// `watercooler.yaml`, and the dashboard generates its forms from it.

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type JsonSchema, toJsonSchema } from "@valibot/to-json-schema";
import * as v from "valibot";
import { actuatorSettingsOf, failSafeOf } from "#firmware-bridge/actuators/catalogue";
import { isWired, PLATFORMS, roleOf } from "#firmware-bridge/catalogue";
import { commonSettings, type Platform } from "#firmware-bridge/sensors/platform";
import { officeSchema } from "./office-schema.ts";
import { fileSchema } from "./schema.ts";

const OPTIONS = { errorMode: "ignore", typeMode: "input", target: "draft-07" } as const;

/**
 * Returns the JSON Schema of `watercooler.yaml` in draft-07, which most editors support. It leaves
 * out some rules, such as the limits of a duration. `watercooler doctor config` checks all of them.
 */
export function jsonSchema(): JsonSchema {
  const schema = toJsonSchema(fileSchema, OPTIONS);
  return {
    ...schema,
    title: "watercooler.yaml",
    description: "The configuration of Watercooler on one Pi. All keys are optional.",
  };
}

/** Returns the JSON Schema of the office's settings. */
export function officeJsonSchema(): JsonSchema {
  return toJsonSchema(officeSchema, OPTIONS);
}

/** Describes every device platform for the API, including the JSON Schema of its settings. */
export function platformDocuments() {
  const platforms = Object.entries<Pick<Platform, "settings" | "i2c">>(PLATFORMS);
  return platforms.map(([name, { settings, i2c }]) => {
    const role = roleOf(name);
    const { update_interval = commonSettings.update_interval } = settings;
    const entries: v.ObjectEntries = {
      ...settings,
      ...(role === "actuator" ? actuatorSettingsOf(name) : { update_interval }),
    };

    // Channels are chosen on the device's page, which offers the names that the device really has.
    delete entries.channels;
    const i2cAddresses = i2c?.addresses.map((address) => `0x${address.toString(16)}`);
    if (i2cAddresses !== undefined)
      entries.address = v.optional(v.picklist(i2cAddresses), i2cAddresses[0]);

    return {
      name,
      role,
      is_wired: isWired(name),
      fail_safe: failSafeOf(name),
      settings: toJsonSchema(v.object(entries), OPTIONS),
    };
  });
}

/**
 * Writes the configuration file's schema to `path`, and the dashboard's schemas to the `app` folder
 * beside it. This runs during the build, so that a node never has to load the generator.
 */
export function writeJsonSchema(path: string): void {
  const schema = jsonSchema();
  writeFileSync(path, `${JSON.stringify(schema, undefined, 2)}\n`);

  const app = join(dirname(path), "app");
  mkdirSync(app, { recursive: true });
  writeFileSync(join(app, "settings.schema.json"), `${JSON.stringify(officeJsonSchema())}\n`);
  writeFileSync(join(app, "platforms.json"), JSON.stringify(platformDocuments()));
}
