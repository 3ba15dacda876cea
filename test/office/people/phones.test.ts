import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import type { Change } from "#base/change";
import { nameKey } from "#base/text/name";
import { BY_MQTT } from "#feature/author";
import type { Requester } from "#feature/permission";
import { DELETED_KEYS_MAX } from "#mesh/protocol/replica/writer";
import { labelChange } from "#office/network/changes";
import { ownersByMac, writerOf } from "#office/network/owners";
import { phoneTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { cookieFor, formerRegistration, parseCookie } from "#office/people/cookie";
import { checkPhones, checkWatches } from "#office/people/phones";
import { simRemoval } from "../../simulator/trust.ts";
import { meet, Site } from "../../support/office-site.ts";

const MAC = "02:00:00:00:00:01";
const LAPTOP = "02:00:00:00:00:02";
const OTHER = "02:00:00:00:00:03";
const threeSites = () => [new Site(1, "a"), new Site(2, "b"), new Site(3, "c")] as const;
const owner = ({ replica }: Site, mac = MAC) => ownersByMac(replica).get(mac);
const visitorAt = (mac: string): Requester => ({
  kind: "visitor",
  role: "use",
  host: { mac, ip: "", owner: undefined },
});

/** Registers a device. Without a person, it removes the device. */
function setOwner(site: Site, person: string | undefined, nowMs = 0, mac = MAC): void {
  site.change(phoneChange(mac, person), nowMs);
}

function storesName({ replica }: Site, name: string): boolean {
  const held = [...replica.origins()].flatMap(({ rows }) => [...rows.values()]);
  return held.some(({ entry }) => Buffer.from(entry.body).includes(name));
}

const at = fc.nat(2);
const person = fc.constantFrom("anabela", "roberto", undefined);
const step = fc.oneof(
  fc.record({ type: fc.constant("visit" as const), at, person }),
  fc.record({ type: fc.constant("hear" as const), at, from: at }),
);

test("all Pis agree on a device's owner in any order of messages, and forget a deleted name", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 24 }), (steps) => {
      const sites = threeSites();
      for (const [nowMs, action] of steps.entries()) {
        const site = sites[action.at] as Site;
        if (action.type === "hear") site.hear(sites[action.from] as Site, nowMs);
        else setOwner(site, action.person, nowMs);
      }

      meet(sites, 30);
      meet(sites, 30);
      const [first] = sites;
      for (const site of sites) {
        assert.equal(owner(site), owner(first));
        assert.equal(site.replica.digest().toHex(), first.replica.digest().toHex());
      }

      first.change(phoneChange(MAC), 31);
      meet(sites, 32);
      for (const site of sites) {
        assert.equal(owner(site), undefined);
        assert.ok(!storesName(site, "anabela") && !storesName(site, "roberto"));
      }
    }),
    { numRuns: 300 },
  );
});

test("removing a registration wins over renewing it on the other side of a partition", () => {
  const [a, b] = threeSites();
  setOwner(a, "ana");
  meet([a, b], 1);

  setOwner(b, undefined, 2);
  setOwner(a, "ana", 2);
  meet([a, b], 3);
  assert.deepEqual([owner(a), owner(b)], [undefined, undefined]);
});

test("a deleted name stays deleted, even if the Pi that wrote it was offline at the time", () => {
  const [origin, b, off] = threeSites();
  origin.change(phoneChange(MAC, "anabela"), 0);
  meet([origin, b, off], 1);

  setOwner(b, undefined, 2);
  b.hear(off, 3);
  b.hear(origin, 3);
  assert.ok(!storesName(b, "anabela"));
  assert.ok(storesName(off, "anabela"), "it has not received the deletion yet");

  off.hear(b, 4);
  assert.ok(!storesName(off, "anabela"));
});

test("a new incarnation does not contain deleted names", () => {
  const [a, b] = threeSites();
  setOwner(a, "anabela");
  setOwner(a, "roberto", 0, LAPTOP);
  meet([a, b], 1);
  setOwner(b, undefined, 2);
  meet([a, b], 3);

  const written: string[] = [];
  // After this many deletions, the origin begins a new incarnation with a copy of its live keys.
  for (let count = 0; count <= DELETED_KEYS_MAX; count++) {
    a.write(`spare/${count}`, new Uint8Array(1), 4);
    const entries = a.write(`spare/${count}`, undefined, 4);
    written.push(...entries.map(({ body }) => Buffer.from(body).toString("latin1")));
  }
  assert.ok(written.some((body) => body.includes("roberto")));
  assert.ok(!written.some((body) => body.includes("anabela")));

  meet([a, b], 5);
  assert.equal(a.replica.digest().toHex(), b.replica.digest().toHex());
});

test("a name stays deleted when the Pi that deleted it is removed", () => {
  const [writer, eraser, keeper] = threeSites();
  setOwner(writer, "ana");
  meet([writer, eraser, keeper], 1);
  setOwner(eraser, undefined, 2);
  keeper.hear(eraser, 3);

  const erased = keeper.replica.get(eraser.self, phoneTable.entryKey(MAC))?.entry ?? assert.fail();
  keeper.write(...simRemoval(eraser.self), 4);
  for (const { key, value } of phoneTable.kept(keeper.replica, keeper.self, [erased])) {
    keeper.write(key, value, 4);
  }

  meet([writer, keeper], 5);
  assert.deepEqual([owner(writer), owner(keeper)], [undefined, undefined]);
});

