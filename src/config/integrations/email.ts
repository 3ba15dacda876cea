// The settings of a destination that sends notifications by email, through an SMTP server.

import * as v from "valibot";
import { typed } from "#base/settings/mistake";
import { list, oneOf, optional, text, whole, withDefault } from "#base/settings/schema-values";
import { destination, rule } from "./common.ts";

export const RECIPIENTS_MAX = 20;
/** A host name, an IPv4 address or an IPv6 address, without a port. */
const SERVER = /^(?:[\w.-]{1,253}|[\da-f]*:[\da-f]*:[\da-f:.]+)$/i;
/**
 * A single plain address. Display names, commas and brackets could inject recipients or headers.
 */
const ADDRESS = /^[\w.!#$%&'*+/=?^`{|}~-]{1,64}@[\p{L}\d.-]{1,253}$/u;

/**
 * Returns the schema of a string that matches `pattern`. Its error message describes the expected
 * value, with an example.
 */
function textLike(pattern: RegExp, description: string, example: string) {
  const errorMessage = typed("like-example", `${description} such as ${example}`, { example });
  return v.pipe(
    v.string(errorMessage),
    v.check((given) => pattern.test(given), errorMessage),
    v.examples([example]),
  );
}

export const email = v.pipe(
  destination(
    "email",
    {
      server: v.pipe(
        textLike(SERVER, "a host name without a port,", "smtp.example.com"),
        v.description("Your email provider's SMTP server."),
      ),
      port: withDefault(
        whole(1, 65_535),
        587,
        "The server's port. This is usually 587 or 465, or 25 for a relay.",
      ),
      encryption: withDefault(
        oneOf(["automatic", "starttls", "tls", "none"] as const),
        "automatic",
        "`automatic` uses TLS on port 465 and requires STARTTLS on other ports. `none` " +
          "sends everything unencrypted, including the password, so only use it for a relay " +
          "on your own network.",
      ),
      username: optional(
        text(1),
        "This is usually your full email address. A relay might not need a username.",
      ),
      password: optional(text(1), "Gmail and many other providers require an app password."),
      from: v.pipe(
        textLike(ADDRESS, "an email address", "watercooler@example.com"),
        v.description("The sender's address. The account must be allowed to send from it."),
      ),
      recipients: v.pipe(
        list(textLike(ADDRESS, "an email address", "ana@example.com"), "a list of addresses"),
        v.minLength(1, typed("missing", "a list with at least one address")),
        v.maxLength(RECIPIENTS_MAX, `a list of at most ${RECIPIENTS_MAX} addresses`),
        v.description(`Up to ${RECIPIENTS_MAX} addresses. Each recipient gets a separate message.`),
      ),
    },
    // These are the events that are sent by default.
    ["critical", "warning", "report"],
  ),
  // This check covers two fields, so `forward` reports its error at `to`, the key that holds the
  // destination's type ("email").
  v.forward(
    rule(
      ({ username, password }) => username !== undefined || password === undefined,
      typed("no-username", "a password needs a username"),
    ),
    ["to"],
  ),
);

export type EmailSettings = v.InferOutput<typeof email>;
