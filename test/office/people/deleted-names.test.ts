import assert from "node:assert/strict";
import test from "node:test";
import { Persistence } from "../../../src/mesh/persistence.ts";
import { TableSet } from "../../../src/mesh/tables/table-set.ts";
import { phoneChange } from "../../../src/office/people/changes.ts";
import { peopleFeature } from "../../../src/office/people/feature.ts";
import { hostTable, phoneTable } from "../../../src/office/people/tables.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { Site } from "../../support/office-site.ts";
import { MemoryStore } from "../../support/stand-ins/memory-store.ts";
import { PHONE } from "./device-office.ts";

const REPORT = { ips: ["10.0.1.9"], confirmedMs: 0 };

test("a node wipes its files when a name or a host name goes, and not otherwise", async (context) => {
  const office = new MemoryOffice(context);
  const [writer, reader] = [await office.add("writer", "lab"), await office.add("reader", "hall")];
  await office.run(10_000);
  const { mock } = context.mock.method(reader.context.mesh, "erase");
  const wipesAfter = async (write: () => unknown) => {
    mock.resetCalls();
    await write();
    await office.run(15_000);
    return mock.calls.map(({ arguments: [scrub] }) => scrub);
  };
  // A Pi that does not read its neighbours would withdraw its reports when a registration changes.
  const witness = office.world.add("witness");
  witness.start();
  await office.run(10_000);
  const report = (hostname?: string) =>
    wipesAfter(() => {
      const value = hostTable.encode({ ...REPORT, hostname });
      assert.ok(witness.process?.node.write(hostTable.entryKey(PHONE), value, "durable").ok);
    });
  assert.deepEqual(await wipesAfter(() => writer.change([phoneChange(PHONE, "Ana")])), []);
  assert.deepEqual(await report("anas-phone"), []);

  assert.deepEqual(await wipesAfter(() => writer.change([phoneChange(PHONE)])), ["file"]);
  assert.deepEqual(await report(), ["file"]);
  const { replica, self, mesh } = writer.context;
  const key = phoneTable.entryKey(PHONE);
  const again = () => mesh.write(key, replica.get(self, key)?.entry.value, "durable");
  assert.deepEqual(await wipesAfter(again), [], "a restart sends it again");
  assert.deepEqual(await report(), []);
});

test("the host name in an old report is only shown while the device is registered", async (context) => {
  const office = new MemoryOffice(context);
  const [off, pi] = [await office.add("off", "lab"), await office.add("pi", "hall")];
  const people = pi.use(peopleFeature);
  await pi.change([phoneChange(PHONE, "Ana")]);
  await office.run(10_000);
  hostTable.set(off.context, PHONE, { ...REPORT, hostname: "anas-phone" });
  await office.run(15_000);
  off.kill();
  const hostnames = () => people.network().map(({ hostname }) => hostname);
  assert.deepEqual(hostnames(), ["anas-phone"]);
  await pi.change([phoneChange(PHONE)]);
  assert.deepEqual(hostnames(), [undefined]);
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
