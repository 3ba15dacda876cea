// The schema for a MAC address in an API request.

import * as v from "valibot";
import { parseMac } from "#base/mac";
import { textParameter } from "#feature/fields";

/**
 * Matches `3c:22:fb:01:02:03`, `3c-22-fb-01-02-03`, `3c22fb010203` and `3c22.fb01.0203`. The second
 * digit must be even, which rules out multicast addresses.
 */
const MAC_PATTERN =
  "^[0-9A-Fa-f][02468ACEace]" +
  "(([:-][0-9A-Fa-f]{2}){5}|[0-9A-Fa-f]{10}|[0-9A-Fa-f]{2}(\\.[0-9A-Fa-f]{4}){2})$";

/** Accepts any common notation, and converts it to lower case with colons. */
export const macParameter = v.pipe(
  textParameter("3c:22:fb:01:02:03", MAC_PATTERN),
  v.description(
    "A MAC address. You can write it with colons, dashes or dots, or without separators.",
  ),
  v.check((text) => parseMac(text) !== undefined, "Enter a MAC address such as 3c:22:fb:01:02:03."),
  v.transform((text) => parseMac(text) ?? text),
);
