// The settings of the heartbeat. The office regularly sends a request to an outside monitoring
// service, which raises the alarm when the requests stop.

import { mapping, withDefault } from "#base/settings/schema-values";
import { httpUrlOrNone } from "./common.ts";

export const heartbeat = mapping({
  url: withDefault(
    httpUrlOrNone("https://hc-ping.com/your-uuid"),
    "",
    "The ping URL from Healthchecks.io, or the push URL from Uptime Kuma. One Pi requests it " +
      "every minute.",
  ),
});
