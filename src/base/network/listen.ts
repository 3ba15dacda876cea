// Opens the ports of our servers with helpful error messages, and works out the addresses at which
// other machines can reach them.

import { channel } from "node:diagnostics_channel";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import { networkInterfaces } from "node:os";
import { type Address, addressOf, splitListen } from "../id.ts";
import { isInSubnet } from "../ip.ts";
import { isContainerInterface, lanMac } from "./interface-kinds.ts";

/** Every server is published here just before it listens, so one filter can protect all ports. */
export const OPENING_SERVERS = channel("watercooler.opening-servers");

/**
 * Listens at `host:port`, the value of `setting`. With port 0 the system chooses one. Returns the
 * address with the real port. Rejects with one line that says what to do, and a `cause`.
 *
 * The host `::` means IPv4 and IPv6. On a machine without IPv6 it becomes `0.0.0.0`.
 */
export async function listenAt(server: Server, listen: string, setting: string): Promise<Address> {
  const { host, port } = splitListen(listen);
  // Node.js only falls back to IPv4 if no host is given.
  const options = host === "::" ? { port } : { host, port };
  OPENING_SERVERS.publish(server);
  await once(server.listen(options), "listening").catch((cause: NodeJS.ErrnoException) => {
    throw new ListenError(...explainListenError(cause.code, listen, setting), { cause });
  });

  const bound = server.address() as AddressInfo;
  return addressOf(host === "::" ? bound.address : host, bound.port);
}

class ListenError extends Error {
  readonly reason: string;
  readonly fix: string;

  constructor(reason: string, fix: string, options: ErrorOptions) {
    super(`${reason} ${fix}`, options);
    this.reason = reason;
    this.fix = fix;
  }
}

/** Tests whether an address is free. Returns the error from `listenAt`, or undefined if it is. */
export function listenError(listen: string, setting: string): Promise<ListenError | undefined> {
  const server = createServer();
  return listenAt(server, listen, setting).then(
    () => new Promise((resolve) => server.close(() => resolve(undefined))),
    (error: ListenError) => error,
  );
}

function explainListenError(
  code: string | undefined,
  listen: string,
  setting: string,
): [reason: string, fix: string] {
  const { host, port } = splitListen(listen);
  switch (code) {
    case "EADDRINUSE":
      return [
        `Port ${port} is in use by another program.`,
        `Stop that program, or change ${setting}.`,
      ];
    case "EACCES":
      return [
        `This user isn't allowed to use port ${port}.`,
        `Set ${setting} to a port above 1023.`,
      ];
    case "EADDRNOTAVAIL":
    case "ENOTFOUND":
    case "EAFNOSUPPORT":
      return [
        `This computer doesn't have the address ${host}.`,
        `Set ${setting} to one of its addresses.`,
      ];
    default:
      return [`Can't listen on port ${port} of ${host} (${code}).`, `Change ${setting}.`];
  }
}

/**
 * Returns the addresses of all network interfaces that are up. Those that only lead to containers
 * come last, so that they can't push the office network out of a list that is cut. Within each
 * group, IPv4 comes first.
 */
export function machineAddresses(interfaces = networkInterfaces()) {
  const rank = (name: string) => (isContainerInterface(name) ? 1 : 0);
  return Object.entries(interfaces)
    .flatMap(([name, infos = []]) => infos.map((info) => ({ ...info, name })))
    .sort(
      (left, right) =>
        rank(left.name) - rank(right.name) || ipVersion(left.address) - ipVersion(right.address),
    );
}

/** Whether an address is in the subnet of one of this machine's interfaces. */
export function isOnOwnNetwork(ip: string): boolean {
  return machineAddresses().some(({ cidr }) => isInSubnet(ip, cidr ?? ""));
}

/** Like `isOnOwnNetwork`, but without VPNs. */
export function isOnOwnLan(ip: string): boolean {
  return Object.entries(networkInterfaces()).some(([name, infos = []]) =>
    infos.some(({ mac, cidr }) => lanMac(name, mac) !== undefined && isInSubnet(ip, cidr ?? "")),
  );
}

/**
 * Returns the addresses at which other machines can reach a server. If it listens on a wildcard
 * address, these are the machine's own addresses, in the order of `ownAddresses`.
 */
export function reachableAt(
  listen: string,
  ownAddresses: readonly { readonly address: string; readonly internal: boolean }[],
): readonly Address[] {
  const { host, port } = splitListen(listen);
  if (host !== "0.0.0.0" && host !== "::") return [addressOf(host, port)];

  return ownAddresses
    .filter(({ address, internal }) => !internal && !address.startsWith("fe80:"))
    .filter(({ address }) => host === "::" || ipVersion(address) === 4)
    .map(({ address }) => addressOf(address, port));
}

function ipVersion(address: string): number {
  return address.includes(":") ? 6 : 4;
}
