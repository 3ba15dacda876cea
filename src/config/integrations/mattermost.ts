// The settings of the Mattermost bot, and of a destination that posts notifications through it.

import * as v from "valibot";
import {
  httpUrl,
  mapping,
  optional,
  text,
  withDefault,
  withoutSlash,
} from "#base/settings/schema-values";
import { destination, token } from "./common.ts";

export const mattermost = mapping({
  url: v.pipe(
    httpUrl("https://chat.example.com"),
    v.description("The address of your Mattermost server."),
    withoutSlash,
  ),
  token: v.pipe(token(), v.description("The bot's access token.")),
  channel: withDefault(
    text(0),
    "",
    "The default channel for notifications, written as team/channel or as a channel ID.",
  ),
});

export type MattermostSettings = v.InferOutput<typeof mattermost>;

export const mattermostChannel = destination("mattermost", {
  channel: optional(text(1), "The channel to post in. Defaults to `chat.mattermost.channel`."),
});
