// Edits the things that rules, destinations and tokens depend on, with real nodes and commands.

import assert from "node:assert/strict";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import type { Problem } from "#base/problems/problem";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

const WARNING = { kind: "temperature", above: 8, severity: "warning" };

test("each broken reference has an alert on the other Pi, and Replace repairs one", async (context) => {
  const office = await RealOffice.start(context, ["hall", "attic"]);
  const [hall, attic] = office.nodes;
  assert.ok(hall && attic);

  const run = async (...words: string[]) => {
    const { code, stdout, stderr } = await hall.cli(...words);
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const addSensor = async (id: string, more: object = {}) => {
    await hall.send("PUT", `/v1/devices/${id}`, { platform: "push", name: id, room: id, ...more });
    await until(`${id} has a reading`, async () => (await hall.push(id, 4)) === 202);
  };
  const readAlerts = async (type: string, figure: string) => {
    const alerts = (await attic.get<Problem[]>("/v1/alerts")) ?? [];
    const found = alerts.filter((alert) => alert.type === type);
    return found
      .map(({ figures }) => `${figures.user_name ?? figures.say} ${figures[figure]}`)
      .sort();
  };

  for (const id of ["removed", "moved", "changed", "lonely"]) await addSensor(id);
  await addSensor("dead", { room: "kitchen", counts_for_room: false });
  await addSensor("spare");
  await hall.send("POST", "/v1/rooms", { name: "Store" });
  await hall.send("POST", "/v1/rooms", { name: "Loft", floor: "2" });
  await hall.send("POST", "/v1/tokens", { name: "Panel", role: "use", floor: "2" });
  await hall.setOffice({
    measurements: { Tank: { name: "Tank", unit: "L" } },
    notifications: { keeper: { to: "webhook", url: "http://127.0.0.1:9/", rooms: ["store"] } },
    rules: {
      removed: { ...WARNING, sensor: "removed", say: "Removed" },
      moved: { ...WARNING, sensor: "moved", room: "moved", say: "Moved" },
      changed: { ...WARNING, sensor: "changed", say: "Changed" },
      lonely: { ...WARNING, room: "lonely", say: "Lonely" },
      fridge: { ...WARNING, sensor: "dead", say: "Fridge" },
      tank: { kind: "Tank", below: 100, say: "Refill the tank." },
    },
  });
  await office.agreed();
  assert.deepEqual(await readAlerts("reference-broken", "why"), []);

  assert.match(await run("devices", "remove", "removed"), /“Removed” will stop working/);
  assert.match(await run("devices", "move", "moved", "hall"), /“Moved” will stop working/);
  await run("devices", "set", "changed", "temperature=false");
  assert.match(await run("devices", "move", "lonely", "hall"), /“Lonely” will stop working/);
  assert.match(await run("rooms", "remove", "store"), /destination “keeper”/);
  await run("rooms", "set", "loft", "--floor", "Second");
  assert.match(await run("devices", "replace", "dead", "spare"), /“Fridge” will use the new/);

  const refused = await hall.cli("settings", "set", "measurements.Tank", "null");
  assert.match(refused.stderr, /used by the rule “Refill the tank”/);

  const expected = [
    "Changed not-measured",
    "Lonely no-reading",
    "Moved elsewhere",
    "Panel no-floor",
    "Removed no-device",
    "keeper no-room",
  ];
  await until("the other Pi has the alerts", async () =>
    isDeepStrictEqual(await readAlerts("reference-broken", "why"), expected),
  );

  await until("the fridge's rule fires for the new probe", async () => {
    await hall.push("spare", 9);
    return (await readAlerts("rule", "sensor")).includes("Fridge spare");
  });
  const kitchen = await attic.send<{ readings: object }>("GET", "/v1/rooms/kitchen");
  assert.deepEqual(kitchen.readings, {});
});
