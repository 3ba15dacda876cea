// Phones save power by sleeping, and don't answer probes during these naps. The scanner must not
// report their owners as away, and must stay within its budget of broadcasts.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { SeededRandom } from "#base/random";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { networkFeature } from "#office/network/feature";
import { phoneChange } from "#office/people/changes";
import { peopleFeature } from "#office/people/feature";
import { macOf, personOf, ScanningOffice, showsAll } from "./scanning-office.ts";

/**
 * Returns a function that says whether a phone is awake. It naps for 2 to 7 minutes at a time, and
 * then answers for 30 s.
 */
function napping(fromMs: Millis, seed: number): (atMs: Millis) => boolean {
  const random = new SeededRandom(seed);
  const drawNapMs = () => Math.round((2 + 5 * random.next()) * MINUTE_MS);
  let awakeUntilMs = fromMs;
  return (atMs) => {
    while (atMs >= awakeUntilMs) awakeUntilMs += drawNapMs() + 30 * SECOND_MS;
    return atMs >= awakeUntilMs - 30 * SECOND_MS;
  };
}

/** An office whose 50 registered phones have just fallen asleep. */
async function nappingOffice(context: TestContext) {
  const office = new ScanningOffice(context);
  const lan = office.addLan("10.0.0.0/24");
  const phones = Array.from({ length: 50 }, (_, index) =>
    lan.add(macOf(index), `10.0.0.${20 + index}`),
  );
  const [pi] = await office.addPis(lan, 1);
  await pi.change(phones.map(({ mac }, index) => phoneChange(mac, `Person ${index}`)));
  await office.until("all are found", () => showsAll([pi], lan), 2 * MINUTE_MS);
  const isScanned = () => pi.use(networkFeature).subnets()[0]?.state === "scanned";
  await office.until("the first scan is over", isScanned, 3 * MINUTE_MS);
  await office.memory.run(MINUTE_MS);

  for (const [index, phone] of phones.entries()) phone.answers = napping(office.nowMs, index);
  const count = (isIn: boolean | null) =>
    pi
      .use(peopleFeature)
      .list()
      .filter((person) => person.in === isIn).length;
  return { office, lan, phones, pi, count };
}

test("50 napping phones stay in until they really leave, within the broadcast budget", async (context) => {
  const { office, lan, phones, count } = await nappingOffice(context);
  const fromMs = office.nowMs;
  for (let minute = 0; minute < 8 * 60; minute++) {
    await office.memory.run(MINUTE_MS);
    assert.equal(count(true), 50, `in minute ${minute}`);
  }

  const first = phones[0] ?? assert.fail();
  lan.hosts.delete(first);
  const oneMs = await office.until("one is away", () => count(false) === 1, 20 * MINUTE_MS);
  lan.hosts.add(first);
  await office.until("she is back", () => count(true) === 50, 60 * MINUTE_MS);

  for (const phone of phones) lan.hosts.delete(phone);
  const allMs = await office.until("all are away", () => count(false) === 50, 45 * MINUTE_MS);
  context.diagnostic(`one is away after ${oneMs} ms, all after ${allMs} ms`);

  for (let atMs = fromMs; atMs < office.nowMs; atMs += MINUTE_MS) {
    const sent = lan.broadcasts.filter((sentMs) => sentMs >= atMs && sentMs < atMs + MINUTE_MS);
    assert.ok(sent.length <= 3 * 60, `${sent.length} broadcasts in a minute`);
  }
});

test("napping phones aren't reported as away while probes for absent phones use up the budget", async (context) => {
  const { office, lan, phones, pi, count } = await nappingOffice(context);
  for (const phone of phones.slice(0, 40)) lan.hosts.delete(phone);

  const areAway = () => {
    for (let index = 40; index < 50; index++)
      assert.notEqual(personOf(pi, `Person ${index}`)?.in, false);
    return count(false) === 40;
  };
  await office.until("the others are away", areAway, 45 * MINUTE_MS);
});

test("the sweep continues while missing phones are being probed", async (context) => {
  const { office, lan, phones, count } = await nappingOffice(context);
  for (const phone of phones) lan.hosts.delete(phone);
  await office.until("the first are away", () => count(false) >= 18, 20 * MINUTE_MS);

  const before = lan.probes.length;
  await office.memory.run(5 * MINUTE_MS);
  const known = new Set(phones.flatMap(({ ips }) => ips));
  const swept = new Set(lan.probes.slice(before).flatMap(({ ip }) => (known.has(ip) ? [] : ip)));
  assert.ok(swept.size >= 15, `${swept.size} addresses`);
});
