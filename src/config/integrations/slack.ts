// The settings of the Slack app, and of a destination that posts notifications through it.

import * as v from "valibot";
import {
  httpUrl,
  mapping,
  optional,
  rename,
  text,
  withDefault,
} from "#base/settings/schema-values";
import { destination, token } from "./common.ts";

export const slack = v.pipe(
  mapping({
    app_token: v.pipe(
      token("xapp-"),
      v.description("The app-level token, which begins with `xapp-`."),
    ),
    bot_token: v.pipe(token("xoxb-"), v.description("The bot token, which begins with `xoxb-`.")),
    channel: withDefault(text(0), "", "The default channel for notifications, such as #office."),
    api_url: withDefault(
      v.pipe(
        httpUrl("https://slack.com/api/"),
        v.transform((url) => `${url.replace(/\/+$/, "")}/`),
      ),
      "https://slack.com/api/",
      "The address of Slack's API. You rarely need to change it.",
    ),
  }),
  rename({ api_url: "url" }),
);

export type SlackSettings = v.InferOutput<typeof slack>;

export const slackChannel = destination("slack", {
  channel: optional(text(1), "The channel to post in. Defaults to `chat.slack.channel`."),
});
