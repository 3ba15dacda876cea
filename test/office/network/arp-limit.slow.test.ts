import assert from "node:assert/strict";
import test from "node:test";
import type { HostDocument, SubnetDocument } from "#office/network/schemas";
import type { Host } from "../../support/lan.ts";
import { until } from "../../support/until.ts";
import { OrdinaryNetwork, ordinaryNetworkMissing, SUBNET } from "./ordinary-network.ts";

/** The default limit of Cisco's dynamic ARP inspection, in packets per second. */
const SWITCH_LIMIT = 15;
const STEP_MS_MAX = 180_000;

const ipsFrom = (first: number, count: number) =>
  Array.from({ length: count }, (_, index) => `10.77.0.${first + index}`);
const subnetAt = (pi: Host) =>
  pi.get<SubnetDocument[]>("/v1/subnets")?.find(({ subnet }) => subnet === SUBNET);

test("an installed Pi stays within a switch's ARP limit when everything happens at once", {
  skip: ordinaryNetworkMissing(),
}, async (context) => {
  const network = new OrdinaryNetwork();
  context.after(() => network.remove());
  await network.start();

  const first = network.addPi({});
  const second = network.addPi({});
  for (const pi of [first, second]) pi.env = { WATERCOOLER_INSTALLED: "yes" };
  second.addAddress("10.77.1.2/24");
  second.addAddress("10.77.2.2/24");

  const phoneIps = ipsFrom(3, 12);
  const phones = phoneIps.map((ip, index) =>
    network.addDevice(`p${index}`, `02:00:00:00:00:${10 + index}`, [`${ip}/24`]),
  );
  await network.capturePort(second);

  first.start();
  await until("the first Pi scans", () => subnetAt(first)?.state === "first-scan", STEP_MS_MAX);
  second.start();
  const knowsPhones = () => {
    const hosts = second.get<HostDocument[]>("/v1/network") ?? [];
    return phones.every(({ mac }) => hosts.some((host) => host.mac === mac));
  };
  await until("the phones are found", knowsPhones, STEP_MS_MAX);
  const showsProgress = () => (subnetAt(second)?.progress ?? 0) > 0;
  await until("the other Pi shows the progress", showsProgress, STEP_MS_MAX);
  for (const [index, { mac }] of phones.entries()) {
    await second.request("PUT", `/v1/people/Person${index}/hosts/${mac}`);
  }

  // While the second Pi sweeps its other subnets, it takes over, misses all phones, and searches
  // for plugs that don't answer.
  const plugIps = ipsFrom(200, 20);
  network.announcePlugs(plugIps);
  for (const phone of phones) phone.leave();
  await first.kill("SIGKILL");
  const hasAskedForAll = () => {
    second.send("POST", "/v1/discovered-devices/scan");
    const asked = new Set(network.probes().map(({ ip }) => ip));
    return [...phoneIps, ...plugIps, "10.77.1.10", "10.77.2.10"].every((ip) => asked.has(ip));
  };
  await until("the second Pi has asked for phones and plugs", hasAskedForAll, STEP_MS_MAX);

  const peak = network.peakPerSecond();
  context.diagnostic(`at most ${peak} ARP packets in a second`);
  assert.ok(peak > 0 && peak <= SWITCH_LIMIT, `${peak} ARP packets in a second`);
});
