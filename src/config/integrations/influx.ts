// The settings for sending readings to a database that accepts InfluxDB's line protocol over HTTP.

import * as v from "valibot";
import {
  mapping,
  optional,
  rename,
  text,
  timerDuration,
  withDefault,
  withoutSlash,
} from "#base/settings/schema-values";
import { httpUrlOrNone, rule, token } from "./common.ts";

export const influx = v.pipe(
  mapping({
    url: withDefault(
      v.pipe(httpUrlOrNone("http://influx.local:8086"), withoutSlash),
      "",
      "The address of the database server. Leave it empty to send nothing.",
    ),
    bucket: optional(text(1), "The bucket to write to (InfluxDB 2 and 3)."),
    org: withDefault(text(0), "", "The organisation that owns the bucket (InfluxDB 2)."),
    token: optional(token(), "A token with write access (InfluxDB 2 and 3)."),
    database: optional(text(1), "The database to write to (InfluxDB 1 and VictoriaMetrics)."),
    username: withDefault(text(0), "", "The user to log in as (InfluxDB 1)."),
    password: optional(text(1), "The user's password (InfluxDB 1)."),
    interval: withDefault(timerDuration("1s"), "10s", "How often to send new readings."),
  }),
  rule(
    ({ url, bucket, database }) =>
      url === "" || (bucket === undefined) !== (database === undefined),
    "set either a bucket or a database, but not both",
  ),
  rename({ interval: "intervalMs" }),
);

export type InfluxSettings = v.InferOutput<typeof influx>;
