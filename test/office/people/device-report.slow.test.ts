import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../src/base/time/time.ts";
import { phoneChange } from "../../../src/office/people/changes.ts";
import { hostTable } from "../../../src/office/people/tables.ts";
import { meet, type Site } from "../../support/office-site.ts";
import { AWAY_MS, office, PHONE, phones, seen } from "./device-office.ts";

test("a device that returns is shown there at once; a node that agrees writes nothing", () => {
  const { clock, look, written, shown } = office(2);
  look(0, [seen("10.0.1.9")]);
  clock.advance(MINUTE_MS);
  look(0, [seen("10.0.1.9")], "confirm");
  assert.equal(written.length, 1, "all know that it is there");

  look(1, [seen("10.0.2.9")]);
  assert.deepEqual(
    shown().map((view) => view?.ip),
    ["10.0.2.9", "10.0.2.9"],
  );
  clock.advance(30 * SECOND_MS);
  look(0, [seen("10.0.1.9", 31 * SECOND_MS)], "confirm");
  assert.equal(written.length, 2, "its own proof is older");
  look(0, [seen("10.0.1.9")], "confirm");
  assert.deepEqual(
    shown().map((view) => view?.ip),
    ["10.0.1.9", "10.0.1.9"],
  );
});

test("two nodes that never agree on a device write less and less often", () => {
  const { clock, look, written } = office(2);
  look(0, [seen("10.0.1.1")]);
  look(1, [seen("10.0.2.1")]);
  for (let passed = 0; passed < HOUR_MS; passed += 30 * SECOND_MS) {
    clock.advance(30 * SECOND_MS);
    look(0, [seen("10.0.1.1")], "confirm");
    look(1, [seen("10.0.2.1")], "confirm");
  }
  assert.ok(written.length > 4 && written.length < 60, `${written.length} tellings in an hour`);
});

test("only a registered device gets its name from the DHCP server", () => {
  for (const record of ["registered", "all"] as const) {
    const { look, written, shown, sites, pass, hostnames, erased } = office(2, { record });
    hostnames.set(PHONE, "anas-phone");
    look(0, [seen("10.0.1.9")]);
    look(0, [seen("10.0.1.9")], "confirm");
    assert.equal(written.length, record === "all" ? 1 : 0);
    assert.equal(shown()[1]?.hostname, undefined);
    const [site] = sites as [Site];
    pass(0, site.write(...site.entryOf(phoneChange(PHONE, "Ana")), 0));
    assert.deepEqual(
      shown().map((view) => view?.hostname),
      ["anas-phone", "anas-phone"],
    );
    const before = erased();
    pass(0, site.write(...site.entryOf(phoneChange(PHONE)), 0));
    assert.deepEqual(
      shown().map((view) => view?.hostname),
      [undefined, undefined],
    );
    assert.equal(shown()[1]?.ip, record === "all" ? "10.0.1.9" : undefined);
    assert.ok(erased() > before, "it is in no file either");
  }
});

test("the number of reports grows with the devices, not with the Pis", () => {
  for (const [pis, devices] of [
    [8, 10],
    [40, 10],
    [40, 30],
  ] as const) {
    const { sites, live, witnesses, written } = office(pis);
    live(20 * MINUTE_MS, () => phones(devices));
    for (const { mac } of phones(devices)) assert.equal(witnesses(mac).length, 2);
    let entries = 0;
    for (const { held } of sites[0]?.replica.origins() ?? []) {
      entries += [...held.keys()].filter((key) => hostTable.keyOf(key) !== undefined).length;
    }
    assert.ok(entries <= devices * 5, `${entries} entries for ${devices} devices on ${pis} Pis`);
    assert.ok(written.length <= devices * 20, `${written.length} reports in 20 minutes`);
  }
});

test("Pis that see many devices at the same moment don't all report them", () => {
  const { sites, look, written, witnesses, timers } = office(100, { delayMs: 500 });
  for (const at of sites.keys()) look(at, phones(20));
  timers.advance(10 * SECOND_MS);
  assert.ok(written.length < 20 * 8, `${written.length} reports, not 2,000`);
  for (const { mac } of phones(20)) assert.ok(witnesses(mac).length >= 2);
});

test("a device is shown within seconds, and others take over from Pis that fail", () => {
  const { live, witnesses, shown, halves, timers } = office(12);
  const phone = () => [seen("10.0.1.9")];
  live(MINUTE_MS, (by) => (by === 11 ? phone() : []));
  assert.deepEqual(witnesses(PHONE), [11], "one Pi sees it");
  live(10 * MINUTE_MS, phone);
  const before = witnesses(PHONE);
  assert.equal(before.length, 2);
  for (const by of before) halves[by] = undefined;
  const other = halves.indexOf(0);
  for (let minutes = 0; minutes < 40; minutes++) {
    live(MINUTE_MS, phone);
    const ageMs = 1_000 * (shown()[other]?.age_s ?? Infinity);
    assert.ok(ageMs < AWAY_MS, `the owner is away after ${minutes} minutes`);
  }
  const after = witnesses(PHONE, other);
  assert.equal(after.length, 2);
  assert.ok(after.every((by) => !before.includes(by)));
  assert.ok(timers.count < 100, `${timers.count} timers`);
});

test("both halves of a divided office have witnesses, and agree on two afterwards", () => {
  const { live, witnesses, shown, halves, sites, clock } = office(10);
  const phone = () => [seen("10.0.1.9")];
  live(10 * MINUTE_MS, phone);
  const [one = 0, two = 0] = witnesses(PHONE);
  sites.forEach((_, at) => {
    halves[at] = at === one || at === two ? 0 : 1;
  });
  live(20 * MINUTE_MS, phone);
  assert.equal(witnesses(PHONE, one).length, 2);
  assert.equal(witnesses(PHONE, halves.indexOf(1)).length, 2);
  for (const view of shown()) assert.ok(view !== undefined && 1_000 * view.age_s < AWAY_MS / 2);
  halves.fill(0);
  meet(sites, clock.monotonicMs());
  live(10 * MINUTE_MS, phone);
  for (const at of sites.keys()) assert.deepEqual(witnesses(PHONE, at), witnesses(PHONE));
  assert.equal(witnesses(PHONE).length, 2);
});

test("a device that Pis of several rooms see is reported from more than one room", () => {
  for (let start = 0; start < 10; start++) {
    const rooms = Array.from({ length: 10 }, (_, at) => (at === start ? "lab" : "kitchen"));
    const { live, witnesses } = office(10, { rooms });
    live(15 * MINUTE_MS, () => [seen("10.0.1.9")]);
    const all = witnesses(PHONE);
    assert.ok(all.length <= 3 && new Set(all.map((by) => rooms[by])).size === 2, String(all));
  }
});

test("what only one Pi knows about a device stays known", () => {
  const { live, witnesses, shown } = office(8);
  const repeater = { ...seen("10.0.1.9"), isShared: true };
  live(15 * MINUTE_MS, (by) => (by === 5 ? [repeater] : [seen("10.0.1.9")]));
  assert.ok(witnesses(PHONE).includes(5));
  assert.ok(shown().every((view) => view?.shared));
  const other = office(8);
  other.live(15 * MINUTE_MS, (by) => [seen(by === 5 ? "fd00::5" : "10.0.1.9")]);
  assert.deepEqual(other.shown()[0]?.ips.toSorted(), ["10.0.1.9", "fd00::5"]);
});
