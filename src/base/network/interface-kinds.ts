// Distinguishes the interfaces of a real local network from those of containers and VPNs.

import { parseMac } from "../mac.ts";

/** The names used by Docker, Home Assistant, Podman, Kubernetes, LXD, libvirt and hypervisors. */
const CONTAINER_INTERFACES: readonly RegExp[] = [
  /^(?:docker\d|docker_gwbridge$|br-[0-9a-f]{12}$|veth|hassio$)/,
  /^(?:podman\d|cni|flannel|cali|lxc|lxd|virbr\d|vnet\d)/,
  /^(?:vmnet\d|vboxnet\d|bridge1\d\d$)/,
];

/** VPNs that emulate Ethernet: ZeroTier on Linux and macOS, OpenVPN, Hamachi and SoftEther. */
const ETHERNET_VPN = /^(?:zt|feth\d|tap\d|ham\d|vpn_)/;

/** Whether a network interface leads to containers or virtual machines on this machine. */
export function isContainerInterface(name: string): boolean {
  return CONTAINER_INTERFACES.some((pattern) => pattern.test(name));
}

/** Returns an interface's MAC address, or undefined for a VPN, even if the VPN has invented one. */
export function lanMac(name: string, mac: string): string | undefined {
  return ETHERNET_VPN.test(name) ? undefined : parseMac(mac);
}
