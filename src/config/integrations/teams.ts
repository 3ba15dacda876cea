import type * as v from "valibot";
import { httpUrl } from "#base/settings/schema-values";
import { announcement } from "./common.ts";

export const teams = announcement("teams", {
  url: httpUrl("https://example.api.powerplatform.com/powerautomate/automations/direct/workflows"),
});

export type TeamsSettings = v.InferOutput<typeof teams>;
