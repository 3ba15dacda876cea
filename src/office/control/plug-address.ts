import { pick } from "../../base/random.ts";
import type { FeatureContext } from "../../feature/feature.ts";
import { devicesFeature } from "../devices/feature.ts";
import { peopleFeature } from "../people/feature.ts";

/**
 * Where a plug may be now: by mDNS or the MAC-to-IP map, at random, as either can be outdated.
 * Anybody can announce any plug and answer like it, so that is not enough to get a password.
 */
export function plugAddress(
  context: FeatureContext,
  { password }: { readonly password?: string },
  mac: string,
) {
  const { use, random } = context;
  const announced = password ? undefined : use(devicesFeature).search.plugs.addressOf(mac);
  const hosts = use(peopleFeature).network();
  const seen = hosts.find((host) => host.mac === mac)?.ips.find((ip) => !ip.includes(":"));
  return announced && seen ? pick(random, [announced, seen]) : (announced ?? seen);
}
