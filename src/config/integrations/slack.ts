import * as v from "valibot";
import {
  httpUrl,
  mapping,
  optional,
  rename,
  text,
  withDefault,
} from "#base/settings/schema-values";
import { announcement, token } from "./common.ts";

export const slack = v.pipe(
  mapping({
    app_token: v.pipe(token("xapp-"), v.description("The app-level token.")),
    bot_token: v.pipe(token("xoxb-"), v.description("The token of the bot.")),
    channel: withDefault(text(0), "", "The channel for announcements, such as #office."),
    api_url: v.optional(
      v.pipe(
        httpUrl("https://slack.com/api/"),
        v.transform((url) => `${url.replace(/\/+$/, "")}/`),
      ),
      "https://slack.com/api/",
    ),
  }),
  rename({ api_url: "url" }),
);

export type SlackSettings = v.InferOutput<typeof slack>;

export const slackChannel = announcement("slack", {
  channel: optional(text(1), "Default: chat.slack.channel."),
});
