// Settings: what is set once for all Pis of the office.
//
// Administrators change them through any Pi. Each key and each rule is a row, so
// changes of different keys never displace each other. Every Pi checks a value before it applies
// it, and holds all of them, secrets too.
//
// When a Pi dies or is removed, the settings that were made through it stay.

import type { Feature } from "#feature/feature";
import { orRefuse } from "#feature/operation";
import { nodesFeature } from "../nodes/feature.ts";
import { settingsOperations } from "./operations.ts";
import * as schemas from "./schemas.ts";
import { DEFAULT_RULES } from "./shared/ready-rules.ts";
import { SharedSettings } from "./shared-settings.ts";
import { SETTINGS_TABLES, settingsTable } from "./tables.ts";

export const settingsFeature: Feature<SharedSettings> = {
  tag: "Office settings",
  tables: SETTINGS_TABLES,
  schemas,
  operations: settingsOperations,
  checkChanges: (changes, settings) => orRefuse(settings.check(changes)),
  defaultsOf(entryKey, settings) {
    const key = settingsTable.keyOf(entryKey) ?? "";
    const rule = DEFAULT_RULES.has(key) && settings.stored(key);
    return rule ? { value: rule } : undefined;
  },
  create(context) {
    const settings = context.run(new SharedSettings(context));
    settings.subscribe(() => context.use(nodesFeature).publisher.pollSoon());
    return settings;
  },
};
