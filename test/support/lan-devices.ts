import { spawnSync } from "node:child_process";
import { CURL_LIMITS, type Host, HTTPS_URL, ip, PREFIX, SWITCH } from "./lan.ts";

/** Connects a Pi to another segment, with a second interface, `seg0`. */
export function plugIntoSegment(host: Host, segment: string, addresses: readonly string[]): void {
  const far = ["peer", "seg0", "netns", host.name];
  ip("link", "add", `seg${host.number}`, "netns", SWITCH, "type", "veth", ...far);
  for (const address of addresses) {
    ip("-n", host.name, "addr", "add", address, "dev", "seg0", "nodad");
  }
  ip("-n", host.name, "link", "set", "seg0", "up");
  ip("-n", SWITCH, "link", "set", `seg${host.number}`, "master", segment, "up");
}

/** Creates a segment of the LAN, with its own switch. */
export function makeSegment(name: string): void {
  ip("-n", SWITCH, "link", "add", name, "type", "bridge", "mcast_snooping", "0");
  ip("-n", SWITCH, "link", "set", name, "up");
}

/** A phone or a laptop: a namespace with a MAC address and no processes. */
export class Device {
  /** The name of its network namespace. */
  readonly space: string;
  private readonly cable: string;
  readonly mac: string;

  constructor(name: string, mac: string) {
    this.mac = mac;
    this.space = `${PREFIX}${name}`;
    this.cable = `dev-${name}`;
    ip("netns", "add", this.space);
    const far = ["peer", "eth0", "address", mac, "netns", this.space];
    ip("link", "add", this.cable, "netns", SWITCH, "type", "veth", ...far);
    ip("-n", this.space, "link", "set", "eth0", "up");
  }

  /** Moves the device to a segment, with new addresses. */
  join(segment: string, addresses: readonly string[]): void {
    ip("-n", SWITCH, "link", "set", this.cable, "master", segment, "up");
    ip("-n", this.space, "addr", "flush", "dev", "eth0");
    for (const address of addresses) {
      ip("-n", this.space, "addr", "add", address, "dev", "eth0", "nodad");
    }
  }

  /** Sets the router for all other networks. */
  route(router: string): void {
    ip("-n", this.space, "route", "replace", "default", "via", router);
  }

  /** Sends a request with curl. Returns the HTTP status, "000" without an answer, and the body. */
  request(method: string, url: string, body?: object, ...headers: readonly string[]) {
    return this.curl(["-X", method, url], body, headers);
  }

  /** Like `request`, but encrypted, as an administrator's must be. See `Host.httpsOptions`. */
  requestOverHttps(
    pi: Host,
    method: string,
    path: string,
    body?: object,
    ...headers: readonly string[]
  ) {
    return this.curl([...pi.httpsOptions(), "-X", method, HTTPS_URL + path], body, headers);
  }

  private curl(target: readonly string[], body: object | undefined, headers: readonly string[]) {
    const json = body === undefined ? [] : ["content-type: application/json"];
    const args = [...json, ...headers].flatMap((header) => ["-H", header]);
    const data = body === undefined ? [] : ["-d", JSON.stringify(body)];
    const command = ["curl", "-s", ...CURL_LIMITS, "-w", "\n%{http_code}"];
    const all = ["netns", "exec", this.space, ...command, ...args, ...data, ...target];
    const { stdout } = spawnSync("ip", all, { encoding: "utf8" });
    const [text = "", status = ""] = stdout.split(/\n(?=\d+$)/);
    return { status, text };
  }

  leave(): void {
    ip("-n", SWITCH, "link", "set", this.cable, "down");
  }

  /** Sends a ping to an address, so that its owner learns of the device. */
  ping(...to: readonly string[]): void {
    for (const address of to) {
      spawnSync("ip", ["netns", "exec", this.space, "ping", "-c1", "-W1", address]);
    }
  }
}
