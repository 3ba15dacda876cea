import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import test from "node:test";
import type { NodeId } from "#base/id";
import { MINUTE_MS } from "#base/time/time";
import type { Hint } from "#mesh/discovery/discovery-port";
import { ANSWERS_BURST } from "#mesh/discovery/libp2p-mdns";
import { fingerprintOf } from "#mesh/discovery/records";
import { type HostProcess, ip, Lan, LIMIT_MS, until, whyNot } from "./discovery-lan.ts";

const skip = whyNot("nft");
const TAG = "00112233aabbccdd";
const OTHER_TAG = "ffffffffffffffff";

/** Creates a LAN for one test, and always removes it. */
async function onLan(
  hosts: number,
  ipv6: "with" | "without",
  body: (lan: Lan) => Promise<void>,
): Promise<void> {
  const lan = new Lan(hosts, { ipv6 });
  try {
    await body(lan);
  } finally {
    lan.remove();
  }
}

function hintOf(id: string, address: string, source: Hint["source"] = "dns-sd") {
  return (hint: Hint) =>
    hint.id === id && hint.source === source && hint.addresses.some((each) => each === address);
}

/** Waits until every host has found all others at their addresses. */
async function allFind(hosts: readonly (readonly [HostProcess, string])[]): Promise<void> {
  for (const [host] of hosts) {
    for (const [other, address] of hosts) {
      if (other === host) continue;
      const id = await other.started();
      await host.hint(hintOf(id, address), `a hint of ${address}`);
    }
  }
}

test(
  "hosts without a default route find each other, despite garbage and another mesh",
  {
    skip,
  },
  () =>
    onLan(3, "without", async (lan) => {
      for (const at of [0, 1, 2]) lan.address("add", at, `10.77.0.${at + 1}/24`);
      const garbage = `
      const { createSocket } = require("node:dgram");
      const { randomBytes } = require("node:crypto");
      const socket = createSocket({ type: "udp4", reuseAddr: true });
      socket.bind(5353, () => {
        socket.setMulticastInterface("10.77.0.3");
        let left = 300;
        const send = () => {
          if (left-- === 0) return socket.close();
          const bytes = randomBytes(1 + (left % 200));
          // Most get a valid header, so that their records are parsed.
          if (left % 4 > 0) Buffer.from("000084000000000100000000", "hex").copy(bytes);
          socket.send(bytes, 5353, "224.0.0.251", send);
        };
        send();
      });`;
      const hosts = [0, 1].map((at) => lan.run(at, `${7000 + at}`, TAG));
      const stranger = lan.run(2, "7002", OTHER_TAG);
      await Promise.all([...hosts, stranger].map((host) => host.started()));
      const shower = spawnSync("ip", [
        "netns",
        "exec",
        lan.space(2),
        process.execPath,
        "-e",
        garbage,
      ]);
      assert.equal(shower.status, 0, String(shower.stderr));
      const third = lan.run(2, "7003", TAG);
      const [first, second] = hosts as [HostProcess, HostProcess];
      await allFind([
        [first, "10.77.0.1:7000"],
        [second, "10.77.0.2:7001"],
        [third, "10.77.0.3:7003"],
      ]);
      const strange = await stranger.started();
      for (const host of [first, second, third]) {
        const isStrange = host.of("hint").some(({ id }) => id === strange);
        assert.equal(isStrange, false, "a node of another mesh was found");
        assert.equal((await host.state()).problem, undefined);
      }
      assert.match(JSON.stringify(first.of("log")), /mDNS received a malformed packet/);
    }),
);

test("a goodbye removes a node's address, a crash does not", { skip }, () =>
  onLan(3, "without", async (lan) => {
    for (const at of [0, 1, 2]) lan.address("add", at, `10.77.0.${at + 1}/24`);
    const [first, polite, killed] = [0, 1, 2].map((at) => lan.run(at, "7946", TAG)) as [
      HostProcess,
      HostProcess,
      HostProcess,
    ];
    await allFind([
      [first, "10.77.0.1:7946"],
      [polite, "10.77.0.2:7946"],
      [killed, "10.77.0.3:7946"],
    ]);
    await polite.stop();
    killed.child.kill("SIGKILL");
    await first.state();
    const from = first.lines.length;
    first.say("refresh");
    const ghost = await killed.started();
    await first.hint(hintOf(ghost, "10.77.0.3:7946"), "the known hint again", from);
    await first.state();
    const gone = await polite.started();
    const again = first.lines.slice(from).filter((line) => line.type === "hint");
    assert.deepEqual(
      again.filter(({ id }) => id === gone),
      [],
      "the Pi that sent a goodbye was found again",
    );
  }),
);

