import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import test from "node:test";
import { createIpNeigh } from "#firmware-bridge/network/ip-neigh";
import { until } from "../../support/until.ts";

const HERE = `wcb${process.pid}a`;
const THERE = `wcb${process.pid}b`;
const MAC_THERE = "02:77:63:00:00:02";

function ip(...words: string[]): void {
  execFileSync("ip", words, { stdio: "pipe" });
}

/** A `ping` makes the kernel learn the MAC. */
function ping(address: string): void {
  execFileSync("ip", ["netns", "exec", HERE, "ping", "-c1", "-W3", address], { stdio: "pipe" });
}

function findSkipReason(): string | false {
  if (process.getuid?.() !== 0) return "needs root, for network namespaces";
  for (const [command, flag] of [
    ["ip", "-V"],
    ["ping", "-V"],
  ] as const) {
    if (spawnSync(command, [flag]).status !== 0) return `needs the command ${command}`;
  }
  if (spawnSync("ip", ["netns", "add", HERE]).status !== 0) return "needs network namespaces";
  ip("netns", "del", HERE);
  return false;
}

function createLinkedNamespaces(): void {
  ip("netns", "add", HERE);
  ip("netns", "add", THERE);
  const far = ["peer", "name", "far", "address", MAC_THERE, "netns", THERE];
  ip("link", "add", "near", "netns", HERE, "type", "veth", ...far);
  for (const [space, link, last] of [
    [HERE, "near", "1"],
    [THERE, "far", "2"],
  ] as const) {
    ip("-n", space, "addr", "add", `10.99.0.${last}/24`, "dev", link);
    ip("-n", space, "addr", "add", `fd99::${last}/64`, "dev", link, "nodad");
    ip("-n", space, "link", "set", "lo", "up");
    ip("-n", space, "link", "set", link, "up");
  }
}

test("a neighbour's MAC, IPv4 and IPv6 addresses are read, even after a change", {
  skip: findSkipReason(),
}, async () => {
  try {
    createLinkedNamespaces();
    const read = createIpNeigh({ interfaces: [], command: ["ip", "-n", HERE] });
    assert.deepEqual(await read(), []);
    // The list can also have a link-local address.
    const shows = async (...ips: string[]) => {
      const known = (await read()).filter(({ mac }) => mac === MAC_THERE);
      return ips.every((address) => known.some((entry) => entry.ip === address));
    };

    ping("10.99.0.2");
    await until("the IPv4 address", () => shows("10.99.0.2"));
    ping("fd99::2");
    await until("the IPv6 address", () => shows("10.99.0.2", "fd99::2"));
    const table = (await read()).filter((entry) => entry.ip === "fd99::2");
    assert.equal(table.length, 1);
    assert.equal(table[0]?.mac, MAC_THERE);
    assert.equal(table[0]?.interface, "near");
    assert.ok((table[0]?.confirmedMs ?? Infinity) <= 5_000);

    ip("-n", THERE, "addr", "del", "10.99.0.2/24", "dev", "far");
    ip("-n", THERE, "addr", "add", "10.99.0.3/24", "dev", "far");
    ping("10.99.0.3");
    await until("the changed address", () => shows("10.99.0.3"));
    assert.ok(spawnSync("ip", ["-n", HERE, "neigh", "flush", "to", "10.99.0.2"]).status === 0);
    await until("the old address to go", async () => !(await shows("10.99.0.2")));

    const none = createIpNeigh({
      interfaces: ["wlan9"],
      command: ["ip", "-n", HERE],
    });
    assert.deepEqual(await none(), []);
  } finally {
    for (const space of [HERE, THERE]) spawnSync("ip", ["netns", "del", space]);
  }
});

test("a failing or missing ip command gives a one-line error", async () => {
  const broken = createIpNeigh({ interfaces: [], command: ["false"] });
  await assert.rejects(broken(), /^Error: The "ip neigh" program failed \(/);
  const nothing = createIpNeigh({ interfaces: [], command: ["/nowhere/ip"] });
  await assert.rejects(nothing(), /install iproute2/);
});
