import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { MINUTE_MS } from "#base/time/time";
import { labelChange } from "#office/network/changes";
import { networkFeature } from "#office/network/feature";
import type { Reporter } from "#office/network/sightings/reporters";
import { hostTable, subnetTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { peopleFeature } from "#office/people/feature";
import { MemoryOffice } from "../../support/memory-office.ts";
import { macOf } from "./scanning-office.ts";

const SUBNET = "10.0.0.0/24";
// Few values, so that hosts often compete for an address.
const MACS = [1, 2, 3, 4, 5].map((number) => macOf(number));
const IPS = ["10.0.0.5", "10.0.0.6", "10.0.0.7", "10.0.1.5", "fe80::5"];

const host = fc.record({
  state: fc.constantFrom("here", "gone", "unchecked"),
  ips: fc.shuffledSubarray(IPS, { maxLength: 2 }),
  sinceWallMs: fc.nat(5),
});
/** One source's report for each of `MACS`, or null if it hasn't seen that host. */
const source = fc.array(fc.option(host, { freq: 2 }), { minLength: 5, maxLength: 5 });

test("a few hosts and one person are the same as in the list of all hosts", async (context) => {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  await pi.change([phoneChange(macOf(1), "Ana"), phoneChange(macOf(2), "ana")]);
  await pi.change([phoneChange(macOf(3), "Rui")]);
  const network = pi.use(networkFeature);
  const people = pi.use(peopleFeature);

  const property = fc.property(source, source, fc.boolean(), (scanned, reported, isScanning) => {
    const role = isScanning ? "scanning" : "ready";
    assert.ok(subnetTable.set(pi.context, SUBNET, { role, macs: [], sweptUpTo: 256 }).ok);
    for (const [index, mac] of MACS.entries()) {
      const key = { mac, subnet: SUBNET };
      const report = scanned[index];
      if (report) hostTable.set(pi.context, key, { ...report, version: 1, seenWallMs: index });
      else hostTable.delete(pi.context, key);
    }
    const router: Reporter = {
      key: "router",
      name: "router",
      version: 1,
      state: "reporting",
      intervalMs: MINUTE_MS,
      elapsedMs: 0,
      wallMs: 2,
      ageMs: 0,
      hosts: reported.flatMap((report, index) =>
        report ? { ...report, mac: macOf(index + 1) } : [],
      ),
    };
    network.sightings.reporters = () => [router];

    const all = network.views();
    for (const mac of MACS) {
      assert.deepEqual(
        network.viewsOf([mac]),
        all.filter((view) => view.mac === mac),
      );
    }
    for (const ip of IPS) {
      assert.deepEqual(
        network.viewsAt(ip),
        all.filter(({ ips }) => ips.includes(ip)),
      );
    }
    assert.deepEqual(people.list(), people.list(all));
    assert.deepEqual([people.get("ANA"), people.get("Rui")], people.list(all));
    assert.deepEqual(
      people.names(),
      people.list(all).map(({ person }) => person),
    );
  });

  // The third host takes the second one's address. The second then shows the address that the router
  // last listed for it, which the first host thereby loses.
  const at = (ip: string) => ({ state: "here" as const, ips: [ip], sinceWallMs: 0 });
  const lastListed = { elapsedMs: 0, wallMs: 0 };
  const scanned = [null, at("10.0.0.6"), at("10.0.0.6")];
  const reported = [
    { ...at("10.0.0.5"), state: "gone" as const },
    { ...at("10.0.0.5"), lastListed },
  ];
  await fc.assert(property, { numRuns: 200, examples: [[scanned, reported, false]] });
});

test("a watched host, the daily count and small answers don't build all hosts", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  await pi.change([phoneChange(macOf(1), "Ana")]);
  await pi.change([labelChange(macOf(2), { name: "Printer", watched: true })]);
  pi.see(macOf(1), "10.0.0.5");
  pi.see(macOf(2), "10.0.0.6", "gone");
  // A Pi that remembers when hosts were first seen has to read all hosts once a minute.
  const views = context.mock.method(pi.use(networkFeature), "views");
  await office.run(3 * MINUTE_MS);
  assert.ok(views.mock.callCount() <= 3);
  views.mock.resetCalls();

  const paths = ["people", "people/Ana", `network/${macOf(2)}`, "network?ip=10.0.0.6", "alerts"];
  for (const path of paths) await pi.call(`GET /v1/${path}`, undefined, { ip: "10.0.0.5" });
  assert.equal(views.mock.callCount(), 0);
});
