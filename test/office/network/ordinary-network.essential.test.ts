import assert from "node:assert/strict";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { isInSubnet, isIpv4, isLinkLocal } from "#base/ip";
import type { HostDocument, SubnetDocument } from "#office/network/schemas";
import type { PersonDocument } from "#office/people/schemas";
import type { Host } from "../../support/lan.ts";
import { assertWithin, until } from "../../support/until.ts";
import {
  OrdinaryNetwork,
  ordinaryNetworkMissing,
  type Probe,
  ROUTER_IP,
  SUBNET,
} from "./ordinary-network.ts";

const MAP_MS_MAX = 240_000;
const ARRIVAL_MS_MAX = 15_000;
const NEW_ADDRESSES_PER_SECOND = 2;
const LATER_BROADCASTS = { perSecond: 3, burst: 9 };
/** The kernel sends three ARP requests for an unused address, a second apart. */
const KERNEL = { tries: 3, triesMs: 3_000 };
/** A busy machine delays a probe by up to this time. */
const JITTER_MS = 200;

const ANA_MAC = "02:00:00:00:00:01";
const BO_MAC = "02:00:00:00:00:02";
const BO_IP = "fe80::b0";

const hostsOf = (pi: Host) => pi.get<HostDocument[]>("/v1/network") ?? [];
const subnetsOf = (pi: Host) => pi.get<SubnetDocument[]>("/v1/subnets") ?? [];
const personAt = (pi: Host, name: string) =>
  pi.get<PersonDocument[]>("/v1/people")?.find(({ person }) => person === name);

/** The hosts that a Pi sees now, in the form of `OrdinaryNetwork.scan`. */
function mapOf(pi: Host): readonly string[] {
  return hostsOf(pi)
    .filter(({ state }) => state === "here")
    .flatMap(({ mac, ips }) => ips.filter(isIpv4).map((ip) => `${ip} ${mac}`))
    .sort();
}

/** Checks that the broadcasts are one paced sweep, and then stay within the budget. */
function assertOneSweep(broadcasts: readonly Probe[], addressCount: number): void {
  const firsts = [...Map.groupBy(broadcasts, ({ ip }) => ip).values()].map(
    ([first]) => first?.atMs ?? 0,
  );
  assert.equal(firsts.length, addressCount, "each address is asked");

  for (const [index, fromMs] of firsts.entries()) {
    for (const [before, toMs] of firsts.slice(index).entries()) {
      const seconds = 1 + Math.floor((toMs - fromMs + JITTER_MS) / 1_000);
      const isPaced = before < NEW_ADDRESSES_PER_SECOND * seconds;
      assert.ok(isPaced, `${before + 1} new addresses in ${toMs - fromMs} ms`);
    }
  }

  const endMs = Math.max(...firsts);
  const during = broadcasts.filter(({ atMs }) => atMs < endMs);
  for (const [ip, tries] of Map.groupBy(during, (probe) => probe.ip)) {
    assert.ok(tries.length <= KERNEL.tries, `${tries.length} broadcasts for ${ip}`);
  }

  const later = broadcasts.filter(({ atMs }) => atMs > endMs + KERNEL.triesMs);
  const seconds = ((later.at(-1)?.atMs ?? endMs) - endMs) / 1_000;
  const budget = LATER_BROADCASTS.burst + LATER_BROADCASTS.perSecond * seconds;
  assert.ok(later.length <= budget, `${later.length} broadcasts in ${seconds} s after the sweep`);
}

