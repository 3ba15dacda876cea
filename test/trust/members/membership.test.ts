import assert from "node:assert/strict";
import test from "node:test";
import fc from "fast-check";
import { toHex } from "#base/bytes/bytes";
import { isRemoval, removalsAgain } from "#base/change";
import { err } from "#base/result";
import { tables } from "#daemon/features";
import { arrivalsOf } from "#office/nodes/arrivals";
import type { Identity } from "#trust/keys/identity";
import { codeRevocation, endingChange } from "#trust/members/changes";
import { signPermit } from "#trust/members/credential";
import { DOUBT_MS } from "#trust/members/members";
import { admittedTable } from "#trust/members/tables";
import { sentencesOf } from "../../support/problems.ts";
import { meet, newIdentity, smuggle, TrustedPi } from "../trusted-pi.ts";

const OLIVIA = newIdentity();
const BEA = newIdentity();
const CARL = newIdentity();
const listOf = (...people: readonly Identity[]) => ({
  key: "administrators",
  value: people.map(({ id }) => ({ name: id.slice(-4), key: id })),
});

/** The first Pi of an office. Olivia is its owner, and Bea an administrator. */
function firstPi(): TrustedPi {
  const first = new TrustedPi(newIdentity(), "first");
  first.change([{ key: "owner", value: { name: "Olivia", key: OLIVIA.id } }]);
  first.change([listOf(BEA)], OLIVIA);
  return first;
}

/** The owner signs again all that a person signed, and then a list without her. */
function dismiss(through: TrustedPi, person: Identity): void {
  const again = tables.registers.flatMap((table) =>
    table
      .rows(through.replica)
      .filter(({ author }) => author?.key === person.id)
      .map(({ key, value }) => ({ key: table.entryKey(key), value })),
  );
  const settings = again.filter(({ key }) => !isRemoval(key));
  through.change([...removalsAgain(again, OLIVIA.id), ...settings, listOf()], OLIVIA);
}

function assertAgree(pis: readonly TrustedPi[]): void {
  assert.equal(new Set(pis.map(({ replica }) => toHex(replica.digest()))).size, 1);
}

test("any member admits a Pi, and checks the uses and the end of its code", () => {
  const first = firstPi();
  const second = first.admit("second");
  const [once, ended, revoked] = [{}, { endsMs: 1 }, {}].map((how) =>
    first.newCode({ ...how, by: BEA }),
  ) as [Identity, Identity, Identity];
  first.change([endingChange("revoked-code", revoked.id, BEA.id)], BEA);
  meet([first, second]);
  const joiner = newIdentity();
  assert.ok(second.answer(once, joiner).ok);
  assert.ok(second.answer(once, joiner).ok, "its answer got lost");
  meet([first, second]);
  const refusals = [once, ended, revoked, newIdentity()].map((code) => first.answer(code));
  assert.deepEqual(refusals, ["used-up", "expired", "revoked", "unknown"].map(err));
  const unseen = first.members.documents().filter(({ name }) => name === null);
  assert.deepEqual(
    unseen.map(({ id }) => id),
    [joiner.id],
  );
});

test("a permit is only good for its own Pi, and no member can use up a code", () => {
  const first = firstPi();
  const hacked = first.admit("hacked");
  const code = first.newCode();
  const overheard = signPermit(first.root.id, code, newIdentity().id, []);
  const other = newIdentity().id;
  assert.deepEqual(first.members.admit(other, overheard), err("unknown"));
  admittedTable.set(hacked.context, other, overheard);
  meet([first, hacked]);
  assert.ok(first.answer(code).ok);
});

test("a cut office can exceed the uses of a code, and says so until it is revoked", () => {
  const first = firstPi();
  const code = first.newCode();
  const second = first.admit("second");
  const all = [first, second, first.admit("here", code), second.admit("there", code)];
  meet(all);
  for (const pi of all) {
    assert.match(
      sentencesOf(pi.members.faults(), "join-code-overused"),
      /^2 Pis have joined with a code for 1/,
    );
  }
  const choice = { signer: first.root.id, keep: all.map(({ id }) => id) };
  first.change(codeRevocation(first.members.documents(), code.id, choice).changes);
  first.tick();
  assert.deepEqual([first.members.faults(), first.knows(all)], [[], "first,second,here,there"]);
});

