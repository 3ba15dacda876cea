// The settings of a destination that sends push notifications through ntfy.

import * as v from "valibot";
import { httpUrl, optional } from "#base/settings/schema-values";
import { destination, token } from "./common.ts";

export const ntfy = destination("ntfy", {
  url: v.pipe(
    httpUrl("https://ntfy.sh/my-office"),
    v.description("The address of your ntfy topic."),
  ),
  token: optional(token(), "The access token, if the topic is protected."),
});

export type NtfySettings = v.InferOutput<typeof ntfy>;
