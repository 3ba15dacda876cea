// Follows hosts from the network to the MAC-to-IP map and the list of people. The subnets are
// small, so that this is quick. `scan.essential.test.ts` has large subnets and the limits.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { phoneChange } from "#office/people/changes";
import {
  hostsOf,
  macOf,
  personOf,
  ScanningOffice,
  scannerOf,
  showsAll,
} from "./scanning-office.ts";

const ANA = macOf(5_000);

/** Starts Pis, and waits until they have found a printer and Ana's phone. */
async function officeWithAna(context: TestContext, piCount: number) {
  const office = new ScanningOffice(context);
  const lan = office.addLan("10.0.0.0/28");
  const printer = lan.add("3c:2a:f4:00:00:01", "10.0.0.14");
  printer.dnsName = "printer.lan";
  const pis = await office.addPis(lan, piCount);
  const [pi] = pis;
  const ana = () => personOf(pi, "Ana");
  await pi.change([phoneChange(ANA, "Ana")]);
  assert.deepEqual([ana()?.in, ana()?.reason], [null, "never-seen"]);

  const phone = lan.add(ANA, "10.0.0.10");
  await office.until("all hosts are found", () => showsAll(pis, lan), 2 * MINUTE_MS);
  assert.equal(ana()?.in, true);
  return { office, lan, pis, pi, phone, printer, ana };
}

test("a phone arrives, changes its address, leaves and returns", async (context) => {
  const { office, lan, pi, phone, printer, ana } = await officeWithAna(context, 1);
  const arrived = ana()?.since ?? assert.fail();

  phone.ips = ["10.0.0.11"];
  lan.sendMdns("10.0.0.11");
  const hasNewAddress = () => ana()?.hosts[0]?.ip === "10.0.0.11";
  await office.until("the new address is shown", hasNewAddress, 15 * SECOND_MS);
  await office.until("the old address is dropped", () => showsAll([pi], lan), 2 * MINUTE_MS);
  assert.deepEqual([ana()?.in, ana()?.since], [true, arrived]);

  lan.hosts.delete(phone);
  lan.hosts.delete(printer);
  const tookMs = await office.until("Ana isn't in", () => !ana()?.in, 17 * MINUTE_MS);
  assert.equal(ana()?.in, false);
  assert.ok(tookMs >= 13 * MINUTE_MS, `Ana was away after only ${tookMs} ms`);

  const { state, maker, found } = hostsOf(pi).find(({ mac }) => mac === printer.mac) ?? {};
  assert.deepEqual([state, maker, found?.name], ["gone", "Brother Industries, LTD.", "printer"]);

  lan.hosts.add(phone);
  await office.until("Ana is back", () => ana()?.in === true, 75 * SECOND_MS);
  assert.ok(Date.parse(ana()?.since ?? "") - Date.parse(arrived) > tookMs, "a new stay begins");
});

test("only one Pi scans, and when it fails another continues without a gap", async (context) => {
  const { office, lan, pis, phone, ana } = await officeWithAna(context, 2);
  const arrived = ana()?.since;
  const sweepers = lan.probes.filter(({ ip }) => ip === "10.0.0.9").map(({ by }) => by);
  assert.equal(new Set(sweepers).size, 1);

  await pis[0].setOffice({ presence: { away_after: "2min" } });
  await office.memory.run(MINUTE_MS);
  const scanner = scannerOf(lan, pis);
  const survivor = pis.find((pi) => pi !== scanner) ?? assert.fail();
  const shown = () => personOf(survivor, "Ana");
  scanner.kill();
  for (let passedMs = 0; passedMs < 3 * MINUTE_MS; passedMs += 10 * SECOND_MS) {
    await office.memory.run(10 * SECOND_MS);
    assert.deepEqual([shown()?.in, shown()?.since], [true, arrived]);
    assert.ok(showsAll([survivor], lan));
  }

  lan.hosts.delete(phone);
  await office.until("Ana is away", () => shown()?.in === false, 3 * MINUTE_MS);
});

test("a phone that moves to another subnet loses its old address, and stays in", async (context) => {
  const { office, lan, pi, phone, ana } = await officeWithAna(context, 1);
  const arrived = ana()?.since;
  const upstairs = office.addLan("10.0.1.0/28");
  lan.hosts.delete(phone);
  upstairs.add(ANA, "10.0.1.10");
  const [other] = await office.addPis(upstairs, 1);

  await office.until("both Pis agree", () => showsAll([pi, other], lan, upstairs), 3 * MINUTE_MS);
  assert.deepEqual([ana()?.in, ana()?.since], [true, arrived]);
});

test("a Pi that gets no replies shows people as unknown, not as away", async (context) => {
  const { office, pi, ana } = await officeWithAna(context, 1);
  await pi.setOffice({ presence: { away_after: "4min" } });

  pi.machine.isDeaf = true;
  await office.until("Ana isn't in", () => !ana()?.in, 6 * MINUTE_MS);
  assert.deepEqual([ana()?.in, ana()?.reason], [null, "no-replies"]);

  pi.machine.isDeaf = false;
  await office.until("Ana is in again", () => ana()?.in === true, 2 * MINUTE_MS);
});

test("the settings remove unregistered hosts from the map, and stop the probes", async (context) => {
  const { office, lan, pi } = await officeWithAna(context, 1);

  await pi.setOffice({ neighbours: { record: "registered", allow_scans: false } });
  await office.until("one host is left", () => hostsOf(pi).length === 1, MINUTE_MS);
  assert.equal(hostsOf(pi)[0]?.mac, ANA);

  await office.memory.run(5 * SECOND_MS);
  const sent = lan.probes.length;
  await office.memory.run(2 * MINUTE_MS);
  assert.equal(lan.probes.length, sent);
});
