import * as v from "valibot";
import {
  httpUrl,
  mapping,
  optional,
  text,
  withDefault,
  withoutSlash,
} from "#base/settings/schema-values";
import { announcement, token } from "./common.ts";

export const mattermost = mapping({
  url: v.pipe(httpUrl("https://chat.example.com"), withoutSlash),
  token: v.pipe(token(), v.description("The access token of the bot.")),
  channel: withDefault(
    text(0),
    "",
    "The channel for announcements, as team/channel or the id of a channel.",
  ),
});

export type MattermostSettings = v.InferOutput<typeof mattermost>;

export const mattermostChannel = announcement("mattermost", {
  channel: optional(text(1), "Default: chat.mattermost.channel."),
});
