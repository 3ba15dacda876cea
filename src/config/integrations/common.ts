import * as v from "valibot";
import { SEVERITIES } from "#base/problems/order";
import { ROOM_KINDS } from "#base/readings/kind";
import { typed } from "#base/settings/mistake";
import {
  httpUrl,
  list,
  mapping,
  name,
  oneOf,
  text,
  withDefault,
} from "#base/settings/schema-values";

const NEWS = [...SEVERITIES, "report"] as const;

/**
 * An item of `notifications`: where to send announcements, and which ones. `usual` is the default.
 */
export function announcement<const To extends string, const E extends v.ObjectEntries>(
  to: To,
  entries: E,
  usual: (typeof NEWS)[number][] = [...SEVERITIES],
) {
  return mapping({
    to: v.literal(to),
    ...entries,
    events: withDefault(
      list(oneOf(NEWS)),
      usual,
      "The severities of the alerts to send, and whether to send the weekly report on Monday " +
        "morning.",
    ),
    rooms: withDefault(
      list(name),
      [],
      "Only send notifications about these rooms. Defaults to all rooms.",
    ),
    kinds: withDefault(
      list(oneOf(ROOM_KINDS)),
      [],
      "Only send `info` alerts about these measurements. Defaults to all measurements.",
    ),
  });
}

/** The address of an optional service. An empty text turns the integration off. */
export function httpUrlOrNone(example: string) {
  const allowed = typed("url", `a URL such as ${example}, or "" for none`, { example });
  return v.union([v.literal(""), httpUrl(example)], allowed);
}

/** A token that is sent in an HTTP header, which takes only ASCII. */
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

/** A rule between the keys of a mapping. Its message is shown as it is. */
export function rule<T extends object>(
  isFulfilled: (settings: T) => boolean,
  message: v.ErrorMessage<v.RawCheckIssue<T>>,
) {
  return v.rawCheck<T>(({ dataset, addIssue }) => {
    if (dataset.typed && !isFulfilled(dataset.value)) addIssue({ message });
  });
}
