// Nothing that a Pi or another administrator writes undoes a removal, or makes it fail.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import test from "node:test";
import { base64urlnopad } from "@scure/base";
import { signChange } from "#api/client/changes";
import { type Change, linkRevocation, removalsAgain, withRevocations } from "#base/change";
import { HOUR_MS } from "#base/time/time";
import { tables } from "#daemon/features";
import { linkTable } from "#feature/writers";
import { encodeSigned, JSON_BYTES_MAX, writeRecord } from "#mesh/tables/register-write";
import { toPublished } from "#office/history/exchange/publisher";
import { historyTable } from "#office/history/tables";
import type { Identity } from "#trust/keys/identity";
import {
  codeRevocation,
  endingChange,
  LEFT_OUT_MAX,
  lastHistoryChange,
  removal,
  removeLeftOut,
  stolenAmong,
} from "#trust/members/changes";
import { endingWith, STAYING_MAX } from "#trust/members/ending";
import { DOUBT_MS } from "#trust/members/members";
import { sentencesOf } from "../../support/problems.ts";
import { meet, newIdentity, smuggle, TrustedPi } from "../trusted-pi.ts";

const OLIVIA = newIdentity();
const DORA = newIdentity();
const WITHOUT_DORA = { key: "administrators", value: [] };
const WALL = { name: "Wall", role: "use", endsMs: null };

/** The first Pi of an office. Olivia is its owner, and Dora an administrator. */
function firstPi(): TrustedPi {
  const first = new TrustedPi(newIdentity(), "first");
  first.change([{ key: "owner", value: { name: "Olivia", key: OLIVIA.id } }]);
  first.change([{ key: "administrators", value: [{ name: "Dora", key: DORA.id }] }], OLIVIA);
  return first;
}

/** Writes a signed change without any check, as a hacked Pi can. Returns whether it is allowed. */
function force(pi: TrustedPi, change: Change, signer: Identity): boolean {
  const table = tables.registerOf(change.key) ?? assert.fail(change.key);
  const ports = { hash: pi.trust.mesh.key.hash, randomBytes, wallMs: Date.now };
  const placed = { ...change, ...table.nextOrder(pi.context, change.key) };
  const signed = signChange(signer, pi.root.id, placed, ports);
  const isAllowed = table.check(pi.context, signed).ok;
  pi.write(change.key, encodeSigned(signed));
  return isAllowed;
}

const namesOf = (pis: readonly { readonly name: string | null }[]) =>
  pis.map(({ name }) => name).join();

test("removing an administrator opens nothing that she had removed after the owner", () => {
  const first = firstPi();
  const out = first.admit("out");
  const code = first.newCode();
  const link = newIdentity().id;
  first.change([{ key: `link/${link}`, value: WALL }], OLIVIA);
  const overheard = first.replica.get(first.id, `link/${link}`)?.entry.value;
  const removals = [
    ...first.remove(out, OLIVIA).changes,
    endingChange("revoked-code", code.id, OLIVIA.id),
    linkRevocation(link, OLIVIA.id),
  ];
  first.change(removals, OLIVIA);

  first.change([...removalsAgain(removals, DORA.id), { key: `link/${link}` }], DORA);
  first.change([WITHOUT_DORA], OLIVIA);
  first.write(`link/${link}`, overheard);
  first.tick(DOUBT_MS);

  assert.ok(!first.links(out));
  assert.deepEqual(first.answer(code), { ok: false, error: "revoked" });
  assert.deepEqual(linkTable.rows(first.replica), []);
});

test("nobody deletes or replaces a removal, not even its signer", () => {
  const first = firstPi();
  const code = first.newCode({ uses: 2 });
  const hacked = first.admit("hacked");
  const stolen = first.admit("stolen", code);
  const mole = smuggle(stolen, code);
  const link = newIdentity().id;
  first.change([{ key: `link/${link}`, value: WALL }], OLIVIA);
  const revocation = withRevocations([{ key: `link/${link}` }], DORA.id).slice(1);
  first.change(revocation, DORA);
  const endings = first.remove(stolen, DORA).changes;
  meet([first, hacked]);

  const longer = endingWith([mole.id, stolen.id]);
  for (const signer of [DORA, OLIVIA]) {
    for (const { key } of [...endings, ...revocation]) {
      assert.ok(!force(hacked, { key }, signer), key);
      assert.ok(!force(hacked, { key, value: longer }, signer), key);
    }
    assert.ok(!force(hacked, { key: `link/${link}`, value: WALL }, signer));
    hacked.change([endingChange("removed-pi", stolen.id, signer.id, longer)], signer);
    hacked.change([endingChange("revoked-code", code.id, signer.id, longer)], signer);
  }
  assert.ok(!force(hacked, linkRevocation(link, OLIVIA.id), DORA), "the row of another signer");

  meet([first, hacked]);
  first.tick(DOUBT_MS);
  assert.deepEqual([first.links(stolen), first.links(mole)], [false, false]);
  assert.deepEqual(linkTable.rows(first.replica), []);
});

