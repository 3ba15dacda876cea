import * as v from "valibot";
import { typed } from "#base/settings/mistake";
import {
  httpUrl,
  mapping,
  optional,
  rename,
  text,
  timerDuration,
  withDefault,
  withoutSlash,
} from "#base/settings/schema-values";
import { rule, token } from "./common.ts";

const URL_EXAMPLE = "http://influx.local:8086";
const URL_ALLOWED = typed("url", `a URL such as ${URL_EXAMPLE}, or "" for none`, {
  example: URL_EXAMPLE,
});

/** A database that accepts InfluxDB's line protocol over HTTP. */
export const influx = v.pipe(
  mapping({
    url: v.optional(
      v.pipe(v.union([v.literal(""), httpUrl(URL_EXAMPLE)], URL_ALLOWED), withoutSlash),
      "",
    ),
    bucket: optional(text(1), "InfluxDB 2 and 3: the bucket for the readings."),
    org: withDefault(text(0), "", "InfluxDB 2: the organization of the bucket."),
    token: optional(token(), "InfluxDB 2 and 3: a token with write access."),
    database: optional(text(1), "InfluxDB 1 and VictoriaMetrics: the database for the readings."),
    username: withDefault(text(0), "", "InfluxDB 1."),
    password: optional(text(1), "InfluxDB 1: the password of the user."),
    interval: withDefault(timerDuration("1s"), "10s", "How often to send new readings."),
  }),
  rule(
    ({ url, bucket, database }) =>
      url === "" || (bucket === undefined) !== (database === undefined),
    "set one of bucket, database",
  ),
  rename({ interval: "intervalMs" }),
);

export type InfluxSettings = v.InferOutput<typeof influx>;
