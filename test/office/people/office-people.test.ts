import assert from "node:assert/strict";
import test from "node:test";
import { instant } from "../../../src/feature/fields.ts";
import { tables } from "../../../src/node/features.ts";
import type { NodeView } from "../../../src/office/nodes/nodes.ts";
import { phoneChange } from "../../../src/office/people/changes.ts";
import { presentForMs } from "../../../src/office/people/network.ts";
import { personViews } from "../../../src/office/people/people.ts";
import { roomOfPerson } from "../../../src/office/people/person-room.ts";
import { hostTable } from "../../../src/office/people/tables.ts";
import { idOf, node } from "../../support/api-fake-office.ts";
import { meet, Site } from "../../support/office-site.ts";

const MINUTE_MS = 60_000;
const AWAY_MS = 15 * MINUTE_MS;
const SPANS = { awayAfterMs: AWAY_MS, keepMs: 24 * 60 * MINUTE_MS };
const PHONE = "3c:22:fb:01:02:03";

function see(site: Site, nowMs: number, confirmedMs: number, presentMs: number): void {
  const record = hostTable.encode({ ips: ["10.0.0.9"], confirmedMs, presentMs });
  site.write(hostTable.entryKey(PHONE), record, nowMs);
}

const viewsAt = (site: Site, nowMs: number) =>
  personViews(site.replica, SPANS, { monotonicMs: nowMs, wallMs: 1e9 + nowMs });

test("a person is in until no Pi has seen their device for a while", () => {
  const [a, b] = [new Site(1, "a"), new Site(2, "b")] as const;
  a.change(phoneChange(PHONE, "Ana"), 0);
  assert.deepEqual(viewsAt(a, 0)[0]?.in, false);
  assert.equal(viewsAt(a, 0)[0]?.since, null);
  see(b, 0, 1_000, 30 * MINUTE_MS);
  meet([a, b], 0);
  for (const site of [a, b]) {
    const [ana] = viewsAt(site, AWAY_MS - 1_001);
    assert.equal(ana?.in, true);
    assert.equal(ana?.since, instant(1e9 - 1_000 - 30 * MINUTE_MS));
    const [gone] = viewsAt(site, AWAY_MS + 1);
    assert.equal(gone?.in, false);
    assert.equal(gone?.since, instant(1e9 - 1_000), "when they were last seen");
  }
});

test("nobody is in by a MAC address that several devices use", () => {
  const [a, b] = [new Site(1, "a"), new Site(2, "b")] as const;
  a.change(phoneChange(PHONE, "Ana"), 0);
  see(a, 0, 0, 0);
  assert.equal(viewsAt(a, 0)[0]?.in, true);
  const shared = hostTable.encode({ ips: ["10.0.0.9", "10.0.0.10"], confirmedMs: 0, shared: 1 });
  b.write(hostTable.entryKey(PHONE), shared, 0);
  meet([a, b], 0);
  const [ana] = viewsAt(a, 0);
  assert.equal(ana?.in, false);
  assert.equal(ana?.devices[0]?.shared, true, "the page says why");
});

test("moving between Pis is not an arrival; returning after a while is", () => {
  const min = (age: number, present: number) => ({
    ageMs: age * MINUTE_MS,
    presentMs: present * MINUTE_MS,
  });
  assert.equal(presentForMs([min(30, 60), min(1, 20)], AWAY_MS), 90 * MINUTE_MS);
  assert.equal(presentForMs([min(40, 60), min(1, 20)], AWAY_MS), 21 * MINUTE_MS);
  assert.equal(presentForMs([min(0, 0), min(60, 5)], AWAY_MS), 0);
});

test("a restart of a Pi brings nobody in", () => {
  const proofs = { agesMs: [5], versions: [3] };
  const record = { ips: ["10.0.0.9"], confirmedMs: 5, presentMs: 7, proofs };
  const key = hostTable.entryKey(PHONE);
  const value = tables.aged(key, hostTable.encode(record), 20 * MINUTE_MS);
  const after = hostTable.read({ origin: new Site(1, "a").self, key, value });
  assert.ok(after);
  assert.equal(after.value.confirmedMs, 20 * MINUTE_MS + 5);
  assert.equal(after.value.presentMs, 7);
  assert.deepEqual(after.value.proofs, { agesMs: [20 * MINUTE_MS + 5], versions: [3] });
});

test("a person's room is only known if the Pis of other rooms could see the device too", () => {
  const at = (number: number, room: string, ...addresses: string[]) =>
    node(number, `pi-${number}`, {
      room,
      addresses: addresses.map((one) => one as NodeView["addresses"][number]),
    });
  const seen = (number: number, ...ips: string[]) => ({ observer: idOf(number), ips });
  const kitchen = at(1, "kitchen", "10.0.0.1:7946", "10.0.9.1:7946");
  const flat = [kitchen, at(2, "lab", "10.0.0.2:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.0.7")], flat), undefined, "chance, on one network");
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], flat), "kitchen");
  assert.equal(roomOfPerson([seen(1, "10.0.9.7"), seen(2, "10.0.9.7")], flat), undefined);
  assert.equal(roomOfPerson([seen(1, "10.0.9.7", "10.0.0.7")], flat), undefined);
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], [kitchen]), undefined, "nobody else to tell");
  const silent = [kitchen, { ...at(2, "lab", "10.0.0.2:7946"), ageMs: 60_000 }];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], silent), undefined);
  const unknown = [kitchen, at(2, "lab", "127.0.0.1:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], unknown), undefined, "it may see anything");
  const two = [kitchen, at(3, "kitchen", "10.0.9.3:7946"), at(2, "lab", "10.0.0.2:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7"), seen(3, "10.0.9.7")], two), "kitchen");
  assert.equal(roomOfPerson([seen(1, "fe80::7")], flat), undefined, "link-local is everywhere");
  assert.equal(roomOfPerson([], flat), undefined);
  const subnets = (lan: string) => new Map([[idOf(2), [lan]]]);
  const near = seen(1, "10.0.9.7");
  assert.equal(roomOfPerson([near], flat, subnets("10.0.8.0/22")), undefined, "one network of two");
  assert.equal(roomOfPerson([near], flat, subnets("10.0.0.0/24")), "kitchen");
  assert.equal(roomOfPerson([seen(1, "10.0.0.200")], flat, subnets("10.0.0.0/25")), "kitchen");
  const six = [at(1, "kitchen", "[2001:db8:0:9::1]:7946"), at(2, "lab", "[2001:db8::2]:7946")];
  assert.equal(roomOfPerson([seen(1, "2001:db8:0:9::7")], six), "kitchen");
  assert.equal(roomOfPerson([seen(1, "2001:0db8:0:0:1::7")], six), undefined);
});
