import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { ONLY } from "#mesh/tables/keys";
import type { MeshDocument } from "#office/nodes/schemas";
import { connectionsTable, nodeTable } from "#office/nodes/tables";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

async function agreementSeenBy(pi: MemoryPi): Promise<string> {
  const { state, agreeing } = (await pi.call<MeshDocument>("GET /v1/mesh")).agreement;
  return `${state} ${agreeing}`;
}

async function threePis(context: TestContext) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab", "sensors: [{ platform: push, name: desk }]");
  const hall = await office.add("hall-pi", "hall");
  const shop = await office.add("shop-pi", "shop");
  await office.run(10_000);
  return { office, lab, hall, shop };
}

const setTarget = (pi: MemoryPi, value: number) =>
  pi.change([{ key: "target/lab/temperature", value: { value, before: null } }]);

test("a target that hasn't replicated yet counts as a disagreement, but a reading doesn't", async (context) => {
  const { office, lab, hall } = await threePis(context);
  await lab.call("POST /v1/readings", { sensor: "desk", kind: "temperature", value: 20 });
  assert.notDeepEqual(lab.context.replica.digest(), hall.context.replica.digest());
  assert.equal(await agreementSeenBy(lab), "all-agree 3");

  await setTarget(lab, 22);
  assert.equal(await agreementSeenBy(lab), "differing 1");
  await office.run(600);
  assert.deepEqual(
    [await agreementSeenBy(lab), await agreementSeenBy(hall)],
    ["all-agree 3", "all-agree 3"],
  );
});

test("in a partition, each side reports its own agreement, and all agree only after merging", async (context) => {
  const { office, lab, hall, shop } = await threePis(context);
  const heal = office.partition([lab, hall], [shop]);
  await office.run(20_000);
  await setTarget(shop, 24);
  await office.run(1_000);
  assert.deepEqual(
    [await agreementSeenBy(lab), await agreementSeenBy(shop)],
    ["online-agree 2", "alone 1"],
  );

  heal();
  for (let steps = 0; (await agreementSeenBy(lab)) !== "all-agree 3"; steps += 1) {
    assert.ok(steps < 6_000, "they agree within two minutes");
    await office.run(20);
  }
  for (const { context: pi } of [lab, hall]) {
    assert.equal([...pi.replica.live("target/")].length, 1);
  }
});

test("agreement is unknown if a Pi publishes no hash, or runs another version", async (context) => {
  const { office, lab, hall } = await threePis(context);
  const { replica, self } = hall.context;
  const active = connectionsTable.get(replica, self, ONLY)?.active ?? [];

  // Redirect hall-pi's own writes, so that they don't overwrite what this test publishes in its
  // name.
  const write = hall.context.mesh.write.bind(hall.context.mesh);
  hall.context.mesh.write = (key, value, how) =>
    write(connectionsTable.has(key) ? "x" : key, value, how);
  const publish = async (connections: Parameters<typeof connectionsTable.encode>[0]) => {
    write(connectionsTable.name, connectionsTable.encode(connections), "batched");
    await office.run(500);
  };

  await publish({ active });
  assert.equal(await agreementSeenBy(lab), "unknown 2");

  await publish({ active, settings: new Uint8Array(8) });
  assert.equal(await agreementSeenBy(lab), "differing 2");

  const about = nodeTable.get(replica, self, ONLY);
  assert.ok(about);
  nodeTable.set(hall.context, ONLY, { ...about, version: "99.0.0" });
  await office.run(500);
  assert.equal(await agreementSeenBy(lab), "unknown 2");
});
