import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { parseMac } from "#base/mac";
import { parseHostIp } from "#firmware-bridge/network/arp-table";
import { parseIpNeigh } from "#firmware-bridge/network/ip-neigh";
import { ownAddresses } from "#firmware-bridge/network/linux";
import { gatewaysInNetstat, macInArpTable, macInNetstat } from "#firmware-bridge/network/routers";
import { ownSubnets } from "#office/network/scan/own-subnets";

const MAC = "ee:33:5e:e4:82:1f";

/** Recorded from iproute2 6.1.0, `ip -s -json neigh show nud all` between two namespaces. */
const RECORDED = `[
{"dst":"10.99.0.77","dev":"v1","refcnt":1,"used":1,"confirmed":61,"updated":1,"probes":4,"state":["INCOMPLETE"]},
{"dst":"10.99.0.2","dev":"v1","lladdr":"${MAC}","refcnt":1,"used":2,"confirmed":2,"updated":2,"probes":4,"state":["REACHABLE"]},
{"dst":"10.99.0.50","dev":"v1","lladdr":"02:00:00:00:00:50","used":0,"confirmed":0,"updated":0,"probes":0,"state":["PERMANENT"]},
{"dst":"fe80::1c9e:abff:fe0c:de47","dev":"lo","lladdr":"00:00:00:00:00:00","used":0,"confirmed":60,"updated":0,"probes":0,"state":["NOARP"]},
{"dst":"ff02::16","dev":"v1","lladdr":"33:33:00:00:00:16","used":2,"confirmed":62,"updated":2,"probes":0,"state":["NOARP"]},
{"dst":"fd99::2","dev":"v1","lladdr":"${MAC}","refcnt":1,"used":1,"confirmed":1,"updated":1,"probes":5,"state":["REACHABLE"]},
{"dst":"192.0.2.1","dev":"eth0","lladdr":"02:fc:00:00:00:05","used":5029,"confirmed":5013,"updated":4978,"probes":1,"state":["STALE"]},
{"dst":"fd00::1","dev":"eth0","used":5890,"confirmed":5950,"updated":5887,"probes":6,"state":["FAILED"]}]`;

test("only neighbours that have responded to the kernel are returned", () => {
  const found = [
    { mac: MAC, ip: "10.99.0.2", interface: "v1", confirmedMs: 2_000 },
    { mac: MAC, ip: "fd99::2", interface: "v1", confirmedMs: 1_000 },
    { mac: "02:fc:00:00:00:05", ip: "192.0.2.1", interface: "eth0", confirmedMs: 5_013_000 },
  ];
  assert.deepEqual(parseIpNeigh(JSON.parse(RECORDED), []), found);
  assert.deepEqual(parseIpNeigh(JSON.parse(RECORDED), ["eth0"]), found.slice(2));
});

test("the parser never throws, and returns only valid hosts for any input", async () => {
  const entry = fc.record(
    {
      dst: fc.oneof(fc.ipV4(), fc.ipV6(), fc.string()),
      dev: fc.oneof(fc.constant("eth0"), fc.jsonValue()),
      lladdr: fc.oneof(fc.constantFrom(MAC, "01:00:5e:00:00:01"), fc.string(), fc.jsonValue()),
      confirmed: fc.oneof(fc.nat(), fc.double(), fc.jsonValue()),
      state: fc.oneof(fc.constantFrom(["STALE"], ["FAILED"]), fc.jsonValue()),
    },
    { requiredKeys: [] },
  );
  await fc.assert(
    fc.property(fc.oneof(fc.array(fc.oneof(entry, fc.jsonValue())), fc.jsonValue()), (json) => {
      for (const { mac, ip, confirmedMs } of parseIpNeigh(json, [])) {
        assert.equal(parseMac(mac), mac);
        assert.equal(parseHostIp(ip), ip);
        assert.ok(confirmedMs >= 0);
      }
    }),
  );
});

