import assert from "node:assert/strict";
import test from "node:test";
import type { RoomDocument } from "#office/rooms/schemas";
import { RealOffice } from "../../../support/real-office.ts";

test("after Sales is renamed to Support, commands find a new room that is called Sales", async (context) => {
  const office = await RealOffice.start(context, ["lab"]);
  const pi = office.nodes[0] ?? assert.fail("no Pi");
  const run = async (...words: string[]) => {
    const { stdout, stderr } = await pi.cli(...words);
    return stdout || stderr;
  };

  await run("send", "Sales", "temperature", "21");
  await run("rooms", "rename", "Sales", "Support");
  assert.match(
    await run("targets", "set", "sales", "20"),
    /^Set the temperature target for Support to /,
  );

  assert.match(await run("send", "Sales", "temperature", "21"), /^Sent to /);
  await run("rooms", "add", "Sales");

  // The sensor `script-sales` stays in the room that is called Support now.
  assert.match(await run("send", "Sales", "temperature", "25"), /^Sent to "Sales"/);
  assert.match(
    await run("targets", "set", "sales", "23"),
    /^Set the temperature target for Sales to /,
  );

  const rooms = (await pi.get<RoomDocument[]>("/v1/rooms")) ?? [];
  const figures = rooms
    .filter(({ room }) => room.startsWith("sales"))
    .map((room) => [room.name, room.readings.temperature?.value, room.targets.temperature?.value]);
  assert.deepEqual(figures, [
    ["Support", 21, 20],
    ["Sales", 25, 23],
  ]);
});
