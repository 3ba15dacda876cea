import { readBuiltFile } from "#base/built-file";
import { meets } from "#feature/caller";
import type { Operation } from "#feature/operation";
import { encodedJson, operation } from "#feature/operation";
import { settingsFormSchema, settingsSchema } from "./schemas.ts";
import type { SharedSettings } from "./shared-settings.ts";
import { settingsDocument } from "./view.ts";

export const settingsOperations: readonly Operation<SharedSettings>[] = [
  operation({
    at: "GET /v1/settings",
    summary: "The settings that all Pis of the office share",
    returns: settingsSchema,
    run: ({ caller, context }) =>
      settingsDocument(context.replica, meets(caller, "administrator") ? "administrator" : "other"),
  }),
  operation({
    at: "GET /v1/settings/all",
    summary: "The same, but refused if parts would be left out. Changes start from this",
    needs: "administrator",
    returns: settingsSchema,
    run: ({ context }) => settingsDocument(context.replica, "administrator"),
  }),
  operation({
    at: "GET /v1/settings/schema",
    summary: "The JSON Schema of the settings that all Pis share",
    returns: settingsFormSchema,
    answers: { 200: "A schema of draft-07." },
    run: async () => encodedJson(await readBuiltFile("settings.schema.json")),
  }),
];
