// The settings of a destination that sends notifications to Microsoft Teams.

import * as v from "valibot";
import { SEVERITIES } from "#base/problems/order";
import { httpUrl } from "#base/settings/schema-values";
import { destination } from "./common.ts";

export const teams = destination(
  "teams",
  {
    url: v.pipe(
      httpUrl("https://example.api.powerplatform.com/powerautomate/automations/direct/workflows"),
      v.description("The webhook address of your Teams workflow."),
    ),
  },
  // Microsoft can turn off a workflow that hasn't run for 90 days, and the next alert would be lost.
  // The weekly report keeps the workflow in use.
  [...SEVERITIES, "report"],
);

export type TeamsSettings = v.InferOutput<typeof teams>;
