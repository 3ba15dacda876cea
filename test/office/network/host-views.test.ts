import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import type { Entry } from "#mesh/protocol/replica/entry";
import { ONLY } from "#mesh/tables/keys";
import { Coverage } from "#office/network/coverage";
import { hostViews } from "#office/network/mac-to-ip-map";
import { type HostRecord, hostTable, type SubnetRecord, subnetTable } from "#office/network/tables";
import { connectionsTable } from "#office/nodes/tables";
import { meet, Site } from "../../support/office-site.ts";

const SUBNET = "10.0.0.0/24";
const MAC = "02:00:00:00:00:01";
const NOW_MS = 10;

const contextOf = (site: Site, nowMs = NOW_MS) => ({
  self: site.self,
  replica: site.replica,
  clock: { wallMs: () => site.wall(nowMs), monotonicMs: () => nowMs },
});
const mapOf = (site: Site, nowMs = NOW_MS) =>
  hostViews(contextOf(site, nowMs), { awayAfterMs: 10 * MINUTE_MS, keepMs: DAY_MS });
const entriesOf = ({ replica }: Site): Entry[] =>
  [...replica.origins()].flatMap(({ rows }) => [...rows.values()].map(({ entry }) => entry));

function connect(sites: readonly Site[]): void {
  for (const site of sites) {
    const active = sites.filter((other) => other !== site).map(({ self }) => self);
    connectionsTable.set(site.at(0), ONLY, { active });
  }
}

function setRole(site: Site, role: SubnetRecord["role"], subnet = SUBNET, sweptUpTo = 256): void {
  assert.ok(subnetTable.set(site.at(0), subnet, { role, macs: [], sweptUpTo }).ok);
}

// Few values, so that reports often compete for a MAC address, an IP address or a version.
const where = {
  by: fc.nat(3),
  subnet: fc.constantFrom(SUBNET, "10.0.0.0/22"),
  mac: fc.constantFrom(MAC, "02:00:00:00:00:02", "02:00:00:00:00:03"),
  atMs: fc.nat(2),
};
const report = fc.record({
  state: fc.constantFrom("here", "gone", "unchecked"),
  ips: fc.shuffledSubarray(["10.0.0.5", "10.0.0.6", "fe80::5"]),
  version: fc.nat(2),
  sinceWallMs: fc.nat(5),
  seenWallMs: fc.nat(5),
  maker: fc.constantFrom("Apple", "Dell", undefined),
});
const write = fc.oneof(
  { weight: 4, arbitrary: fc.record({ ...where, report }) },
  { weight: 2, arbitrary: fc.record({ ...where, role: fc.constantFrom("scanning", "ready") }) },
  { weight: 1, arbitrary: fc.record(where) },
);
const writes = fc.array(write, { minLength: 5, maxLength: 25 });

test("all Pis show the same map, in whatever order and however often the entries arrive", async () => {
  const property = fc.property(
    writes,
    fc.iterator(fc.nat(), { minLength: Infinity }),
    (steps, picks) => {
      // Two clocks are wrong, and the last Pi is out of contact.
      const sites = [0, 0, 5_000, -5_000].map(
        (aheadMs, index) => new Site(index + 1, `p${index}`, aheadMs),
      );
      const living = sites.slice(0, -1);
      // A Pi only accepts entries from Pis whose credentials it has.
      meet(sites, 0);
      connect(living);

      const sent = new Set(sites.flatMap(entriesOf));
      for (const { by, subnet, mac, atMs, ...step } of steps) {
        const site = sites[by] ?? assert.fail();
        if ("report" in step) hostTable.set(site.at(atMs), { mac, subnet }, step.report);
        else if ("role" in step) setRole(site, step.role, subnet);
        else hostTable.delete(site.at(atMs), { mac, subnet });
        for (const entry of entriesOf(site)) sent.add(entry);
      }

      for (const site of living) {
        const pending = [...sent, ...[...sent].filter(() => (picks.next().value ?? 0) % 2 === 0)];
        while (pending.length > 0) {
          const [entry = assert.fail()] = pending.splice(
            (picks.next().value ?? 0) % pending.length,
            1,
          );
          site.replica.join(entry, NOW_MS, site.wall(NOW_MS));
          // Reading the map fills the caches, which the next entry must invalidate.
          mapOf(site);
        }
      }

      const [first, ...others] = living.map((site) => mapOf(site));
      for (const map of others) assert.deepEqual(map, first);
    },
  );
  await fc.assert(property, { numRuns: 60 });
});

/**
 * Lets a Pi with the given role report a host. Returns the host's state (or the reason why it is
 * unknown) and the subnet's state, as a second Pi sees them.
 */
function afterReport(role: SubnetRecord["role"], state: HostRecord["state"], sweptUpTo = 256) {
  const writer = new Site(1, "writer");
  const reader = new Site(2, "reader");
  connect([writer, reader]);
  setRole(writer, role, SUBNET, sweptUpTo);
  const host = { state, ips: ["10.0.0.5"], version: 1, sinceWallMs: 0, seenWallMs: 0 };
  hostTable.set(writer.at(0), { mac: MAC, subnet: SUBNET }, host);
  meet([writer, reader], 0);

  const [view] = mapOf(reader);
  const [subnet] = new Coverage(contextOf(reader)).documents();
  return [view?.reason ?? view?.state, subnet?.state];
}

