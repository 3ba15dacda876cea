import type * as v from "valibot";
import { httpUrl, optional, text } from "#base/settings/schema-values";
import { announcement } from "./common.ts";

export const webhook = announcement("webhook", {
  url: httpUrl("https://example.com/hook"),
  secret: optional(text(1), "The key that signs the body, by HMAC-SHA-256."),
});

export type WebhookSettings = v.InferOutput<typeof webhook>;