test("a thief's 270 keys don't stop his removal, and only the named Pis stay", () => {
  const first = firstPi();
  const code = first.newCode({ uses: 3 });
  const [stolen, named, other] = ["stolen", "named", "other"].map((name) =>
    first.admit(name, code),
  ) as [TrustedPi, TrustedPi, TrustedPi];
  const child = stolen.admit("child");
  const unnamed = stolen.admit("unnamed");
  const grandchild = child.admit("grandchild");
  const honest = [first, named, other, child, unnamed, grandchild];
  meet([stolen, ...honest]);
  const moles = [smuggle(stolen, code)];
  while (moles.length < 270) moles.push(smuggle(stolen, code));
  moles.push(smuggle({ ...(moles[0] as TrustedPi), replica: stolen.replica }, code));
  for (const mole of moles) first.hear(mole);
  assert.match(sentencesOf(first.members.faults(), "join-code-overused"), /^274 Pis/);

  const members = first.members.documents();
  const choice = { signer: OLIVIA.id };
  assert.equal(namesOf(removal(members, stolen.id, choice).staying), "");
  assert.equal(namesOf(codeRevocation(members, code.id, choice).staying), "");

  const { staying } = first.remove(stolen, OLIVIA, [named, child]);
  first.tick();
  assert.equal(
    namesOf(staying.toSorted((a, b) => `${a.name}`.localeCompare(`${b.name}`))),
    "child,grandchild,named",
  );
  assert.equal(first.knows([stolen, ...honest, ...moles]), "first,named,child,grandchild");
  assert.equal([stolen, ...moles.slice(-3)].filter((one) => first.links(one)).length, 0);
});

test("a thief's keys with a second code are suspect too", () => {
  const first = firstPi();
  const old = first.newCode({ endsMs: 1 });
  const stolen = first.admit("stolen");
  const moles = [smuggle(stolen, old), smuggle(stolen, old)];
  for (const mole of moles) first.hear(mole);
  assert.equal(namesOf(first.remove(stolen).leaving), "mole,mole");
  assert.equal(first.knows(moles), "");
});

test("a thief's keys can't hide the stolen Pi behind its name", () => {
  const first = firstPi();
  const code = first.newCode();
  const stolen = first.admit("mole", code);
  const found = () => stolenAmong(first.members.documents().filter(({ name }) => name === "mole"));
  first.hear(smuggle(stolen, code));
  assert.equal(found()?.id, stolen.id);

  stolen.admit("mole");
  first.hear(stolen);
  assert.equal(found(), undefined, "an honest Pi has that name too");
});

test("a key that joined with a use that was left is listed, and goes unless it is named", () => {
  const first = firstPi();
  const code = first.newCode({ uses: 5 });
  const stolen = first.admit("stolen", code);
  const sibling = first.admit("sibling", code);
  const thief = first.admit("thief", code);
  const unseen = newIdentity();
  const answer = first.answer(code, unseen);
  assert.ok(answer.ok);
  const shown = removal(first.members.documents(), stolen.id, { signer: OLIVIA.id });
  assert.deepEqual(namesOf(shown.staying).split(",").sort(), ["sibling", "thief"]);

  first.remove(stolen, OLIVIA, [sibling]);
  assert.deepEqual([first.links(sibling), first.links(thief)], [true, false]);
  assert.ok(!first.trust.mesh.admits(unseen.id, answer.value));
  assert.ok(!first.links(smuggle(thief, code)));
});

for (const ended of ["its code", "another Pi"]) {
  test(`a key that is left out with ${ended} does not come back with another code`, async () => {
    const first = firstPi();
    const code = first.newCode({ uses: 5 });
    const usedUp = first.newCode();
    first.admit("other", usedUp);
    const stolen = first.admit("stolen", code);
    const thief = first.admit("thief", code);
    const named = thief.admit("named", thief.newCode());
    const unnamed = thief.admit("unnamed", thief.newCode());
    meet([first, thief, named, unnamed]);
    const identity = newIdentity();
    const answer = first.answer(code, identity);
    assert.ok(answer.ok);
    const hidden = new TrustedPi(first.root, "hidden", identity, answer.value);
    hidden.hear(first);
    const moles = [thief, hidden].map((one) => smuggle(one, usedUp));

    const members = first.members.documents();
    const choice = { signer: OLIVIA.id, keep: [stolen.id, named.id] };
    const planned =
      ended === "its code"
        ? codeRevocation(members, code.id, choice)
        : removal(members, stolen.id, choice);
    first.change(planned.changes, OLIVIA);
    assert.ok(
      moles.every((one) => first.links(one)),
      "the end of the code alone leaves a way back",
    );
    await removeLeftOut(planned.leftOut, async (part) => first.change(part, OLIVIA));
    first.tick();

    assert.equal(namesOf([thief, hidden, unnamed, ...moles].filter((one) => first.links(one))), "");
    assert.deepEqual(first.answer(first.newCode(), identity), { ok: false, error: "removed" });
    assert.deepEqual(planned.leaving.map(({ name }) => name).sort(), ["thief", "unnamed"]);
    assert.ok(first.links(named));
    assert.ok(first.links(first.admit("unnamed")), "with a new key and a new code");
  });
}

