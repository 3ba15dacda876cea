// The settings of a destination that sends notifications to Microsoft Teams.

import * as v from "valibot";
import { httpUrl } from "#base/settings/schema-values";
import { destination } from "./common.ts";

export const teams = destination("teams", {
  url: v.pipe(
    httpUrl("https://example.api.powerplatform.com/powerautomate/automations/direct/workflows"),
    v.description("The webhook address of your Teams workflow."),
  ),
});

export type TeamsSettings = v.InferOutput<typeof teams>;
