// The settings of a destination that posts notifications to any URL.

import * as v from "valibot";
import { httpUrl, optional, text } from "#base/settings/schema-values";
import { destination } from "./common.ts";

/**
 * `destination` adds `to: "webhook"` and the filters that all destinations have. `text(1)` is a
 * text with at least one character.
 */
export const webhook = destination("webhook", {
  url: v.pipe(
    httpUrl("https://example.com/hook"),
    v.description("Each notification is sent to this URL as a POST request."),
  ),
  secret: optional(text(1), "The key used to sign the body of each request with HMAC-SHA-256."),
});

export type WebhookSettings = v.InferOutput<typeof webhook>;
