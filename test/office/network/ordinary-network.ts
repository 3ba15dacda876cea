// An ordinary office network: a switch, a router with dnsmasq, and hosts that talk to the router and
// never to a Pi. The router has no other cable, so nothing can leave the machine.
import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { encode } from "dns-packet";
import { Host, ip, Lan, lanMissing, SWITCH } from "../../support/lan.ts";
import { Device } from "../../support/lan-devices.ts";
import { until } from "../../support/until.ts";

export const SUBNET = "10.77.0.0/24";
export const ROUTER_IP = "10.77.0.254";
const ROUTER_IPV6 = "fe80::fe";
/** No host with a fixed address is in this range. */
const DHCP_RANGE = "10.77.0.230,10.77.0.250";

/** Like a locked phone, a device answers ARP and its IPv6 twin, but no ping and no closed port. */
const FIREWALL = `table inet locked {
  chain in {
    type filter hook input priority 0; policy drop;
    icmpv6 type nd-neighbor-solicit accept
    udp sport { 53, 67 } accept
  }
}`;

/** A DNS query for the address of "router", as a format for printf. */
const DNS_QUERY = String.raw`\0\1\1\0\0\1\0\0\0\0\0\0\6router\0\0\1\0\1`;

/** Takes a lease with one exchange (RFC 4039), and prints its address. Argument: the MAC address. */
const DHCP_CLIENT = `
const discover = Buffer.alloc(300);
discover.set([1, 1, 6, 0, 1, 2, 3, 4, 0, 0, 128]);
discover.write(process.argv[1].replaceAll(":", ""), 28, "hex");
discover.set([99, 130, 83, 99, 53, 1, 1, 80, 0, 255], 236);
const socket = require("node:dgram").createSocket("udp4");
socket.on("message", (answer) => {
  console.log(answer.subarray(16, 20).join("."));
  process.exit();
});
socket.bind(68, () => {
  socket.setBroadcast(true);
  const send = () => socket.send(discover, 67, "255.255.255.255");
  send();
  setInterval(send, 1000);
});`;

/** Sends one mDNS question, as phones do when they join. Argument: the group. */
const MDNS_CLIENT = String.raw`
const group = process.argv[1];
const question = "\0\0\0\0\0\x01\0\0\0\0\0\0\x08_airplay\x04_tcp\x05local\0\0\x0c\0\x01";
const socket = require("node:dgram").createSocket(group.includes(":") ? "udp6" : "udp4");
socket.bind(5353, () => socket.send(question, 5353, group, (error) => process.exit(error ? 1 : 0)));`;

/** Answers each mDNS query for Shellys. Arguments: the packets to send, in hexadecimal. */
const MDNS_RESPONDER = `
const socket = require("node:dgram").createSocket("udp4");
socket.on("message", (message) => {
  const isQuery = message[2] < 128;
  if (!isQuery || !message.includes("_shelly")) return;
  for (const hex of process.argv.slice(1)) socket.send(Buffer.from(hex, "hex"), 5353, "224.0.0.251");
});
socket.bind(5353, () => socket.addMembership("224.0.0.251"));`;

const MDNS_GROUPS = { ipv4: "224.0.0.251", ipv6: "ff02::fb%eth0" } as const;
const COMMAND_MS_MAX = 30_000;

/** A broadcast that asks who has an address, or a datagram to the discard port. */
export interface Probe {
  readonly kind: "broadcast" | "datagram";
  readonly atMs: number;
  readonly fromMac: string;
  readonly ip: string;
}

/** The reason why the network can't be built, or false. */
export function ordinaryNetworkMissing(): string | false {
  const missing = ["dnsmasq", "arp-scan", "tcpdump", "nft"].filter(
    (program) => spawnSync(program, ["--version"]).error !== undefined,
  );
  return lanMissing() || (missing.length > 0 && `needs ${missing.join(", ")}`);
}

function runIn(space: string, ...command: readonly string[]): string {
  const options = { encoding: "utf8", stdio: "pipe", timeout: COMMAND_MS_MAX } as const;
  return execFileSync("ip", ["netns", "exec", space, ...command], options);
}

/** Call `start` first, and `remove` at the end. */
export class OrdinaryNetwork {
  private readonly lan = new Lan([]);
  private readonly router = new Device("router", "00:16:3e:00:00:fe");
  private readonly processes: ChildProcess[] = [];

  async start(): Promise<void> {
    this.router.join("br0", [`${ROUTER_IP}/24`, `${ROUTER_IPV6}/64`]);
    this.launch(this.router.space, "dnsmasq", [
      "--no-daemon",
      "--conf-file=/dev/null",
      "--no-resolv",
      "--no-hosts",
      "--no-ping",
      "--dhcp-rapid-commit",
      `--dhcp-range=${DHCP_RANGE}`,
      `--dhcp-leasefile=${join(this.lan.folder, "leases")}`,
      `--host-record=router,${ROUTER_IP}`,
    ]);
    await until("dnsmasq runs", () => this.outputOf("dnsmasq").includes("IP range"));
  }

  /** Adds a Pi without starting it. `neighbours` is that section of its configuration. */
  addPi(neighbours: object): Host {
    const { hosts, office } = this.lan;
    const pi = new Host(hosts.length, office, undefined, { neighbours });
    hosts.push(pi);

    // Without these routes, a probe for another network would fail unseen.
    for (const router of [ROUTER_IP, ROUTER_IPV6]) {
      ip("-n", pi.name, "route", "add", "default", "via", router, "dev", "eth0");
    }
    return pi;
  }

