// Finds a network device again after its IP address has changed.

import { pick } from "#base/random";
import type { FeatureContext } from "#feature/feature";
import { networkFeature } from "../network/feature.ts";
import type { WifiDiscovery } from "./wireless/wifi-discovery.ts";

/**
 * Returns the likely address of the device with this MAC address, or undefined if none is known. If
 * both mDNS and the MAC-to-IP map have an address, one is picked at random, because either of them
 * can be out of date.
 */
export function deviceAddress(
  { use, random }: FeatureContext,
  wifi: WifiDiscovery,
  mac: string,
  config: { readonly platform: string; readonly password?: string },
) {
  const mdnsAddress = wifi.addressOf(mac, config);
  const [host] = use(networkFeature).viewsOf([mac]);
  const mappedIpv4 = host?.ips.find((ip) => !ip.includes(":"));
  return mdnsAddress && mappedIpv4
    ? pick(random, [mdnsAddress, mappedIpv4])
    : (mdnsAddress ?? mappedIpv4);
}
