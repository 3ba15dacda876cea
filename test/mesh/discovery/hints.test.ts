import assert from "node:assert/strict";
import type { networkInterfaces } from "node:os";
import test from "node:test";
import * as fc from "fast-check";
import { type Address, type NodeId, nodeIdOfKey } from "#base/id";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { ConfiguredPeers } from "#mesh/discovery/configured";
import { DiscoveryCache, NODES_MAX } from "#mesh/discovery/discovery-cache";
import type { Hint } from "#mesh/discovery/discovery-port";
import { isFromSegment, isWithin, scanSegments } from "#mesh/discovery/interfaces";
import { nodeIdOfPeer } from "#mesh/discovery/libp2p-mdns";
import { PACKETS_BURST, PACKETS_PER_SECOND, PacketBudget } from "#mesh/discovery/mdns-socket";
import { instanceOf, TTL_S } from "#mesh/discovery/records";
import { DiscoverySources } from "#mesh/discovery/sources";
import { ADDRESSES_MAX } from "#mesh/protocol/overlay/parameters";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";

type Interfaces = ReturnType<typeof networkInterfaces>;

function idOf(number: number) {
  const key = new Uint8Array(32);
  new DataView(key.buffer).setUint32(0, number);
  return nodeIdOfKey(key);
}

function info(address: string, cidr: string, internal = false) {
  const family = address.includes(":") ? ("IPv6" as const) : ("IPv4" as const);
  const common = { address, cidr, internal, mac: "02:00:00:00:00:01", netmask: "" };
  return family === "IPv6" ? { ...common, family, scopeid: 2 } : { ...common, family };
}

const LO = [info("127.0.0.1", "127.0.0.1/8", true), info("::1", "::1/128", true)];
const ETH = [
  info("192.168.1.5", "192.168.1.5/24"),
  info("2001:db8::5", "2001:db8::5/64"),
  info("fe80::5", "fe80::5/64"),
];

test("segments: each IPv4 address, one link-local one, loopback only if alone or named", () => {
  const names = (wanted: string[], interfaces: Interfaces) =>
    scanSegments(wanted, interfaces).map(({ name, address }) => `${name} ${address}`);
  const both: Interfaces = { lo: LO, eth0: ETH };
  assert.deepEqual(names([], both), ["eth0 192.168.1.5", "eth0 fe80::5"]);
  assert.deepEqual(names([], { lo: LO }), ["lo 127.0.0.1"]);
  assert.deepEqual(names(["lo"], both), ["lo 127.0.0.1"]);
  assert.deepEqual(names(["lo", "eth0"], both).length, 3);
  assert.deepEqual(names(["wlan0"], both), []);
});

test("own subnets of both families, and the segment of a packet", () => {
  const [v4, v6] = scanSegments([], { eth0: ETH });
  assert.ok(v4 !== undefined && v6 !== undefined);
  for (const near of ["192.168.1.1", "192.168.1.254", "2001:db8::99", "fe80::99"]) {
    assert.equal(isWithin(v4.subnets, near), true, near);
  }
  for (const far of ["192.168.2.1", "8.8.8.8", "127.0.0.1", "2001:db9::1", "", "x", "1.2.3"]) {
    assert.equal(isWithin(v4.subnets, far), false, far);
  }
  assert.equal(isFromSegment(v4, "192.168.1.9"), true);
  assert.equal(isFromSegment(v4, "10.0.0.9"), false);
  assert.equal(isFromSegment(v6, "fe80::9%eth0"), true);
  assert.equal(isFromSegment(v6, "fe80::9%wlan0"), false);
  assert.equal(isFromSegment(v6, "fe80::9"), false);
  assert.equal(isFromSegment(v6, "2001:db8::9"), false);
});

test("a Wi-Fi adapter behind many container networks is still used", () => {
  const bridges = Array.from({ length: 9 }, (_, at) => [`br-00000000000${at}`, ETH] as const);
  const all = { ...Object.fromEntries(bridges), docker0: ETH, wlan1: ETH };
  assert.equal(scanSegments([], all)[0]?.name, "wlan1");
});

test("the packet budget allows a burst, then a fixed rate", async () => {
  const budget = new PacketBudget();
  assert.equal(budget.acquire(0, PACKETS_BURST + 5), PACKETS_BURST);
  assert.equal(budget.acquire(0), 0);
  assert.equal(budget.acquire(1_000, 99), PACKETS_PER_SECOND);
  assert.equal(budget.acquire(3_600_000, 99), PACKETS_BURST);
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(5_000), fc.integer({ min: 1, max: 5 }))), (steps) => {
      const fresh = new PacketBudget();
      let nowMs = 0;
      let sent = 0;
      for (const [afterMs, wanted] of steps) {
        nowMs += afterMs;
        sent += fresh.acquire(nowMs, wanted);
      }
      assert.ok(sent <= PACKETS_BURST + (nowMs / 1_000) * PACKETS_PER_SECOND);
    }),
  );
});

const at = (text: string) => text as Address;
const announced = (id: NodeId, addresses: readonly Address[], ttlS = TTL_S) => ({
  id,
  instance: instanceOf(id),
  addresses,
  ttlS,
});

