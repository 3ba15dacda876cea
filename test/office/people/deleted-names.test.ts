import assert from "node:assert/strict";
import test from "node:test";
import { Persistence } from "#mesh/persistence";
import { TableSet } from "#mesh/tables/table-set";
import { labelChange } from "#office/network/changes";
import { phoneTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { MemoryStore } from "../../support/fakes/memory-store.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { Site } from "../../support/office-site.ts";

const PHONE = "3c:22:fb:01:02:03";

test("a node only wipes its files when the name of a person or a host is deleted", async (context) => {
  const office = new MemoryOffice(context);
  const writer = await office.add("writer", "lab");
  const reader = await office.add("reader", "hall");
  await office.run(10_000);
  const { mock } = context.mock.method(reader.context.mesh, "erase");

  const wipesAfter = async (write: () => unknown) => {
    mock.resetCalls();
    await write();
    await office.run(15_000);
    return mock.calls.map(({ arguments: [scrub] }) => scrub);
  };

  assert.deepEqual(await wipesAfter(() => writer.change([phoneChange(PHONE, "Ana")])), []);
  assert.deepEqual(await wipesAfter(() => writer.change([phoneChange(PHONE)])), ["file"]);
  assert.deepEqual(await wipesAfter(() => writer.change([labelChange(PHONE, { name: "A" })])), []);
  assert.deepEqual(await wipesAfter(() => writer.change([labelChange(PHONE)])), ["file"]);

  const { replica, self, mesh } = writer.context;
  const key = phoneTable.entryKey(PHONE);
  const rewriteEntry = () => mesh.write(key, replica.get(self, key)?.entry.value, "durable");
  assert.deepEqual(await wipesAfter(rewriteEntry), [], "a restart sends it again");
});

test("a wipe that fails on a full disk is repeated once the disk works", (context) => {
  const { replica, self } = new Site(1, "pi");
  const store = new MemoryStore();
  const persistence = new Persistence(store, replica, self, new ManualClock(), new TableSet([]));

  store.fail("full");
  assert.equal(persistence.erase("file").ok, false);
  assert.equal(persistence.erase("log").ok, false);

  store.fail(undefined);
  const { mock } = context.mock.method(store, "commit");
  persistence.flushUrgent("all");
  persistence.flushUrgent("all");
  assert.deepEqual(
    mock.calls.flatMap(({ arguments: [batch] }) => batch.scrub ?? []),
    ["file"],
  );
});
