import { pick } from "#base/random";
import type { FeatureContext } from "#feature/feature";
import { devicesFeature } from "../devices/feature.ts";
import { networkFeature } from "../network/feature.ts";

/** Where a device may be now: by mDNS or the MAC-to-IP map, at random, as either can be old. */
export function plugAddress(
  context: FeatureContext,
  config: { readonly platform: string; readonly password?: string },
  mac: string,
) {
  const { use, random } = context;
  const announced = use(devicesFeature).search.wifi.addressOf(mac, config);
  const hosts = use(networkFeature).list();
  const seen = hosts.find((host) => host.mac === mac)?.ips.find((ip) => !ip.includes(":"));
  return announced && seen ? pick(random, [announced, seen]) : (announced ?? seen);
}