test("over IPv6 only, link-local addresses have the zone of their interface", { skip }, () =>
  onLan(3, "with", async (lan) => {
    const hosts = [0, 1, 2].map((at) => lan.run(at, "7946", TAG));
    await allFind(
      hosts.map((host, at) => [host, `[fe80::77:63ff:fe64:${at + 1}%eth0]:7946`] as const),
    );
  }),
);

test("discovery continues after an interface was removed and added again", { skip }, () =>
  onLan(3, "with", async (lan) => {
    for (const at of [0, 1, 2]) lan.address("add", at, `10.77.0.${at + 1}/24`);
    const replugged = lan.run(0, "7946", TAG);
    const steady = lan.run(1, "7946", TAG);
    await allFind([
      [replugged, "10.77.0.1:7946"],
      [steady, "10.77.0.2:7946"],
    ]);
    lan.unplug(0);
    lan.plugIn(0);
    lan.address("add", 0, "10.77.0.1/24");
    // The sockets of the removed interface could not find a new node.
    const late = lan.run(2, "7946", TAG);
    const lateAddress = "[fe80::77:63ff:fe64:3%eth0]:7946";
    await replugged.hint(hintOf(await late.started(), "10.77.0.3:7946"), "IPv4 on the new NIC");
    await replugged.hint(hintOf(await late.started(), lateAddress), "IPv6 on the new NIC");
    await late.hint(
      hintOf(await replugged.started(), "10.77.0.1:7946"),
      "the host with the new interface",
    );
  }),
);

test("discovery notices late and changed addresses", { skip }, () =>
  onLan(2, "without", async (lan) => {
    lan.address("add", 0, "10.77.0.1/24");
    const steady = lan.run(0, "7946", TAG);
    const mover = lan.run(1, "7946", TAG);
    const id = await mover.started();
    assert.notEqual((await mover.state()).problem, undefined);
    lan.address("add", 1, "10.77.0.2/24");
    await allFind([
      [steady, "10.77.0.1:7946"],
      [mover, "10.77.0.2:7946"],
    ]);
    lan.address("del", 1, "10.77.0.2/24");
    lan.address("add", 1, "10.77.0.22/24");
    await steady.hint(hintOf(id, "10.77.0.22:7946"), "the new address");
  }),
);

test("two nodes on one machine without a network find each other", { skip }, () =>
  onLan(1, "without", async (lan) => {
    ip("-n", lan.space(0), "link", "del", "eth0");
    ip("-n", lan.space(0), "link", "set", "lo", "up");
    const [first, second] = ["7001", "7002"].map((port) => lan.run(0, port, TAG)) as [
      HostProcess,
      HostProcess,
    ];
    await allFind([
      [first, "127.0.0.1:7001"],
      [second, "127.0.0.1:7002"],
    ]);
  }),
);

test("on two LANs, each link-local address has the zone of its interface", { skip }, () =>
  onLan(2, "with", async (lan) => {
    const { bridge, far } = { bridge: lan.space(1), far: lan.space(0) };
    // A second network between the two hosts.
    const peer = ["peer", "name", "eth1", "netns", bridge];
    ip("link", "add", "eth1", "netns", far, "type", "veth", ...peer);
    for (const space of [bridge, far]) ip("-n", space, "link", "set", "eth1", "up");
    const [first, second] = [0, 1].map((at) => lan.run(at, "7946", TAG)) as [
      HostProcess,
      HostProcess,
    ];
    const id = await second.started();
    const last = (zone: string) => (hint: Hint) =>
      hint.id === id && hint.addresses.some((each) => each.includes(`%${zone}]`));
    await first.hint(last("eth0"), "eth0");
    await first.hint(last("eth1"), "eth1");
    const all = new Set(first.of("hint").flatMap(({ addresses }) => addresses));
    assert.equal(all.size, 2, `each NIC's address once, with its own zone: ${[...all]}`);
  }),
);

test("libp2p's mDNS asks once and limits its answers when many nodes start", { skip }, () =>
  onLan(2, "without", async (lan) => {
    const nodes = 20;
    for (const at of [0, 1]) {
      lan.address("add", at, `10.77.0.${at + 1}/24`);
      lan.addDefaultRoute(at);
    }
    lan.filterMdns(0, "libp2p", "counter");

    const witness = lan.run(1, "7946", TAG);
    await witness.started();
    const crowd = lan.run(0, "7946", TAG, `${nodes}`);
    await until(() => crowd.of("started").length === nodes, "all nodes to start");
    for (const { id } of crowd.of("started")) {
      await witness.hint(hintOf(id, "10.77.0.1:7946", "libp2p"), "a hint from libp2p");
    }
    await crowd.stop();

    const packets = lan.countedPackets(0);
    assert.ok(packets > nodes && packets <= nodes * (1 + ANSWERS_BURST), `${packets} packets`);
  }),
);