  /** Connects a device that has only these addresses, each with its prefix length. */
  addDevice(name: string, mac: string, addresses: readonly string[]): Device {
    const device = new Device(name, mac);
    runIn(device.space, "nft", FIREWALL);
    ip("-n", device.space, "link", "set", "eth0", "addrgenmode", "none");
    device.join("br0", addresses);
    ip("-n", device.space, "route", "add", "default", "dev", "eth0");
    return device;
  }

  /** Connects hosts with fixed addresses, at most 30. Each asks the router for a name. */
  addHosts(count: number): void {
    for (let number = 0; number < count; number++) {
      const last = 20 + 7 * number;
      const mac = `00:16:3e:00:00:${last.toString(16)}`;
      const { space } = this.addDevice(`h${number}`, mac, [`10.77.0.${last}/24`]);
      runIn(space, "bash", "-c", `printf '${DNS_QUERY}' > /dev/udp/${ROUTER_IP}/53`);
    }
  }

  /** Gives a device an address from the router, and returns it. */
  lease({ space, mac }: Device): string {
    const address = runIn(space, process.execPath, "-e", DHCP_CLIENT, mac).trim();
    ip("-n", space, "addr", "add", `${address}/24`, "dev", "eth0");
    return address;
  }

  sendMdns({ space }: Device, family: keyof typeof MDNS_GROUPS): void {
    runIn(space, process.execPath, "-e", MDNS_CLIENT, MDNS_GROUPS[family]);
  }

  /** Connects a device that announces a Shelly plug at each of these addresses. */
  announcePlugs(addresses: readonly string[]): void {
    const packets = addresses.map((address, index) => {
      const name = `shellyplug-${100_000 + index}`;
      const instance = `${name}._shelly._tcp.local`;
      const target = `${name}.local`;
      return encode({
        type: "response",
        answers: [
          { type: "PTR", name: "_shelly._tcp.local", ttl: 120, data: instance },
          { type: "SRV", name: instance, ttl: 120, data: { target, port: 80 } },
          { type: "A", name: target, ttl: 120, data: address },
        ],
      }).toString("hex");
    });

    const device = new Device("plugs", "00:16:3e:00:00:fd");
    device.join("br0", ["10.77.0.253/24"]);
    device.route(ROUTER_IP);
    this.launch(device.space, process.execPath, ["-e", MDNS_RESPONDER, ...packets]);
  }

  /** The hosts that arp-scan finds from the router, and the router: sorted lines of "IP MAC". */
  scan(): readonly string[] {
    const { space, mac } = this.router;
    const found = runIn(space, "arp-scan", "--interface=eth0", "--quiet", "--plain", SUBNET);

    // The scan has told each Pi of the router, which it has to find by itself.
    for (const pi of this.lan.hosts) ip("-n", pi.name, "neigh", "flush", "all");
    const lines = found.trim().replaceAll("\t", " ").split("\n");
    return [...new Set(lines), `${ROUTER_IP} ${mac}`].sort();
  }

  /** Begins to record the probes that pass the switch. */
  capture(): Promise<void> {
    return this.startTcpdump("br0", "(arp and broadcast) or udp dst port 9");
  }

  /** Begins to record all ARP requests and replies of a Pi, at its port. Use this or `capture`. */
  capturePort(pi: Host): Promise<void> {
    return this.startTcpdump(`wcm${pi.number}`, `arp and ether src ${pi.mac()}`);
  }

  /** The most packets that were recorded within any span of one second. */
  peakPerSecond(): number {
    const times = (this.outputOf("tcpdump").match(/^\d+\.\d+/gm) ?? []).map(Number);
    const counts = times.map((from) => times.filter((at) => at >= from && at <= from + 1).length);
    return Math.max(0, ...counts);
  }

  private async startTcpdump(port: string, filter: string): Promise<void> {
    const format = ["-l", "-n", "-e", "-tt", "--immediate-mode", "--snapshot-length=128"];
    this.launch(SWITCH, "tcpdump", [...format, `--interface=${port}`, filter]);
    await until("tcpdump listens", () => this.outputOf("tcpdump").includes("listening on"));
  }

  /** The probes since `capture`, the oldest first. */
  probes(): readonly Probe[] {
    const line = /^([\d.]+) (\S+) > .*(?:who-has (\S+)| > (\S+)\.9: )/gm;
    return [...this.outputOf("tcpdump").matchAll(line)].map(
      ([, seconds, fromMac = "", asked, target = ""]) => ({
        kind: asked === undefined ? "datagram" : "broadcast",
        atMs: Number(seconds) * 1_000,
        fromMac,
        ip: asked ?? target,
      }),
    );
  }

  async remove(): Promise<void> {
    const running = this.processes.filter((one) => one.exitCode === null && !one.signalCode);
    const ends = running.map((one) => once(one, "exit"));
    for (const one of running) one.kill("SIGKILL");
    await Promise.all(ends);
    await this.lan.remove();
  }

  /** Output goes to a file, because a pipe fills up while the test waits for a command. */
  private launch(space: string, program: string, args: readonly string[]): void {
    const file = openSync(join(this.lan.folder, basename(program)), "a");
    const command = ["netns", "exec", space, program, ...args];
    this.processes.push(spawn("ip", command, { stdio: ["ignore", file, file] }));
    closeSync(file);
  }

  private outputOf(program: string): string {
    return readFileSync(join(this.lan.folder, program), "utf8");
  }
}