test("a host is only gone while its Pi scans, and is otherwise unknown with the reason", () => {
  assert.deepEqual(afterReport("scanning", "gone"), ["gone", "scanned"]);
  assert.deepEqual(afterReport("scanning", "unchecked", 64), ["not-checked", "first-scan"]);
  assert.deepEqual(afterReport("ready", "gone"), ["not-checked", "starting"]);
  assert.deepEqual(afterReport("off", "gone"), ["not-scanned", "off"]);
  assert.deepEqual(afterReport("deaf", "gone"), ["no-replies", "no-pi"]);
  assert.deepEqual(afterReport("left", "gone"), ["subnet-changed", undefined]);
});

test("an IP address that has passed to another host is only shown for the new host", () => {
  const site = new Site(1, "a");
  const macs = [MAC, "02:00:00:00:00:02"];
  for (const [atMs, mac] of macs.entries()) {
    const host = { ips: ["10.0.0.5"], version: 1, sinceWallMs: 0, seenWallMs: 0 };
    hostTable.set(site.at(atMs), { mac, subnet: SUBNET }, { ...host, state: "here" });
  }
  assert.deepEqual(
    mapOf(site).map(({ ips }) => ips),
    [[], ["10.0.0.5"]],
  );
});

/** Connects two Pis, of which each writes its report, if one is given. Returns the second Pi. */
function afterReports(...reports: readonly Partial<HostRecord>[]): Site {
  const sites = [new Site(1, "first"), new Site(2, "second")] as const;
  connect(sites);
  for (const [index, site] of sites.entries()) {
    setRole(site, "scanning");
    const host = {
      ips: [],
      version: 1,
      sinceWallMs: 0,
      seenWallMs: site.wall(0),
      ...reports[index],
    };
    if (reports[index])
      hostTable.set(site.at(0), { mac: MAC, subnet: SUBNET }, { state: "here", ...host });
  }
  meet([...sites], 0);
  return sites[1];
}

test("an offline Pi's report is used only for `away_after`, and only while another Pi scans", () => {
  const survivor = afterReports({ state: "here" });
  const stateAt = (nowMs: number) => mapOf(survivor, nowMs)[0]?.state;
  assert.equal(stateAt(0), "here");

  connect([survivor]);
  const states = [0, 9 * MINUTE_MS, 11 * MINUTE_MS, 2 * DAY_MS].map(stateAt);
  assert.deepEqual(states, ["here", "here", "unknown", undefined]);

  setRole(survivor, "off");
  assert.equal(stateAt(MINUTE_MS), "unknown");
});

test("a stay lasts from the earliest arrival to the latest sighting of all Pis", () => {
  const site = afterReports({ sinceWallMs: 1, seenWallMs: 3 }, { sinceWallMs: 2, seenWallMs: 4 });
  assert.deepEqual(mapOf(site)[0]?.stay, { sinceWallMs: 1, seenWallMs: 4 });
});

test("a host is not gone if another Pi saw it later", () => {
  const site = afterReports({ state: "gone" }, { state: "unchecked", version: 2 });
  assert.equal(mapOf(site)[0]?.state, "unknown");
});

test("a host has the addresses of all Pis that see it, with the newest IPv4 address first", () => {
  const site = afterReports(
    { ips: ["10.0.0.5", "fd00::5"], shared: 1 },
    { ips: ["fe80::5", "fd00::5", "10.0.0.6"], version: 2 },
  );
  const { ips, isShared, seenBy } = mapOf(site)[0] ?? assert.fail();
  assert.deepEqual(ips, ["10.0.0.6", "10.0.0.5", "fd00::5", "fe80::5"]);
  assert.deepEqual([isShared, seenBy.length], [true, 2]);
});

test("a host that is here keeps its address, unless a scanner sees only another host there", () => {
  const addressCounts = (role: SubnetRecord["role"], laterState: HostRecord["state"]) => {
    const site = new Site(1, "a");
    const host = { ips: ["10.0.0.5"], version: 1, sinceWallMs: 0, seenWallMs: 0 };
    const later = { mac: "02:00:00:00:00:02", subnet: "10.0.0.0/22" };
    setRole(site, role);
    hostTable.set(site.at(0), { mac: MAC, subnet: SUBNET }, { ...host, state: "here" });
    hostTable.set(site.at(1), later, { ...host, state: laterState });
    return mapOf(site).map(({ ips }) => ips.length);
  };
  assert.deepEqual(addressCounts("off", "gone"), [1, 0]);
  assert.deepEqual(addressCounts("scanning", "here"), [1, 0]);
});

test("what a lost scanner knew still counts while its successor scans for the first time", () => {
  const lost = new Site(1, "lost");
  const successor = new Site(2, "successor");
  connect([lost, successor]);
  setRole(lost, "scanning");
  const host = { ips: ["10.0.0.5"], version: 1, sinceWallMs: 0, seenWallMs: 0 };
  hostTable.set(lost.at(0), { mac: MAC, subnet: SUBNET }, { ...host, state: "gone" });
  meet([lost, successor], 0);
  assert.equal(mapOf(successor)[0]?.state, "gone");

  connectionsTable.set(successor.at(1), ONLY, { active: [] });
  setRole(successor, "scanning", SUBNET, 64);
  // The Pi times a loss from the moment at which it notices it.
  assert.equal(mapOf(successor)[0]?.state, "gone");
  const statesAt = (nowMs: number) => {
    const [view] = mapOf(successor, nowMs);
    const coverage = new Coverage(contextOf(successor, nowMs));
    return [view?.reason ?? view?.state, coverage.whyUnseen(10 * MINUTE_MS)];
  };
  assert.deepEqual(statesAt(MINUTE_MS), ["gone", "never-seen"]);
  assert.deepEqual(statesAt(11 * MINUTE_MS), ["not-checked", "not-checked"]);
});