test("a hint comes once, after a change, and again after the records expired", () => {
  const cache = new DiscoveryCache();
  const id = idOf(1);
  const add = (address: string, nowMs: number, ttlS = TTL_S) =>
    cache.add("eth0", announced(id, [at(address)], ttlS), nowMs)?.addresses;
  assert.deepEqual(add("10.0.0.1:1", 0), ["10.0.0.1:1"]);
  assert.equal(add("10.0.0.1:1", 50_000), undefined);
  assert.deepEqual(add("10.0.0.2:1", 60_000), ["10.0.0.2:1", "10.0.0.1:1"]);
  assert.equal(add("10.0.0.1:1", 61_000), undefined, "two NICs on one LAN don't flap");
  assert.deepEqual(add("10.0.0.2:1", 61_000 + TTL_S * 1_000), ["10.0.0.2:1"], "it had expired");
  assert.equal(add("10.0.0.2:1", 190_000, 0), undefined, "a goodbye");
  assert.deepEqual(cache.all(190_000), []);
  assert.deepEqual(add("10.0.0.2:1", 191_000), ["10.0.0.2:1"]);
  cache.removeSegment("eth0");
  assert.deepEqual(cache.all(191_000), []);
});

test("a goodbye on one interface keeps the addresses of another", () => {
  const cache = new DiscoveryCache();
  const id = idOf(1);
  cache.add("eth0", announced(id, [at("10.0.0.1:1")]), 0);
  cache.add("wlan0", announced(id, [at("10.1.0.1:1")]), 0);
  cache.add("eth0", announced(id, [], 0), 1);
  assert.deepEqual(cache.all(1)[0]?.addresses, ["10.1.0.1:1"]);
  assert.deepEqual(cache.known("eth0", 1), []);
});

test("known answers: more than half of the lifetime, per segment", () => {
  const cache = new DiscoveryCache();
  cache.add("eth0", announced(idOf(1), [at("10.0.0.1:1")]), 0);
  assert.deepEqual(cache.known("eth0", 10_000), [
    { instance: instanceOf(idOf(1)), ttlS: TTL_S - 10 },
  ]);
  assert.deepEqual(cache.known("wlan0", 10_000), []);
  assert.deepEqual(cache.known("eth0", (TTL_S / 2) * 1_000), []);
});

test("the cache is limited during a flood, and new nodes still become hints", () => {
  const cache = new DiscoveryCache();
  for (let n = 0; n < 3 * NODES_MAX; n++) {
    const addresses = Array.from({ length: 20 }, (_, last) => at(`10.0.0.${last}:${n + 1}`));
    const hint = cache.add("eth0", announced(idOf(n), addresses), n);
    assert.equal(hint?.addresses.length, ADDRESSES_MAX);
  }
  assert.equal(cache.all(0).length, NODES_MAX);
});

test("configured peers are hinted unresolved, with growing pauses", async () => {
  const clock = new ManualClock();
  const timers = new ManualTimers(clock);
  const peers = ["pi.local:7946", "[fe80::1%eth0]:7946", "nonsense"];
  const random = new SeededRandom(1);
  const source = new ConfiguredPeers({ peers, clock, timers, random, log: silentLog });
  const hintedMs: number[] = [];
  await source.start(({ addresses }) => {
    assert.deepEqual(addresses, ["pi.local:7946", "[fe80::1%eth0]:7946"]);
    hintedMs.push(clock.monotonicMs());
  });
  for (let second = 0; second < 600; second++) {
    source.refresh();
    timers.advance(1_000);
  }
  const gaps = hintedMs.slice(1).map((ms, at) => ms - (hintedMs[at] ?? 0));
  assert.ok(gaps.length >= 8 && gaps.length < 25, `${gaps}`);
  assert.ok((gaps[0] ?? 0) < 3_000 && (gaps.at(-1) ?? 0) > 40_000, `${gaps}`);
  const alone = hintedMs.length;
  for (let second = 0; second < 300; second++) timers.advance(1_000);
  const before = hintedMs.length;
  assert.ok(before - alone >= 3 && before - alone <= 8, "with neighbours, about once a minute");
  source.refresh();
  timers.advance(1_350);
  assert.equal(hintedMs.length, before + 1, "alone again, the pauses are short again");
  await source.stop();
  source.refresh();
  assert.equal(timers.count, 0);
});

test("with mDNS off, only the configured peers are used", async () => {
  const clock = new ManualClock();
  const hints: Hint[] = [];
  const discovery = new DiscoverySources({
    mdns: "off",
    peers: ["10.0.0.1:7946"],
    announcement: { id: idOf(1), port: 7946, host: "::", meshTag: "aa", version: 1 },
    clock,
    timers: new ManualTimers(clock),
    random: new SeededRandom(1),
    log: silentLog,
  });
  await discovery.start((hint) => hints.push(hint));
  assert.deepEqual(hints, [{ id: undefined, addresses: ["10.0.0.1:7946"], source: "configured" }]);
  assert.equal(discovery.state(), undefined);
  await discovery.stop();
});

test("libp2p peer ids and node ids come from the same key", async () => {
  const { publicKeyFromRaw, generateKeyPair } = await import("@libp2p/crypto/keys");
  const { peerIdFromPublicKey, peerIdFromString } = await import("@libp2p/peer-id");
  const key = Uint8Array.from({ length: 32 }, (_, at) => at);
  const peerId = peerIdFromPublicKey(publicKeyFromRaw(key));
  const back = peerIdFromString(peerId.toString());
  assert.equal(nodeIdOfPeer(back.publicKey), nodeIdOfKey(key));
  const other = (await generateKeyPair("secp256k1")).publicKey;
  assert.equal(nodeIdOfPeer(other), undefined);
  assert.equal(nodeIdOfPeer(undefined), undefined);
});