test("neither a code alone nor a member alone gets anybody in", () => {
  const first = firstPi();
  const ended = first.newCode({ endsMs: 1 });
  const revoked = first.newCode();
  const hacked = first.admit("hacked");
  first.change([endingChange("revoked-code", revoked.id, first.root.id)]);
  // The holder of the code has heard a member's credential, but lacks its key.
  const alone = smuggle({ ...hacked, identity: ended }, ended);
  assert.ok(!first.links(alone));
  for (const key of [newIdentity(), hacked.identity, revoked]) {
    assert.ok(!first.links(smuggle(hacked, key)));
  }
  const foreign = new TrustedPi(newIdentity(), "foreign");
  assert.ok(!first.trust.mesh.admits(foreign.id, foreign.credential));
  assert.ok(!first.trust.mesh.admits(foreign.id, hacked.credential));
});

test("a removed Pi's key and its code count for nothing, and the Pis that it admitted stay", () => {
  const first = firstPi();
  const cards = first.newCode({ uses: 5 });
  const old = first.newCode({ endsMs: 1 });
  const sibling = first.admit("sibling", cards);
  const stolen = first.admit("stolen", cards);
  const child = stolen.admit("child");
  // The thief has hidden a key of his own in the chain of an honest Pi.
  const hidden = smuggle(stolen, old);
  const behind = smuggle(hidden, stolen.newCode());
  hidden.hear(stolen);
  const honest = smuggle(hidden, old);
  const staying = [first, sibling, child, honest];
  meet([stolen, ...staying]);
  assert.deepEqual(
    first
      .remove(stolen)
      .staying.map(({ name }) => name)
      .sort(),
    ["child", "mole", "sibling"],
  );
  meet(staying);
  const late = [stolen, hidden, behind, smuggle(stolen, old), smuggle(hidden, old)];
  for (const pi of staying) {
    assert.equal(pi.knows(staying), "first,sibling,child,mole");
    assert.deepEqual(late.filter((one) => pi.links(one)).length, 0);
    assert.ok(!pi.links(smuggle(sibling, cards)));
  }
  assert.deepEqual(first.answer(cards), err("revoked"));
  assert.deepEqual(first.answer(first.newCode(), stolen.identity), err("removed"));
  assert.ok(first.links(child.admit("grandchild")));
});

test("a Pi that was off links with Pis that all joined later, under other administrators", () => {
  const first = firstPi();
  const off = first.admit("off");
  const nora = newIdentity();
  first.change([{ key: "owner", value: { name: "Nora", key: nora.id } }]);
  first.change([listOf(CARL)], nora);
  const second = first.admit("second", first.newCode({ by: CARL }));
  second.remove(first, CARL);
  const third = second.admit("third", second.newCode({ by: nora }));
  third.remove(second, CARL);
  const fourth = third.admit("fourth", third.newCode({ by: CARL }));
  const all = [first, off, second, third, fourth];
  assert.ok(off.links(fourth));
  meet([off, fourth, third]);
  for (const pi of [off, third, fourth]) pi.tick(DOUBT_MS);
  assert.equal(off.knows(all), "off,third,fourth");
  assertAgree([off, third, fourth]);
});

