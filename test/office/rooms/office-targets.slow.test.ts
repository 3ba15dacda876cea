import assert from "node:assert/strict";
import test from "node:test";
import type { RoomDocument, RoomTargetDocument } from "#office/rooms/schemas";
import type { SettingsDocument } from "#office/settings/schemas";
import { LiveReader } from "../../support/api-harness.ts";
import { assertFailed } from "../../support/cli-harness.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

const PATH = "/v1/targets/meeting-room/temperature";

test("targets and settings are the same on all nodes, and survive a kill -9", async (context) => {
  const office = await RealOffice.start(context);
  const [first, second, third] = office.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const cli = (node: NodeProcess, ...args: string[]) => node.cli("targets", "set", ...args);

  assert.equal(await second.status(PATH), 404);
  const live = new LiveReader(Number(third.api?.split(":").at(-1)));
  context.after(() => live.socket.terminate());
  await live.message(0);

  const unknown = await cli(first, "Meeting Room", "temperature", "21.5");
  assertFailed(
    unknown,
    1,
    /There is no room called "Meeting Room".* To create the room, add --allow-new-room/,
  );

  const set = await cli(first, "Meeting Room", "temperature", "21,5", "--allow-new-room", "--json");
  assert.equal(set.code, 0, set.stderr);
  const { at, ...stored } = JSON.parse(set.stdout) as RoomTargetDocument;
  const target = { room: "meeting-room", kind: "temperature", value: 21.5, unit: "degC" };
  assert.deepEqual(stored, {
    ...target,
    node: (await first.get<{ id: string }>("/v1/nodes/self"))?.id,
    node_name: "pi-0",
    who: "root",
    visitor: false,
    comfort: false,
    undo: null,
    concurrent: [],
    warning:
      "Nothing in Meeting Room uses this target yet. " +
      "Add a heater, an air conditioner or a rule for it to take effect.",
  });
  assert.match(at, /^\d{4}-.*Z$/);

  const isSent = () =>
    live.messages.some((message) => JSON.stringify(message).includes('"value":21.5'));
  await until("the live socket sends it", isSent);

  const settings = (node: NodeProcess, ...args: string[]) => node.cli("settings", ...args);
  const setting = await settings(first, "set", "presence.away_after", "10min");
  assert.equal(setting.stdout, "Set presence.away_after to 10min.\n");
  assertFailed(
    await settings(first, "set", "presence.away_after", "10"),
    1,
    /must be a duration from/,
  );

  const change = { occupancy: { reset: "" }, presence: { away_after: "12min" } };
  await second.setOffice(change);
  await assert.rejects(second.setOffice({ api: { listen: "" } }), /belongs in the watercooler/);
  await office.agreed();
  const { values } = (await first.get<SettingsDocument>("/v1/settings")) ?? {};
  const { rules, ...changed } = values ?? {};
  assert.deepEqual(changed, change);

  await first.end("SIGKILL");
  first.start();
  await office.agreed();
  for (const node of office.nodes) {
    assert.match((await settings(node)).stdout, /^presence:\n {2}away_after: 12min\n/m);
  }
  for (const node of office.nodes) {
    const room = await node.get<RoomDocument>("/v1/rooms/meeting-room");
    assert.equal(room?.targets.temperature?.value, 21.5);
    assert.equal(room?.targets.temperature?.at, at);
  }

  const rename = (room: string) => first.cli("rooms", "rename", room, "Meeting room");
  await first.cli("rooms", "set", "meeting-room", "--floor", "2");
  assertFailed(await rename("pi-0"), 1, /already a room called "[^"]+"\. Choose another name/);
  assert.match((await rename("meeting-room")).stdout, /^Meeting room \(floor 2\)/);

  // A number without a kind is a temperature.
  const words = await cli(second, "meeting room", "19", "°C");
  assert.equal(words.stdout, "Set the temperature target for Meeting room to 19 °C.\n");
  await office.agreed();
  assert.equal((await first.get<RoomTargetDocument>(PATH))?.value, 19);

  assertFailed(
    await cli(first, "meeting-room", "temperature"),
    2,
    /Specify a value for the target/,
  );
  assertFailed(
    await cli(first, "meeting-room", "temperature", "warm"),
    1,
    /"warm" is not a valid temperature target\. Use a value from 5 to 35/,
  );
  assertFailed(await cli(first, "meeting-room", "smell", "2"), 1, /can't set that kind/);
  assertFailed(
    await cli(first, "meeting-room", "temperature", "900"),
    1,
    /A target of 900 °C is out of range\. Use a value from 5 to 35 °C/,
  );
  assertFailed(
    await cli(first, "Meeting", "temperature", "20"),
    1,
    /Did you mean "Meeting room"\?/,
  );

  assert.equal(await first.write("PUT", PATH, { value: true }), 400);
  assert.equal(await first.write("PUT", PATH, { value: 20, by: "me" }), 400);
  assert.equal(await first.write("PUT", "/v1/targets/pi-0/motion", { value: true }), 200);
  assert.equal(await first.write("DELETE", "/v1/targets/pi-0/motion"), 204);
  assert.equal(await first.write("DELETE", "/v1/targets/pi-0/motion"), 204);

  const cleared = await third.cli("targets", "remove", "meeting-room");
  assert.equal(cleared.code, 0, cleared.stderr);
  await office.agreed();
  for (const node of office.nodes) assert.equal(await node.status(PATH), 404);

  const added = await first.cli("rooms", "add", "Quiet room", "--floor", "3");
  assert.match(added.stdout, /^quiet.room \(floor 3\)/i);
  assertFailed(await first.cli("rooms", "remove", "pi-0"), 1, /still contains "pi-0"/);
  assert.equal((await first.cli("rooms", "remove", "Quiet room")).code, 0);
  assert.equal(await first.status("/v1/rooms/quiet-room"), 404);
});
