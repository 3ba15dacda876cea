// Reads the `mesh.peers` setting, which lists Pis to contact in addition to those discovered.

import { hostname } from "node:os";
import { type Address, parseAddress, splitAddress } from "#base/id";
import { machineAddresses } from "#base/network/listen";
import type { Config } from "#config/config";

/** Returns the addresses in `mesh.peers` except this node's own, so all Pis can share one list. */
export function otherPeers({ peers, listen }: Config["mesh"]): readonly Address[] {
  // `listen` ends with the port, as in `0.0.0.0:7946`.
  const ownPort = /\d+$/.exec(listen)?.[0];
  const interfaces = machineAddresses();
  const ownHosts = [
    ...interfaces.map(({ address }) => address),
    ...["localhost", hostname(), `${hostname()}.local`].map((name) => name.toLowerCase()),
  ];
  return peers.flatMap((text) => {
    const { host = "", port } = splitAddress(text) ?? {};
    const isOwn = String(port) === ownPort && ownHosts.includes(host.toLowerCase());
    if (isOwn) return [];

    const address = parseAddress(text);
    return address === undefined ? [] : [address];
  });
}