test("after an administrator has gone, her Pis stay in and her removals hold, in any order", () => {
  const first = firstPi();
  const hers = first.admit("hers", first.newCode({ by: BEA }));
  const out = first.admit("out");
  const identity = newIdentity();
  const watcher = first.answer(first.newCode(), identity, "watcher");
  assert.ok(watcher.ok);
  const watching = () => new TrustedPi(first.root, "watcher", identity, watcher.value);
  meet([first, hers, out]);
  hers.remove(out, BEA);
  meet([first, hers]);
  const before = watching();
  before.hear(first);
  dismiss(hers, BEA);
  const news = [...(hers.replica.state(hers.id)?.rows.values() ?? [])].map(({ entry }) => entry);
  fc.assert(
    fc.property(fc.shuffledSubarray(news, { minLength: news.length }), (entries) => {
      const pi = watching();
      pi.hear(before, ({ origin }) => origin !== pi.id);
      for (const entry of entries) {
        pi.hear(hers, (one) => one === entry);
        pi.tick(1_000);
        assert.deepEqual([pi.links(hers), pi.links(out)], [true, false]);
      }
      pi.tick(DOUBT_MS);
      assert.deepEqual([pi.links(hers), pi.links(out)], [true, false]);
    }),
    { numRuns: 10 },
  );
  const newcomer = hers.admit("newcomer");
  newcomer.tick(DOUBT_MS);
  assert.equal(newcomer.knows([first, hers, out]), "first,hers");
});

test("what a former administrator signs later is undone on a Pi that believed it", () => {
  const first = firstPi();
  const [off, hacked, victim] = ["off", "hacked", "victim"].map((name) => first.admit(name)) as [
    TrustedPi,
    TrustedPi,
    TrustedPi,
  ];
  meet([first, off, hacked, victim]);
  dismiss(first, BEA);
  const mole = hacked.admit("mole", hacked.newCode({ by: BEA }));
  hacked.remove(victim, BEA);
  off.hear(hacked);
  const all = [first, off, hacked, victim, mole];
  assert.equal(off.knows(all), "first,off,hacked,mole");
  assert.ok(!first.links(mole));
  off.hear(first);
  off.tick(DOUBT_MS);
  off.hear(first);
  assert.equal(off.knows(all), "first,off,hacked,victim");
  assert.ok(!off.links(mole) && off.links(victim));
});

test("no Pi drops out while a new owner has not signed the list of administrators", () => {
  const first = firstPi();
  const second = first.admit("second", first.newCode({ by: OLIVIA }));
  const out = first.admit("out");
  first.remove(out, OLIVIA);
  first.change([{ key: "owner", value: { name: "Nora", key: newIdentity().id } }]);
  first.tick(DOUBT_MS);
  assert.deepEqual([first.links(second), first.links(out)], [true, false]);
});

test("two administrators who remove each other's Pi during a cut cause no lasting split", () => {
  const here = firstPi();
  const [left, right, there] = ["left", "right", "there"].map((name) => here.admit(name)) as [
    TrustedPi,
    TrustedPi,
    TrustedPi,
  ];
  const all = [here, left, right, there];
  meet(all);
  left.remove(right, OLIVIA);
  right.remove(left, BEA);
  here.hear(left);
  there.hear(right);
  meet([here, there]);
  assert.deepEqual([here.knows(all), there.knows(all)], ["first,there", "first,there"]);
  assertAgree([here, there]);
});

test("an administrator can't stay by removing the Pi that carries her dismissal", () => {
  const here = firstPi();
  const carrier = here.admit("carrier");
  const there = here.admit("there");
  const all = [here, carrier, there];
  meet(all);
  dismiss(carrier, BEA);
  here.hear(carrier);
  there.remove(carrier, BEA);
  meet([here, there]);
  for (const pi of all) pi.tick(DOUBT_MS);
  meet(all);
  for (const pi of all) assert.equal(pi.knows(all), "first,carrier,there");
  assertAgree(all);
});

test("a Pi can't get ahead of those that joined before it, also not by admitting itself", () => {
  const first = firstPi();
  const code = first.newCode({ uses: 2 });
  const honest = first.admit("lab", code);
  const hacked = first.admit("hacked", code);
  const again = smuggle(hacked, code, { identity: hacked.identity, names: ["lab"] });
  honest.hear(again);
  const joinedAs = honest.trust.mesh.credentialOf.bind(honest.trust.mesh);
  const arrivals = arrivalsOf({ replica: honest.replica, joinedAs });
  assert.deepEqual(arrivals.get("lab"), [honest.id, hacked.id]);
});
