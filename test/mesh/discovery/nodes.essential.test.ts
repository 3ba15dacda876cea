import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { createInterface } from "node:readline";
import test from "node:test";
import { type Answer, encode } from "dns-packet";
import { keyOfNodeId, type NodeId, nodeIdOfKey } from "#base/id";
import { recordsOf } from "#mesh/discovery/records";
import { assertWithin, WAIT_MS_MAX } from "../../support/until.ts";
import { type Daemon, Daemons } from "./discovery-daemon.ts";
import { ip, Lan, LIMIT_MS, until, whyNot } from "./discovery-lan.ts";

const skip = whyNot("curl", "nft");

async function onLan(
  hosts: number,
  ipv6: "with" | "without",
  body: (lan: Lan, daemons: Daemons) => Promise<void>,
): Promise<void> {
  const lan = new Lan(hosts, { ipv6 });
  const daemons = new Daemons(lan);
  try {
    for (let at = 0; at < hosts; at++) {
      ip("-n", lan.space(at), "link", "set", "lo", "up");
      if (ipv6 === "without") lan.address("add", at, `10.77.0.${at + 1}/24`);
    }
    await body(lan, daemons);
  } finally {
    lan.remove();
    await daemons.remove();
  }
}

/** Waits until the two are neighbours. Returns how long it took, in milliseconds. */
async function meet(one: Daemon, other: Daemon, limitMs = LIMIT_MS): Promise<number> {
  const beganMs = performance.now();
  const oneId = await one.id();
  const otherId = await other.id();
  const areNeighbours = () =>
    one.mesh()?.active.includes(otherId) && other.mesh()?.active.includes(oneId);
  await until(areNeighbours, `neighbours\n${one.log}\n${other.log}`, limitMs);
  return performance.now() - beganMs;
}

/** Prints who connects to port 9999, and sends the given mDNS packets (in hex). */
const FORGER = `
const { createServer } = require("node:net");
const { createSocket } = require("node:dgram");
const [, address, ...packets] = process.argv;
const server = createServer((socket) => {
  console.log(socket.remoteAddress);
  socket.on("error", () => {});
  socket.destroy();
});
server.listen(9999, address, () => {
  const socket = createSocket({ type: "udp4", reuseAddr: true });
  socket.bind(5353, () => {
    socket.setMulticastInterface(address);
    const next = () => {
      const packet = packets.shift();
      if (packet !== undefined) socket.send(Buffer.from(packet, "hex"), 5353, "224.0.0.251", next);
    };
    next();
  });
});`;

/** A forged packet of a node. A lifetime of 0 makes it a goodbye. */
function forged(id: NodeId, address: string, port: number, meshTag: string, ttl: number): string {
  const own = { key: "", name: "eth0", family: "IPv4" as const, address };
  const announcement = { id, port, host: "::", meshTag, version: 1 };
  const records = recordsOf(announcement, { ...own, subnets: [] });
  const answers = records.map((record) => ({ ...record, ttl }) as Answer);
  return encode({ type: "response", answers }).toString("hex");
}

/** Without a limit, the overlay would dial three or four times in this time. */
const WATCHED_MS = 8_000;

