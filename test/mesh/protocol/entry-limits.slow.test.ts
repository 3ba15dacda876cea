import assert from "node:assert/strict";
import test from "node:test";
import { linkTable } from "#feature/writers";
import { SHARES } from "#mesh/protocol/replica/origin-limits";
import type { SimHost } from "../../simulator/host.ts";
import { World } from "../../simulator/world.ts";

test("a full node refuses writes instead of losing stored ones, and can still delete", () => {
  const world = new World({ seed: 1 });
  const [writer, reader] = world.startHosts(2) as readonly SimHost[] as [SimHost, SimHost];
  const accepted: string[] = [];
  const fill = (prefix: string, durability: "batched" | "durable") => {
    for (let count = 0; ; count += 1) {
      const key = `${prefix}/${count}`;
      if (writer.write(key, "v", durability) === "refused") return;
      accepted.push(key);
      assert.ok(count < 5_000, "no limit");
    }
  };
  fill("device", "batched");
  const devices = accepted.length;
  fill("target", "durable");
  assert.ok(accepted.length > devices + 500, "people can still set targets");
  assert.ok(SHARES.set < SHARES.withdrawn);
  const revocation = linkTable.entryKey(reader.id);
  assert.equal(writer.write(revocation, "v", "durable"), "acked", "a link can be revoked");
  assert.equal(writer.write("target/0", "changed", "durable"), "acked", "an old key can change");
  const missing = () => accepted.filter((key) => reader.read(writer.id, key) === undefined);
  world.runUntil(() => missing().length === 0, 60_000);
  assert.deepEqual(missing(), []);
  assert.deepEqual(
    accepted.filter((key) => writer.read(writer.id, key) === undefined),
    [],
  );
});