test("addresses are normalised, and multicast, broadcast and loopback ones are refused", () => {
  assert.equal(parseMac("EE-33-5E-E4-82-1F"), MAC);
  for (const mac of ["ff:ff:ff:ff:ff:ff", "33:33:00:00:00:16", "00:00:00:00:00:00", "ee:33", ""]) {
    assert.equal(parseMac(mac), undefined, mac);
  }
  assert.equal(parseHostIp("FD99:0:0:0:0:0:0:2"), "fd99::2");
  assert.equal(parseHostIp("fe80::1%eth0"), "fe80::1");
  assert.equal(parseHostIp("::ffff:10.0.0.7"), "10.0.0.7");
  for (const ip of ["::1", "::", "ff02::1", "127.0.0.1", "224.0.0.251", "255.255.255.255", "x"]) {
    assert.equal(parseHostIp(ip), undefined, ip);
  }
  for (const ip of ["0.0.0.0", "::ffff:127.0.0.1", "1.2.3", "01.2.3.4"]) {
    assert.equal(parseHostIp(ip), undefined, ip);
  }
});

test("scans skip loopback, link-local and VPN ranges, and group IPv6 with the IPv4 subnet", () => {
  const interfaceAddress = (cidr: string, mac = MAC) =>
    ({ address: cidr.split("/")[0], cidr, mac }) as never;
  const machine = {
    lo: [interfaceAddress("127.0.0.1/8")],
    wlan0: [interfaceAddress("10.20.30.42/22"), interfaceAddress("169.254.3.4/16")],
    eth0: [
      interfaceAddress("10.20.30.41/22"),
      interfaceAddress("fd12::4/64"),
      interfaceAddress("fe80::1/64"),
    ],
    wg0: [interfaceAddress("10.8.0.2/24", "00:00:00:00:00:00")],
    tun0: [interfaceAddress("10.9.0.2/32")],
    ztks57xvrq: [interfaceAddress("10.147.17.2/24")],
    tap0: [interfaceAddress("10.10.0.2/24")],
  };
  const subnets = ownSubnets(ownAddresses([], machine));
  assert.deepEqual(
    subnets.map(({ subnet, main, addresses }) => [subnet, main.ip, addresses.length]),
    [["10.20.28.0/22", "10.20.30.41", 3]],
  );
});

test("containers on this machine are not listed as hosts", () => {
  const entry = (dev: string, index: number) => ({
    dst: `10.0.${index}.2`,
    dev,
    lladdr: MAC,
    confirmed: 1,
    state: ["REACHABLE"],
  });
  const containers = ["docker0", "br-0123456789ab", "hassio", "veth12ab34c", "virbr0", "podman1"];
  const found = parseIpNeigh([...containers, "br0", "br-lan", "wlan0"].map(entry), []);
  assert.deepEqual(
    found.map((neighbour) => neighbour.interface),
    ["br0", "br-lan", "wlan0"],
  );
  assert.equal(parseIpNeigh([entry("docker0", 1)], ["docker0"]).length, 1, "if configured");
});

test("the router's MAC address comes from a valid entry of the right interface", () => {
  const linux = [
    "IP address       HW type     Flags       HW address            Mask     Device",
    "192.168.1.1      0x1         0x0         02:00:00:00:00:01     *        eth0",
    "192.168.1.1      0x1         0x2         02:00:00:00:00:02     *        wlan0",
  ].join("\n");
  assert.equal(macInArpTable(linux, "192.168.1.1", "eth0"), undefined);
  assert.equal(macInArpTable(linux, "192.168.1.1", "wlan0"), "02:00:00:00:00:02");

  const macOs = [
    "Destination        Gateway            Flags               Netif Expire",
    "default            192.168.1.1        UGScg                 en0",
    "default            link#17            UCSIg               utun3",
    "192.168.1.1/32     link#6             UCS                   en0      !",
    "192.168.1.1        a0:4:60:c:e4:5     UHLWIir               en0   1187",
  ].join("\n");
  assert.deepEqual(gatewaysInNetstat(macOs), ["192.168.1.1"]);
  assert.equal(macInNetstat(macOs, "192.168.1.1", "en0"), "a0:04:60:0c:e4:05");
});