const forgery = () =>
  onLan(3, "without", async (lan, daemons) => {
    const one = daemons.start(0);
    const other = daemons.start(1);
    await meet(one, other);
    const ids = [await one.id(), await other.id()] as NodeId[];
    const key = keyOfNodeId(daemons.office.root.id) ?? new Uint8Array();
    const tag = Buffer.from(key.subarray(0, 8)).toString("hex");
    const stranger = nodeIdOfKey(new Uint8Array(32).fill(9));
    // Simultaneous dials may replace one connection by the other. This does not count as lost.
    const lost = (daemon: Daemon) =>
      daemon
        .text("/metrics")
        .match(/^watercooler_connections_lost_total\{reason="(?!replaced).*/gm);
    const lostBefore = [one, other].map(lost);
    const packets = [
      ...ids.map((id, at) => forged(id, `10.77.0.${at + 1}`, 7946, tag, 0)),
      forged(stranger, "10.77.0.3", 9999, tag, 120),
    ];
    const words = ["exec", lan.space(2), process.execPath, "-e", FORGER, "10.77.0.3", ...packets];
    const forger = spawn("ip", ["netns", ...words], { stdio: ["ignore", "pipe", "inherit"] });
    const callers: string[] = [];
    createInterface({ input: forger.stdout }).on("line", (line) => callers.push(line));
    // The hint was sent after the goodbyes on the same socket, so a node that dials it has received
    // them.
    const areHere = () => ["10.77.0.1", "10.77.0.2"].every((host) => callers.includes(host));
    await until(areHere, "both nodes dial the forged address");
    const beganMs = performance.now();
    await until(() => performance.now() - beganMs > WATCHED_MS, "more dials", LIMIT_MS);
    console.log(`# dials of a forged hint in ${WATCHED_MS} ms: ${callers.join(", ")}`);
    assert.deepEqual([...callers].sort(), ["10.77.0.1", "10.77.0.2"]);
    for (const [at, daemon] of [one, other].entries()) {
      assert.deepEqual(daemon.mesh()?.active, [ids[1 - at]]);
    }
    assert.deepEqual([one, other].map(lost), lostBefore);
  });

const newAddress = () =>
  onLan(2, "without", async (lan, daemons) => {
    const steady = daemons.start(0);
    const mover = daemons.start(1);
    await meet(steady, mover);
    const id = await mover.id();
    const beganMs = performance.now();
    lan.address("del", 1, "10.77.0.2/24");
    lan.address("add", 1, "10.77.0.22/24");
    const isBack = () => {
      const mesh = steady.mesh();
      const connection = mesh?.connections.find((each) => each.id === id);
      return connection?.address.startsWith("10.77.0.22:") && mesh?.active.includes(id);
    };
    await until(isBack, `the mover\n${steady.log}\n${mover.log}`, 2 * LIMIT_MS);
    const tookMs = Math.round(performance.now() - beganMs);
    console.log(`# back ${tookMs} ms after the address changed`);
    assertWithin(tookMs, 15_000);
    for (const { log } of [steady, mover]) assert.doesNotMatch(log, /clone|identity/);
  });

const ipv6Alone = () =>
  onLan(3, "with", async (_lan, daemons) => {
    const [one, other] = [0, 1].map((at) => daemons.start(at, { listen: "[::]:7946" })) as [
      Daemon,
      Daemon,
    ];
    await meet(one, other);
    // By default a node listens on IPv4, unless the machine has none.
    const usual = daemons.start(2);
    await meet(usual, one);
    for (const daemon of [usual, one]) {
      assert.deepEqual(daemon.get<{ problems: unknown }>("/v1/health")?.problems, []);
    }
  });

const withoutMdns = () =>
  onLan(2, "without", async (lan, daemons) => {
    for (const at of [0, 1]) {
      lan.filterMdns(at, "libp2p", "drop");
      lan.filterMdns(at, "dns-sd", "drop");
    }
    const steady = daemons.start(0);
    await steady.id();
    const asked = daemons.start(1, { peers: ["10.77.0.1:7946"] });
    const configuredMs = await meet(steady, asked);
    await asked.stop();
    const again = daemons.start(1);
    const rememberedMs = await meet(steady, again);
    const took = [configuredMs, rememberedMs].map(Math.round);
    console.log(`# configured peers met in ${took[0]} ms, remembered ones in ${took[1]} ms`);
    assertWithin(Math.max(configuredMs, rememberedMs), 10_000);
  });

/** Sends one mDNS packet (in hex), and ends. */
const SENDER = `
const [, address, packet] = process.argv;
const socket = require("node:dgram").createSocket("udp4");
socket.bind(0, address, () => {
  socket.setMulticastInterface(address);
  socket.send(Buffer.from(packet, "hex"), 5353, "224.0.0.251", () => socket.close());
});`;

const tooManyAnswers = () =>
  onLan(2, "without", async (lan, daemons) => {
    lan.addDefaultRoute(0);
    const daemon = daemons.start(0);
    const id = await daemon.id();
    const packet = encode({ type: "response", answers: [{ type: "TXT", name: "a", data: "b" }] });
    packet.writeUInt16BE(0xffff, 6);
    const words = [process.execPath, "-e", SENDER, "10.77.0.2", packet.toString("hex")];
    // The library may still be loading, so each poll sends the packet again.
    await until(() => {
      spawnSync("ip", ["netns", "exec", lan.space(1), ...words]);
      return daemon.log.includes("libp2p's mDNS received a malformed packet");
    }, "the check of the packet");
    assert.equal(daemon.mesh()?.self, id);
  });

for (const blocked of ["dns-sd", "libp2p"] as const) {
  test(`nodes find each other while the packets of ${blocked} are blocked`, { skip }, () =>
    onLan(2, "without", async (lan, daemons) => {
      for (const at of [0, 1]) {
        lan.addDefaultRoute(at);
        lan.filterMdns(at, blocked, "drop");
      }

      await meet(daemons.start(0), daemons.start(1));
    }),
  );
}

test("a node that is restricted to loopback doesn't use libp2p's default route", { skip }, () =>
  onLan(2, "without", async (lan, daemons) => {
    const restrictions = [{ listen: "127.0.0.1:7946" }, { interfaces: ["lo"] }];
    for (const [at, restriction] of restrictions.entries()) {
      lan.addDefaultRoute(at);
      lan.filterMdns(at, "libp2p", "counter");

      const daemon = daemons.start(at, restriction);
      await daemon.id();
      await daemon.stop();
      assert.equal(lan.countedPackets(at), 0);
    }
  }),
);

/** Asks for the office's name until someone answers, and prints the address. */
const RESOLVER = `
const mdns = require("multicast-dns")();
mdns.on("response", ({ answers }) => {
  const answer = answers.find(({ name, type }) => name === "watercooler.local" && type === "A");
  if (answer) process.stdout.write(answer.data, () => process.exit());
});
setInterval(() => mdns.query("watercooler.local", "A"), 1000);`;

test("watercooler.local resolves while both mDNS sources are running", { skip }, () =>
  onLan(3, "without", async (lan, daemons) => {
    for (const at of [0, 1, 2]) lan.addDefaultRoute(at);
    lan.filterMdns(0, "libp2p", "counter");
    await meet(daemons.start(0), daemons.start(1));

    const words = ["netns", "exec", lan.space(2), process.execPath, "-e", RESOLVER];
    const { stdout } = spawnSync("ip", words, { encoding: "utf8", timeout: WAIT_MS_MAX });
    assert.match(stdout, /^10\.77\.0\.[12]$/);
    assert.ok(lan.countedPackets(0) > 0, "libp2p's mDNS has sent nothing");
  }),
);

test("nodes find each other on difficult networks", { skip, concurrency: 2 }, (t) =>
  Promise.all([
    t.test("forged goodbyes remove no neighbour, and a forged address is dialled once", forgery),
    t.test("the bundled program checks the packets of libp2p's mDNS too", tooManyAnswers),
    t.test("a node whose address changed is connected again within 15 s", newAddress),
    t.test("nodes meet over IPv6 only, and one that only listens on IPv4 reports it", ipv6Alone),
    t.test("without mDNS, configured and remembered peers are found within 10 s", withoutMdns),
  ]).then(() => undefined),
);
