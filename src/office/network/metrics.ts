// The Prometheus metrics of the network feature.

import type { Counters } from "#base/counters";
import { gauge, type Metric, samplesBy } from "#base/service";
import { REJECTED_NAMES } from "./names.ts";
import type { Network } from "./network.ts";

/** Counts the office's hosts by state, and the host names that this Pi has rejected. */
export function networkMetrics(network: Network, counters: Counters): readonly Metric[] {
  const hosts = { here: 0, gone: 0, unknown: 0 };
  for (const { state } of network.views()) hosts[state] += 1;

  return [
    gauge(
      "watercooler_hosts",
      "Number of hosts on the network.",
      samplesBy("state", Object.entries(hosts)),
    ),
    counters.metric(
      REJECTED_NAMES,
      "source",
      "Number of name lookups that were ignored because the host name contained unsupported " +
        "characters.",
    ),
  ];
}