test("the removals of left-out keys are bounded, and a refused one stops no other", async () => {
  const first = firstPi();
  const code = first.newCode();
  const stolen = first.admit("stolen", code);
  first.hear(smuggle(stolen, code));
  const members = first.members.documents();
  const choice = { signer: OLIVIA.id };
  assert.equal(namesOf(codeRevocation(members, code.id, choice).leftOut), "stolen");

  const model = members.find(({ id }) => id === stolen.id) ?? assert.fail();
  const flood = Array.from({ length: 300 }, (_, at) => ({ ...model, id: `did:key:${at}` }));
  const { changes, leftOut } = codeRevocation(flood, code.id, choice);
  const sizes: number[] = [];
  const remaining = await removeLeftOut(leftOut, async (part) => {
    if (sizes.push(part.length) === 1) throw new Error("full");
  });
  assert.equal(changes.length, 1);
  assert.equal(
    sizes.reduce((sum, one) => sum + one),
    LEFT_OUT_MAX,
  );
  assert.equal(remaining.length, flood.length - LEFT_OUT_MAX + (sizes[0] ?? 0));
});

test("junk under the keys of a Pi's removal does not stop it", () => {
  const first = firstPi();
  const stolen = first.admit("stolen");
  const highest = Number.MAX_SAFE_INTEGER;
  const claims = { version: highest, wallMs: 2 ** 47, counter: 0, below: highest, seen: [] };
  const { changes } = removal(first.members.documents(), stolen.id, { signer: OLIVIA.id });
  for (const { key } of [...changes, { key: `last-history/${stolen.id}` }]) {
    stolen.write(key, writeRecord.encode(claims));
  }
  stolen.write(historyTable.entryKey("raw"), randomBytes(8_000));
  first.hear(stolen);
  first.remove(stolen, OLIVIA);
  assert.ok(!first.links(stolen));
});

test("the longest removal fits, and a mark can't be prepared before the list is known", () => {
  const ids = Array.from({ length: STAYING_MAX }, (_, at) => `did:key:${at}-the-same-end`);
  const longest = endingWith(ids, "\0".repeat(200));
  assert.ok(JSON.stringify(longest).length <= JSON_BYTES_MAX);
  assert.equal(new Set(longest.staying).size, STAYING_MAX);
  assert.ok(!endingWith(ids.slice(1)).staying.some((mark) => longest.staying.includes(mark)));
});

test("a Pi refuses changes that end the last Pi, however they are put", () => {
  const first = firstPi();
  const code = first.newCode({ uses: 2 });
  const lab = first.admit("lab", code);
  const hall = first.admit("hall", code);
  meet([first, lab, hall]);
  lab.peers.push(first.id, hall.id, newIdentity().id);
  const keeping = ({ id }: TrustedPi, ...pis: readonly TrustedPi[]) =>
    endingChange("removed-pi", id, DORA.id, endingWith(pis.map((one) => one.id)));
  const revocation = endingChange("revoked-code", code.id, DORA.id);
  const check = (...changes: readonly Change[]) => lab.members.checkRemovals(changes);

  assert.throws(() => check(keeping(first, lab, hall), keeping(hall), keeping(lab)), /last/);
  assert.throws(() => check(keeping(first), keeping(lab)), /last/);
  assert.throws(() => check(revocation, keeping(first, lab, hall), keeping(lab)), /last/);
  assert.throws(() => check(keeping(first)), /name it among/);
  assert.throws(() => check(revocation), /name it among/);
  check(keeping(first, lab, hall), keeping(hall));
  check(keeping(first, lab, hall), keeping(lab));
});

test("a removal signs only hashes of a history that the removed Pi has signed", () => {
  const first = firstPi();
  const old = first.admit("old");
  const liar = first.admit("liar");
  const published = toPublished("raw", [{ startMs: HOUR_MS, hash: new Uint8Array(32) }]);
  for (const pi of [old, liar]) historyTable.set(pi.context, "raw", published);
  meet([first, old, liar]);
  const signs = (entries: Parameters<typeof lastHistoryChange>[2]) =>
    (lastHistoryChange(first.root.id, old.id, entries).value as string[]).length;

  const own = first.members.history(old.id);
  const other = old.replica.get(old.id, "node")?.entry ?? assert.fail();
  assert.equal(signs(own), 1);
  assert.equal(signs(first.members.history(liar.id)), 0);
  assert.equal(signs(own.map((one) => ({ ...one, body: `${one.body.slice(0, -4)}BBBB` }))), 0);
  assert.equal(
    signs([
      {
        body: base64urlnopad.encode(other.body),
        signature: base64urlnopad.encode(other.signature),
      },
    ]),
    0,
  );
});
