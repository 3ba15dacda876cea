import type * as v from "valibot";
import { httpUrl, optional } from "#base/settings/schema-values";
import { announcement, token } from "./common.ts";

export const ntfy = announcement("ntfy", {
  url: httpUrl("https://ntfy.sh/my-office"),
  token: optional(token(), "The access token of the topic."),
});

export type NtfySettings = v.InferOutput<typeof ntfy>;