test("Pis find the hosts and phones of an ordinary network without flooding it", {
  skip: ordinaryNetworkMissing(),
}, async (context) => {
  const network = new OrdinaryNetwork();
  context.after(() => network.remove());
  await network.start();
  network.addHosts(30);
  const scanning = [0, 1, 2].map(() => network.addPi({ scan: true }));
  const plain = network.addPi({});
  const pis = [...scanning, plain];
  const scanned = network.scan();
  assert.equal(scanned.length, 30 + pis.length + 1, "arp-scan finds hosts, Pis and router");

  await network.capture();
  const startedMs = performance.now();
  for (const pi of pis) pi.start();
  const isComplete = (pi: Host) => isDeepStrictEqual(mapOf(pi), scanned);
  await until("each map equals arp-scan's", () => pis.every(isComplete), MAP_MS_MAX).catch(() => {
    for (const pi of pis) assert.deepEqual(mapOf(pi), scanned, pi.log);
  });
  const mapMs = performance.now() - startedMs;
  assertWithin(mapMs, MAP_MS_MAX);

  const isSwept = (pi: Host) => subnetsOf(pi)[0]?.state === "scanned";
  await until("the first sweep is over", () => pis.every(isSwept), MAP_MS_MAX);
  const name = subnetsOf(plain)[0]?.scanned_by_name;
  const scanner = scanning.find(({ number }) => name === `pi-${number}`);
  assert.ok(scanner, `the scanner is ${name}`);
  for (const pi of pis) {
    const subnets = subnetsOf(pi).map(({ subnet, scanned_by_name }) => [subnet, scanned_by_name]);
    assert.deepEqual(subnets, [[SUBNET, name]]);
  }

  // The stranger advertises addresses in other networks, which the Pis must not probe.
  const foreign = ["192.168.50.7/24", "2001:db8::7/64"];
  const stranger = network.addDevice("stranger", "02:00:00:00:00:03", foreign);
  network.sendMdns(stranger, "ipv4");
  network.sendMdns(stranger, "ipv6");

  assert.equal(plain.send("PUT", `/v1/people/Ana/hosts/${ANA_MAC}`).status, "204");
  await until("all Pis know Ana", () => pis.every((pi) => personAt(pi, "Ana") !== undefined));
  assert.notEqual(personAt(scanner, "Ana")?.in, true);

  const phone = network.addDevice("ana", ANA_MAC, []);
  const leased = network.lease(phone);
  network.sendMdns(phone, "ipv4");
  const isIn = (pi: Host) => personAt(pi, "Ana")?.in === true;
  const arrivalMs = await until("Ana is in", () => pis.every(isIn), ARRIVAL_MS_MAX);
  assertWithin(arrivalMs, ARRIVAL_MS_MAX);
  assert.equal(personAt(plain, "Ana")?.hosts[0]?.ip, leased);

  network.sendMdns(network.addDevice("bo", BO_MAC, [`${BO_IP}/64`]), "ipv6");
  const isBo = ({ mac, ip, state }: HostDocument) =>
    mac === BO_MAC && ip === BO_IP && state === "here";
  const ipv6Ms = await until("the phone with only IPv6 is found", () =>
    pis.every((pi) => hostsOf(pi).some(isBo)),
  );

  const probes = network.probes();
  const datagrams = probes.filter(({ kind }) => kind === "datagram");
  assert.ok(datagrams.length >= 30, "the capture has the datagrams to the hosts");
  const leaving = datagrams.filter(({ ip }) => !isInSubnet(ip, SUBNET) && !isLinkLocal(ip));
  assert.deepEqual(leaving, [], "no probe is for another network");

  // To recognise its network, a node looks up the router again once the kernel has forgotten it.
  const plainMac = plain.mac();
  const byPlain = datagrams.filter(({ fromMac, ip }) => ip !== ROUTER_IP && fromMac === plainMac);
  assert.deepEqual(byPlain, [], "a plain `up` probes no hosts");

  // Ignore ARP requests for the other Pis and the router, which normal traffic causes too.
  const partners = [ROUTER_IP, ...pis.map(({ address }) => address)];
  const broadcasts = probes.filter(
    ({ kind, ip }) => kind === "broadcast" && !partners.includes(ip),
  );
  const bySender = Map.groupBy(broadcasts, ({ fromMac }) => fromMac);
  const senders = pis.filter((pi) => bySender.has(pi.mac())).map(({ name }) => name);
  assert.deepEqual(senders, [scanner.name], "only the scanner asks for hosts");
  assertOneSweep(bySender.get(scanner.mac()) ?? [], 254 - partners.length);

  const times = [mapMs, arrivalMs, ipv6Ms].map((ms) => `${(ms / 1_000).toFixed(1)} s`);
  context.diagnostic(`map, arrival, IPv6: ${times.join(", ")}`);
});
