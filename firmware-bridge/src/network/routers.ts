// Finds this machine's default routers, and their MAC addresses. Linux has both in files under
// /proc (proc_net(5)). On macOS, `netstat -rn` lists both.

import { readFile } from "node:fs/promises";
import { isIPv4 } from "node:net";
import { parseMac } from "#base/mac";
import { runTool } from "../run-tool.ts";
import { parseHostIp } from "./arp-table.ts";

/** The flag ATF_COM of arp(7): the kernel has a valid MAC address for the entry. */
const ARP_COMPLETE = 0x2;

const read = (path: string) => readFile(path, "utf8").catch(() => "");
const readNetstat = () => runTool("netstat", ["-rn", "-f", "inet"], "").catch(() => "");

/** Returns the addresses of this machine's default routers, IPv4 first. Never rejects. */
export async function readGateways(): Promise<readonly string[]> {
  if (process.platform === "darwin") return gatewaysInNetstat(await readNetstat());

  const ipv4Routes = await read("/proc/net/route");
  const ipv6Routes = await read("/proc/net/ipv6_route");

  // A default route begins like `eth0 00000000 0101A8C0`, in which the router is 192.168.1.1.
  const ipv4 = [...ipv4Routes.matchAll(/^\S+\s+00000000\s+([0-9A-F]{8})\s/gm)].map(
    ([, gateway = ""]) =>
      // The address is in the machine's byte order, which is little-endian on all Pis.
      [...Buffer.from(gateway, "hex")].reverse().join("."),
  );

  // The columns are destination, its prefix length, source, its prefix length, and next hop.
  // Addresses have no colons there, so we insert one between each group of four digits.
  const ipv6 = [...ipv6Routes.matchAll(/^0{32} 00 \S+ \S+ ([0-9a-f]{32}) /gm)].flatMap(
    ([, gateway = ""]) => parseHostIp(gateway.replace(/.{4}(?!$)/g, "$&:")) ?? [],
  );
  return [...ipv4, ...ipv6];
}

/**
 * Returns the MAC address of an IPv4 neighbour on the interface `name`, if known. Never rejects.
 */
export async function readArpEntry(ip: string, name: string): Promise<string | undefined> {
  if (process.platform === "darwin") return macInNetstat(await readNetstat(), ip, name);
  return macInArpTable(await read("/proc/net/arp"), ip, name);
}

/** The columns of /proc/net/arp are address, type, flags, MAC address, mask and interface. */
export function macInArpTable(table: string, ip: string, name: string): string | undefined {
  const row = rowsOf(table).find(
    ([address, , flags, , , interfaceName]) =>
      address === ip && interfaceName === name && Number(flags) & ARP_COMPLETE,
  );
  return parseMac(row?.[3] ?? "");
}

/** The columns of `netstat -rn` are destination, gateway, flags and interface. */
export function gatewaysInNetstat(table: string): readonly string[] {
  return rowsOf(table).flatMap(([destination, gateway = ""]) =>
    destination === "default" && isIPv4(gateway) ? gateway : [],
  );
}

/** A neighbour's row has its MAC address as the gateway, without leading zeros. */
export function macInNetstat(table: string, ip: string, name: string): string | undefined {
  const row = rowsOf(table).find((cells) => cells[0] === ip && cells.includes(name));
  const bytes = (row?.[1] ?? "").split(":").map((byte) => byte.padStart(2, "0"));
  return parseMac(bytes.join(":"));
}

function rowsOf(table: string): readonly (readonly string[])[] {
  return table.split("\n").map((line) => line.trim().split(/\s+/));
}
