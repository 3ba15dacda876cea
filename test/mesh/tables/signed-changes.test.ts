import assert from "node:assert/strict";
import test from "node:test";
import fc from "fast-check";
import { signChange } from "#api/client/changes";
import { SECOND_MS } from "#base/time/time";
import { linkTable } from "#feature/writers";
import { encodeSigned } from "#mesh/tables/register-write";
import { phoneTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { endingChange } from "#trust/members/changes";
import { SIM_RECOVERY_KEY, simSigner } from "../../simulator/trust.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { meet, Site, signAt, simSigning } from "../../support/office-site.ts";

const nora = simSigner("Nora");
const bea = simSigner("Bea");
const wall = simSigner("wall");
const OWNER = { key: "owner", value: { name: "Nora", key: nora.id } };
const WITH_BEA = { key: "administrators", value: [{ name: "Bea", key: bea.id }] };
const KEY = linkTable.entryKey(wall.id);
const link = (name: string) => ({ key: KEY, value: { name, role: "view", endsMs: null } });
const shown = ({ replica }: Site) => linkTable.get(replica, wall.id)?.name;
const three = () => [1, 2, 3].map((at) => new Site(at, `pi-${at}`)) as [Site, Site, Site];

test("a change counts once its proofs have arrived, and only while its signer is listed", () => {
  const [first, second, late] = three();
  first.change(OWNER, 1);
  first.change(WITH_BEA, 2, nora);
  second.write(KEY, encodeSigned(signAt(second.at(3), link("Wall"), bea)), 3);
  late.hear(second, 4);
  assert.equal(shown(late), undefined);
  late.hear(first, 5);
  assert.equal(linkTable.row(late.replica, wall.id)?.author?.name, "Bea");
  first.change({ key: "administrators", value: [] }, 6, nora);
  late.hear(first, 7);
  assert.equal(shown(late), undefined);
  const entry = late.replica.get(second.self, KEY)?.entry ?? assert.fail();
  assert.equal(linkTable.isForged(late.replica, entry), false);
});

test("junk in the list of administrators does not make a Pi judge its other rows again", () => {
  const [honest, hacked] = three();
  honest.change(OWNER, 1);
  honest.change(link("Wall"), 2, nora);
  shown(honest);
  const rows = linkTable.rows(honest.replica);
  hacked.write(WITH_BEA.key, encodeSigned(signAt(hacked.at(3), WITH_BEA, bea)), 3);
  honest.hear(hacked, 4);
  assert.equal(linkTable.rows(honest.replica), rows);
});

test("old changes that are played again change nothing, whatever the clocks said", () => {
  const step = fc.record({ at: fc.nat(1), nowMs: fc.nat(1e9), deletes: fc.boolean() });
  const property = fc.property(fc.array(step, { minLength: 2, maxLength: 8 }), (steps) => {
    const sites = three();
    const [reader, , hacked] = sites;
    const signed = steps.map(({ at, nowMs, deletes }, count) => {
      meet(sites, 0);
      return sites[at]?.change(deletes ? { key: KEY } : link(`${count}`), nowMs) ?? assert.fail();
    });
    meet(sites, 0);
    const last = steps.at(-1)?.deletes ? undefined : `${steps.length - 1}`;
    for (const old of signed.slice(0, -1)) {
      assert.equal(linkTable.carry(reader.at(0), old).ok, false);
      hacked.write(KEY, encodeSigned(old), 0);
      meet(sites, 0);
      assert.deepEqual(sites.map(shown), [last, last, last]);
    }
  });
  fc.assert(property, { numRuns: 50 });
});

test("a Pi can't get a version signed that no later change beats", () => {
  const [honest] = three();
  const { order } = linkTable.nextOrder(honest.at(0), KEY);
  const sign = (after: number) =>
    signChange(
      SIM_RECOVERY_KEY,
      SIM_RECOVERY_KEY.id,
      { ...link("first"), after, order },
      simSigning(honest.at(0).clock),
    );
  assert.throws(() => sign(Number.MAX_SAFE_INTEGER - 1), /impossible version/);
  assert.ok(linkTable.carry(honest.at(0), sign(2 ** 45 + honest.wall(0))).ok);
  honest.change(link("second"), 1);
  assert.equal(shown(honest), "second");
});

test("a withdrawn change stays, also over a restart and for a Pi that joins later", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hacked = await office.add("evil-pi", "hall");
  await hacked.change([link("Wall")]);
  await office.run(15 * SECOND_MS);
  hacked.context.mesh.write(KEY, undefined, "durable");
  await office.run(10);
  hacked.kill();
  await office.run(SECOND_MS);
  lab.kill();
  await lab.start();
  const late = await office.add("late-pi", "lab");
  await office.run(15 * SECOND_MS);
  assert.equal(linkTable.row(late.context.replica, wall.id)?.by, lab.host.id);
});

test("a Pi stores no change of a batch that has a refused one, and none of an ended link", async (context) => {
  const lab = await new MemoryOffice(context).add("lab-pi", "lab");
  await assert.rejects(lab.change([link("Wall"), { key: "owner", value: 1 }]), { status: 422 });
  await assert.rejects(lab.change([link("Wall")], bea), { status: 403 });
  assert.deepEqual(linkTable.rows(lab.context.replica), []);
  await lab.change([{ key: KEY, value: { name: "Wall", role: "use", endsMs: 1 } }]);
  await assert.rejects(lab.change([link("Mine")], wall), /has ended/);
});

test("a change that a full disk refuses has no effect, also once the disk works", async (context) => {
  const office = new MemoryOffice(context);
  const full = await office.add("full-pi", "lab");
  const other = await office.add("other-pi", "hall");
  const own = "3c:22:fb:00:00:01";
  const foreign = "3c:22:fb:00:00:02";
  await full.change([phoneChange(own, "Ana")]);
  await other.change([phoneChange(foreign, "Ben")]);
  await office.run(15 * SECOND_MS);
  const unchanged = () => {
    for (const { replica } of [full.context, other.context]) {
      assert.deepEqual(phoneTable.rows(replica).length, 2);
      assert.deepEqual(replica.retiredNodes(), []);
      assert.deepEqual(replica.digest(), other.context.replica.digest());
    }
  };
  // Each of these makes a Pi drop entries.
  const removal = endingChange("removed-pi", other.host.id, SIM_RECOVERY_KEY.id);
  for (const change of [phoneChange(own), phoneChange(foreign), removal]) {
    full.host.disk.fail("full");
    await assert.rejects(full.change([change]), /full/);
    full.host.disk.fail(undefined);
    await office.run(30 * SECOND_MS);
    unchanged();
  }
  full.kill("powerCut");
  await full.start();
  await office.run(30 * SECOND_MS);
  unchanged();
});

test("a Pi copies a withdrawn change once its disk works again", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hacked = await office.add("evil-pi", "hall");
  await hacked.change([link("Wall")]);
  await office.run(15 * SECOND_MS);
  lab.host.disk.fail("full");
  hacked.context.mesh.write(KEY, undefined, "durable");
  await office.run(10);
  hacked.kill();
  await office.run(15 * SECOND_MS);
  lab.host.disk.fail(undefined);
  await office.run(90 * SECOND_MS);
  assert.ok(lab.context.replica.get(lab.host.id, KEY)?.entry.value);
});
