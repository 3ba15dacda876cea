// Finds out whether tests can use mDNS on this machine's loopback interface.

import { createSocket } from "node:dgram";
import { once } from "node:events";

export const LOOPBACK_INTERFACE = process.platform === "linux" ? "lo" : "lo0";

/** The group and port of multicast DNS (RFC 6762, section 3). */
const MDNS_GROUP = "224.0.0.251";
const MDNS_PORT = 5353;
/** A DNS query without any questions, which responders ignore. */
const EMPTY_QUERY = new Uint8Array(12);
const ECHO_MS_MAX = 5_000;

/**
 * Checks whether a packet to the mDNS group comes back over loopback. The check uses none of
 * Watercooler's code, so that broken discovery can't pass for a machine without multicast.
 */
export async function hasLoopbackMulticast(): Promise<boolean> {
  const socket = createSocket({ type: "udp4", reuseAddr: true });
  try {
    await once(socket.bind(MDNS_PORT), "listening");
    socket.addMembership(MDNS_GROUP, "127.0.0.1");
    socket.setMulticastInterface("127.0.0.1");
    socket.send(EMPTY_QUERY, MDNS_PORT, MDNS_GROUP);

    const signal = AbortSignal.timeout(ECHO_MS_MAX);
    for (;;) {
      const [, sender] = await once(socket, "message", { signal });
      if (sender.address === "127.0.0.1") return true;
    }
  } catch {
    return false;
  } finally {
    socket.close();
  }
}