const skipAvahi = whyNot("avahi-daemon", "avahi-browse", "dbus-daemon", "nsenter");

test("avahi-browse finds a node, also on a host with an avahi daemon", { skip: skipAvahi }, () =>
  onLan(2, "with", async (lan) => {
    for (const at of [0, 1]) lan.address("add", at, `10.77.0.${at + 1}/24`);
    // "ip netns exec" has its own mount namespace, so this /run is private.
    const script = `mount -t tmpfs none /run && mkdir -p /run/dbus && \
      dbus-daemon --system --fork --nopidfile && \
      exec avahi-daemon --no-drop-root --no-chroot --no-rlimits`;
    const words = ["netns", "exec", lan.space(1), "sh", "-c", script];
    const avahi = spawn("ip", words, { stdio: "ignore" });
    const hosts = [0, 1].map((at) => lan.run(at, `${7000 + at}`, TAG));
    const ids = await Promise.all(hosts.map((host) => host.started()));
    const browse = () => {
      const inside = ["-t", `${avahi.pid}`, "-m", "-n", "avahi-browse", "-rtp"];
      const args = [...inside, "_watercooler._tcp"];
      const { stdout } = spawnSync("nsenter", args, { encoding: "utf8", timeout: LIMIT_MS });
      return (stdout ?? "").split("\n").filter((line) => line.startsWith("="));
    };
    const isResolved = (lines: readonly string[], at: number) =>
      lines.some(
        (line) =>
          line.includes(
            `;${fingerprintOf(ids[at] as NodeId)}.local;10.77.0.${at + 1};${7000 + at};`,
          ) &&
          line.includes(`"id=${ids[at]}"`) &&
          line.includes(`"mesh=${TAG}"`),
      );
    await until(() => {
      const found = browse();
      const families = ["IPv4", "IPv6"].every((family) =>
        found.some((line) => line.includes(`;${family};`)),
      );
      return families && isResolved(found, 0) && isResolved(found, 1);
    }, "avahi to resolve both, over both families");
    await hosts[0]?.stop();
    await until(() => !isResolved(browse(), 0), "avahi to forget who said goodbye");
    assert.equal(isResolved(browse(), 1), true);
  }),
);

/**
 * 30 nodes with IPv4 and IPv6. The limit is twice the measured number. The packet budget would
 * allow 7,800 packets a minute.
 */
const STORM_NODES = 30;
const STORM_MS = 15_000;
const STORM_PACKETS_A_MINUTE_MAX = 2_400;

const thirtyNodes = () =>
  onLan(2, "with", async (lan) => {
    lan.address("add", 0, "10.77.0.1/24");
    lan.address("add", 1, "10.77.0.2/24");
    const crowd = lan.run(0, "7946", TAG, `${STORM_NODES}`);
    const sent = () => {
      const path = "/sys/class/net/eth0/statistics/tx_packets";
      const words = ["netns", "exec", lan.space(0), "cat", path];
      return Number(spawnSync("ip", words, { encoding: "utf8" }).stdout);
    };
    const beganMs = performance.now();
    const before = sent();
    await until(() => crowd.of("started").length === STORM_NODES, "all to start");
    const isDone = () => performance.now() - beganMs > STORM_MS;
    await until(isDone, "the crowd to talk", STORM_MS + LIMIT_MS);
    const pairs = () => new Set(crowd.of("hint").map(({ self, id }) => `${self} ${id}`)).size;
    await until(() => pairs() === STORM_NODES * (STORM_NODES - 1), "everybody to know everybody");
    const packets = sent() - before;
    const perMinute = Math.round((packets * MINUTE_MS) / (performance.now() - beganMs));
    console.log(`# ${STORM_NODES} nodes that start, IPv4 and IPv6: ${perMinute} packets a minute`);
    assert.ok(packets > STORM_NODES, `they did talk: ${packets}`);
    assert.ok(perMinute < STORM_PACKETS_A_MINUTE_MAX, `${perMinute} packets a minute`);
    const newcomer = lan.run(1, "7946", TAG);
    await until(() => newcomer.of("hint").length >= STORM_NODES, "a newcomer to hear of all");
  });

test("30 nodes that start at once send few packets", { skip }, thirtyNodes);

test("the tests leave no network namespace behind", { skip }, () => {
  const names = spawnSync("ip", ["netns", "list"], { encoding: "utf8" }).stdout;
  assert.equal(names.includes(`wcd${process.pid}`), false, names);
});
