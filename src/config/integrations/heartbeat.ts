import { mapping, withDefault } from "#base/settings/schema-values";
import { httpUrlOrNone } from "./common.ts";

/** A monitoring service that raises the alarm when the office's requests stop. */
export const heartbeat = mapping({
  url: withDefault(
    httpUrlOrNone("https://hc-ping.com/your-uuid"),
    "",
    "The ping URL from Healthchecks.io, or the push URL from Uptime Kuma. One Pi requests it " +
      "every minute.",
  ),
});
