// The `mqtt` section of the settings, which describes the office's MQTT broker. The Pis discover
// devices on this broker, and publish the office's state there in a form that Home Assistant can
// discover.

import * as v from "valibot";
import { typed } from "#base/settings/mistake";
import {
  brokerUrl,
  flagAs,
  mapping,
  oneOf,
  optional,
  text,
  withDefault,
} from "#base/settings/schema-values";
import { rule } from "./common.ts";

/** These topics are prefixes of longer topics, so they can't begin or end with a slash. */
const TOPIC_ALLOWED = typed(
  "topic",
  "a topic that has no + or #, and doesn't begin or end with a slash",
);
const topic = v.pipe(
  v.string(TOPIC_ALLOWED),
  v.regex(/^[^+#/](?:[^+#]*[^+#/])?$/, TOPIC_ALLOWED),
  text(1),
);
const topicOrNone = v.pipe(
  v.string(TOPIC_ALLOWED),
  v.regex(/^$|^[^+#/](?:[^+#]*[^+#/])?$/, TOPIC_ALLOWED),
  text(0),
);

const URL_EXAMPLE = "mqtt://broker.local:1883";
const URL_ALLOWED = typed("url", `a URL such as ${URL_EXAMPLE}, or "" for no broker`, {
  example: URL_EXAMPLE,
});
const url = v.pipe(
  v.string(URL_ALLOWED),
  v.check((given) => given === "" || v.is(brokerUrl, given), URL_ALLOWED),
);

/** Matches one certificate, and captures its Base64 body. */
const PEM = /-----BEGIN CERTIFICATE-----([\s\w+/=]+)-----END CERTIFICATE-----/g;
const PEM_ALLOWED = "a certificate in PEM format, beginning with -----BEGIN CERTIFICATE-----";
/** Restores the line breaks that OpenSSL needs, which are lost by pasting into a form field. */
const certificates = v.pipe(
  v.string(PEM_ALLOWED),
  v.check((given) => given.replace(PEM, "").trim() === "", PEM_ALLOWED),
  v.transform((given) =>
    given.trim().replace(PEM, (_, body: string) => {
      // PEM has 64 characters per line.
      const lines = body.replace(/\s/g, "").replace(/.{1,64}/g, "$&\n");
      return `\n-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`;
    }),
  ),
);

export const mqtt = v.pipe(
  mapping({
    url: withDefault(
      url,
      "",
      "The broker's URL. The Pis discover devices on this broker and publish the office's " +
        "readings to it.",
    ),
    username: withDefault(text(0), "", "The username, if the broker requires a login."),
    password: optional(text(1), "The password for the broker."),
    ca: withDefault(
      certificates,
      "",
      "The certificate authority to trust for `mqtts://` URLs, in PEM format. Defaults to " +
        "the system's certificates.",
    ),
    topic: withDefault(
      topic,
      "watercooler",
      "The prefix of all topics that Watercooler publishes. Offices that share a broker " +
        "need different prefixes.",
    ),
    discovery: withDefault(
      topicOrNone,
      "homeassistant",
      'Home Assistant\'s discovery prefix. Use `""` to turn discovery off.',
    ),
    targets: withDefault(
      oneOf(["visitor", "write", "read"]),
      "visitor",
      "With `visitor`, anyone who can publish to the broker can change what a visitor can. With " +
        "`write`, they can set targets and thermostat modes, even if visitors can't.",
    ),
    actuators: withDefault(
      oneOf(["write", "read"]),
      "read",
      "With `write`, anyone who can publish to the broker can switch heaters, plugs and " +
        "other actuators.",
    ),
    people: withDefault(
      flagAs("named", "withheld"),
      false,
      "Whether to publish the names of the people who are in the office.",
    ),
  }),
  rule(
    ({ username, url, password }) =>
      // The username can also be part of the URL.
      username !== "" || url.includes("@") || password === undefined,
    typed("no-username", "a password needs a username"),
  ),
);

export type MqttSettings = v.InferOutput<typeof mqtt>;
