// Building blocks for the Valibot schemas of the integrations' settings, such as Slack or email.
//
// An error message here only describes what is allowed, and is shown after "it must be". `typed`
// adds a code to a message, so that the dashboard can translate it.

import * as v from "valibot";
import { SEVERITIES } from "#base/problems/order";
import { ROOM_KINDS } from "#base/readings/kind";
import { openKinds } from "#base/readings/kind-schema";
import { typed } from "#base/settings/mistake";
import {
  duration,
  httpUrl,
  list,
  mapping,
  name,
  oneOf,
  text,
  withDefault,
} from "#base/settings/schema-values";

const EVENTS = [...SEVERITIES, "report"] as const;

/**
 * Builds the schema of one type of destination in the `notifications` setting. `to` names the type,
 * and `entries` are its specific keys. Every destination also gets filters for events, rooms and
 * measurements, and a delay.
 */
export function destination<const To extends string, const E extends v.ObjectEntries>(
  to: To,
  entries: E,
  defaultEvents: (typeof EVENTS)[number][] = [...SEVERITIES],
) {
  return mapping({
    to: v.literal(to),
    ...entries,
    events: withDefault(
      list(oneOf(EVENTS)),
      defaultEvents,
      "The severities of the alerts to send, and whether to send the weekly report on Monday " +
        "morning.",
    ),
    rooms: withDefault(
      list(name),
      [],
      "Only send notifications about these rooms. Defaults to all rooms.",
    ),
    kinds: withDefault(
      list(openKinds(ROOM_KINDS)),
      [],
      "Only send `info` alerts about these measurements. Defaults to all measurements.",
    ),
    delay: withDefault(
      duration("0s", "1d"),
      "0min",
      "Only send an alert once it has lasted this long, and only if it isn't silenced by then. " +
        "Use this to tell a second person. Tests and the weekly report aren't delayed.",
    ),
  });
}

/** Returns a schema for the URL of an optional service. An empty string turns the service off. */
export function httpUrlOrNone(example: string) {
  const allowed = typed("url", `a URL such as ${example}, or "" for none`, { example });
  return v.union([v.literal(""), httpUrl(example)], allowed);
}

/** Returns a schema for a token. Tokens are sent in HTTP headers, which only allow ASCII. */
export function token(beginsWith = "") {
  return v.pipe(
    text(1),
    v.check((given) => /^[\x20-\x7e]*$/.test(given), "plain ASCII text, without accented letters"),
    v.check(
      (given) => given.startsWith(beginsWith),
      typed("text-start", `text that begins with ${beginsWith}`, { start: beginsWith }),
    ),
  );
}

/**
 * Returns a check that involves several keys of a mapping. Its message is shown unchanged, without
 * the usual "it must be".
 */
export function rule<T extends object>(
  isFulfilled: (settings: T) => boolean,
  message: v.ErrorMessage<v.RawCheckIssue<T>>,
) {
  return v.rawCheck<T>(({ dataset, addIssue }) => {
    if (dataset.typed && !isFulfilled(dataset.value)) addIssue({ message });
  });
}
