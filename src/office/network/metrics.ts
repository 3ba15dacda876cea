import { gauge, type Metric, samplesBy } from "../../base/service.ts";
import type { Network } from "./network.ts";

/** The numbers of hosts in the whole office. */
export function networkMetrics(network: Network): readonly Metric[] {
  const hosts = { here: 0, gone: 0, unknown: 0 };
  for (const { state } of network.list()) hosts[state] += 1;

  return [
    gauge("watercooler_hosts", "Hosts on the network.", samplesBy("state", Object.entries(hosts))),
  ];
}