test("using a taken name needs a code or an administrator, and its owner can still manage it", () => {
  const [site] = threeSites();
  site.change(phoneChange(MAC, "Ana", "12345678"), 0);
  const check =
    (sender: Requester, ...changes: Change[]) =>
    () =>
      checkPhones(site.replica, changes, sender);

  assert.throws(check(visitorAt(LAPTOP), phoneChange(LAPTOP, "ána")), /is already taken/);
  assert.throws(
    check(visitorAt(LAPTOP), phoneChange(LAPTOP, "Ana", "00000000")),
    /is already taken/,
  );
  assert.throws(check(visitorAt(LAPTOP), phoneChange(MAC)), /isn't the phone or laptop/);
  assert.throws(check(visitorAt(MAC), phoneChange(LAPTOP, "Ana")), /isn't the phone or laptop/);
  check(visitorAt(LAPTOP), phoneChange(LAPTOP, "Ana", "12345678"))();
  check({ kind: "root", role: "admin", host: undefined }, phoneChange(LAPTOP, "Ana"))();

  site.change(phoneChange(LAPTOP, "Ana"), 1);
  site.change(phoneChange(OTHER, "Bo"), 1);
  check(visitorAt(MAC), phoneChange(LAPTOP))();
  check(visitorAt(MAC), phoneChange(MAC, "Ana Silva"), phoneChange(LAPTOP, "Ana Silva"))();
  assert.throws(
    check(visitorAt(OTHER), phoneChange(OTHER, "Ana")),
    /Someone else is already registered/,
  );
  assert.throws(check(visitorAt(OTHER), phoneChange(LAPTOP)), /isn't the phone or laptop/);
});

test('a visitor is shown as a phone, an IP address or "a visitor", but never by a bare name', () => {
  const [site] = threeSites();
  setOwner(site, "Nora");
  const names = [MAC, OTHER, "10.0.0.9", "fe80::1", "Nora", "Abe", undefined].map(
    (name) => writerOf(site.replica, { author: name ? { kind: "visitor", name } : undefined }).who,
  );
  const anybody = "a visitor";
  assert.deepEqual(names, [
    "Nora's phone",
    anybody,
    "10.0.0.9",
    "fe80::1",
    anybody,
    anybody,
    anybody,
  ]);
  assert.deepEqual(writerOf(site.replica, { author: BY_MQTT }), { who: BY_MQTT.name });
});

test("different spellings of a name are one person, shown in the most frequent spelling", () => {
  const [site] = threeSites();
  setOwner(site, "José  Silva");
  setOwner(site, "jose silva", 0, LAPTOP);
  assert.equal(owner(site, LAPTOP), "José  Silva", "the first one in order");
  setOwner(site, "jose silva", 0, OTHER);
  assert.equal(owner(site), "jose silva");
});

test("names are compared without regard to case, accents and extra spaces", () => {
  const same = [
    ["Ana", "ANA", "ána", "  ana "],
    ["Zé da Silva", "ze  da silva", "ZÉ DA SILVA".normalize("NFD")],
    ["Weiß", "WEISS", "weiss"],
    ["Σίσυφος", "σισυφοσ", "ΣΊΣΥΦΟΣ"],
  ];
  for (const spelled of same) assert.equal(new Set(spelled.map(nameKey)).size, 1, spelled[0]);

  const apart = ["ana", "anna", "राम", "रम", "はは", "ばば"];
  assert.equal(new Set(apart.map(nameKey)).size, apart.length);
});

test("a phone without a code can't take a name that has no code", () => {
  const [site] = threeSites();
  site.change(phoneChange(MAC, "Ana"), 0);
  const asker = visitorAt(LAPTOP);
  assert.throws(
    () => checkPhones(site.replica, [phoneChange(LAPTOP, "Ana")], asker),
    /is already taken/,
  );
});

test("a single request can't both register a device to a person and watch it", () => {
  const [{ replica }] = threeSites();
  const label = { name: "Phone", watched: true };
  const watch = () => checkWatches(replica, [phoneChange(MAC, "Ana"), labelChange(MAC, label)]);
  assert.throws(watch, /can't be watched/);
});

test("a device without an owner can be watched, even in the request that removes its owner", () => {
  const [site] = threeSites();
  const watched = labelChange(MAC, { name: "Printer", watched: true });
  checkWatches(site.replica, [watched]);

  setOwner(site, "Ana");
  assert.throws(() => checkWatches(site.replica, [watched]), { status: 409 });
  checkWatches(site.replica, [phoneChange(MAC), watched]);
});

test("a cookie identifies a registration as long as its person exists, even after a rename", () => {
  const [site] = threeSites();
  const code = "12345678";
  const [cookie] = cookieFor({ person: "Zé Silva", mac: MAC, code }).split(";");
  const former = () =>
    formerRegistration(site.replica, parseCookie(`other=1; ${cookie}`) ?? assert.fail());

  site.change(phoneChange(MAC, "Zé", code), 0);
  assert.deepEqual(former(), { person: "Zé", mac: MAC, code });
  site.change(phoneChange(MAC), 1);
  assert.equal(former(), undefined, "a removed person stays removed");
  site.change(phoneChange(LAPTOP, "Zé Silva", code), 2);
  assert.deepEqual(former(), { person: "Zé Silva", code });
  assert.equal(parseCookie("watercooler_phone=%%&code=1"), undefined);
});
