import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { isOfType } from "#base/problems/fault";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import { BY_MQTT } from "#feature/author";
import type { AlertDocument } from "#office/alerts/schemas";
import type { ActuatorView } from "#office/control/actuator-views";
import { controlFeature } from "#office/control/feature";
import { explainInEnglish } from "#office/control/shared/actuator-reason";
import { roomsFeature } from "#office/rooms/feature";
import { thermostatTable } from "#office/rooms/targets/tables";
import { MemoryOffice, type MemoryPi, type Sender } from "../../support/memory-office.ts";
import { faultsOf, limitFaultsOf, problemPattern } from "../../support/problems.ts";

const LOOSE_LIMITS = { min_run_time: "0s", min_off_time: "0s", max_run_time: "4h" };
const HEATER = { name: "heater", kind: "heating", platform: "relay", pin: 17, ...LOOSE_LIMITS };

const yamlOf = (actuators: readonly object[]) => `actuators: ${JSON.stringify(actuators)}`;
const actuatorsOf = (pi: MemoryPi) => pi.use(controlFeature).actuators;

async function labAndDesk(context: TestContext, actuators: readonly object[] = [HEATER]) {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-0", "lab", yamlOf(actuators));
  const desk = await office.add("desk-1", "desk");
  await office.run(20 * SECOND_MS);
  return { office, lab, desk, heater: lab.device("heater") };
}

function seenBy(pi: MemoryPi, actuator = "heater"): ActuatorView {
  const found = actuatorsOf(pi).find("lab", actuator);
  assert.ok(found.ok, "the actuator is known");
  return found.value;
}

const alertsAt = (pi: MemoryPi) => pi.call<AlertDocument[]>("GET /v1/alerts");

test("a heater follows a target that was set on another Pi, and each Pi says why", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  assert.deepEqual(seenBy(desk).reason, { type: "thermostat-off" });

  lab.measure(18);
  desk.use(roomsFeature).targets.set("lab", "temperature", 21, BY_MQTT);
  await desk.change([thermostatTable.change({ room: "lab", field: "mode" }, "heat")]);
  await office.run(10 * SECOND_MS);
  assert.equal(heater.state, "on");

  const tooCold = {
    type: "thermostat",
    aim: "today",
    kind: "temperature",
    value: 18,
    target: 21,
  } as const;
  const { state, reason, because, mode, node_name } = seenBy(desk);
  assert.deepEqual(
    { state, reason, because, mode, node_name },
    {
      state: "on",
      reason: tooCold,
      because: explainInEnglish(tooCold, "on"),
      mode: "automatic",
      node_name: "lab-0",
    },
  );

  await desk.call("PATCH /v1/thermostats/lab", { mode: "off" });
  await office.run(10 * SECOND_MS);
  assert.equal(heater.state, "off");

  const switchEvents = actuatorsOf(desk).switchEvents("lab", "heating");
  assert.ok(switchEvents.ok);
  assert.deepEqual(
    switchEvents.value.map(({ state: to, because: why, valid }) => [to, why, valid]),
    [
      ["off", explainInEnglish({ type: "thermostat-off" }, "off"), true],
      ["on", explainInEnglish(tooCold, "on"), true],
    ],
  );
});

test("a room that only contains an actuator is known to all Pis", async (context) => {
  const { desk } = await labAndDesk(context, [{ ...HEATER, room: "attic" }]);
  const known = desk
    .use(roomsFeature)
    .list()
    .map(({ room }) => room);
  assert.ok(known.includes("attic"), `known are ${known}`);
});

test("a manual override from another Pi switches an actuator, and expires by itself", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  lab.measure(25);
  const ana = await desk.createToken({ name: "Ana", role: "use", room: "lab" });
  await desk.switch("lab", "heater", { state: "on", forMs: 30 * MINUTE_MS }, ana);
  await office.run(2 * SECOND_MS);
  assert.equal(heater.state, "on");

  const { reason, who, until = "" } = seenBy(desk);
  const leftMs = Date.parse(until) - desk.context.clock.wallMs();
  assert.deepEqual([reason, who], [{ type: "manual", who: "Ana" }, "Ana"]);
  assert.ok(Math.abs(leftMs - 30 * MINUTE_MS) < 40 * SECOND_MS, "it ends at a full minute");

  await office.run(30 * MINUTE_MS);
  assert.equal(heater.state, "off");
  assert.equal(seenBy(desk).mode, "automatic");
});

test("an API token for the room can switch an actuator, but a visitor can't", async (context) => {
  const { office, desk, heater } = await labAndDesk(context);
  const switchOn = (sender: Sender) =>
    office.wait(desk.call("PUT /v1/actuators/lab/heater", { state: "on" }, sender));

  await assert.rejects(switchOn({ ip: "10.0.0.9" }), { status: 401 });
  await desk.call("PATCH /v1/rooms/desk", { floor: "2" });
  for (const limits of [
    { role: "view" },
    { role: "push" },
    { role: "use", room: "desk" },
    { role: "use", floor: "2" },
  ] as const) {
    const token = await desk.createToken({ name: "Ana", ...limits });
    await assert.rejects(switchOn(token), { status: 403 });
  }
  assert.deepEqual(heater.changes, []);

  const longestName = `${"会".repeat(21)}a`;
  await switchOn(await desk.createToken({ name: longestName, role: "use", room: "lab" }));
  await office.run(2 * SECOND_MS);
  assert.deepEqual([heater.state, seenBy(desk).who], ["on", longestName]);
});

test('switching to "auto" cancels a manual override', async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  await lab.switch("lab", "heater", { state: "on" });
  await office.run(SECOND_MS);
  assert.equal(heater.state, "on");

  await desk.switch("lab", "heater", { state: "auto" });
  await office.run(2 * SECOND_MS);
  assert.equal(heater.state, "off");
});

test("nobody can switch an actuator on for longer than its maximum run time", async (context) => {
  const { desk, heater } = await labAndDesk(context, [{ ...HEATER, max_run_time: "2h" }]);
  await assert.rejects(desk.switch("lab", "heater", { state: "on", forMs: 3 * HOUR_MS }), {
    status: 422,
    message: '"heater" has a maximum run time of 2 h. Choose a shorter time.',
  });
  await assert.rejects(desk.switch("lab", "fan", { state: "on" }), {
    status: 404,
    message: 'Lab has no actuator called "fan". The room only has "heater" (ID: heater).',
  });
  assert.equal(heater.changes.length, 0);
});

test("a request to switch on isn't replayed after a restart or a network partition", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  await desk.switch("lab", "heater", { state: "on", forMs: 3 * HOUR_MS });
  await office.run(10 * SECOND_MS);

  lab.kill();
  await office.run(10 * SECOND_MS);
  await lab.start();
  await office.run(MINUTE_MS);
  assert.equal(heater.state, "off", "the Pi of the actuator has restarted");

  const connect = office.partition([lab], [desk]);
  await desk.switch("lab", "heater", { state: "on", forMs: 3 * HOUR_MS });
  await office.run(10 * MINUTE_MS);
  await assert.rejects(desk.switch("lab", "heater", { state: "on" }), /its Pi, lab-0, is offline/);
  assert.equal(seenBy(desk).state, null);

  connect();
  await office.run(2 * MINUTE_MS);
  assert.equal(heater.changes.filter(({ state }) => state === "on").length, 1);
  assert.match(seenBy(desk).problem ?? "", problemPattern("request-lost"));

  await desk.switch("lab", "heater", { state: "on" });
  await office.run(2 * SECOND_MS);
  assert.equal(heater.state, "on", "a new request works again");

  desk.kill();
  await lab.switch("lab", "heater", { state: "auto" });
  await office.run(SECOND_MS);
  await desk.start();
  await office.run(MINUTE_MS);
  assert.equal(heater.state, "off", "the Pi that took the request has restarted");
});

test("the minimum off time still applies after a restart", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context, [
    { ...HEATER, min_off_time: "5min" },
  ]);
  lab.measure(18);
  desk.use(roomsFeature).targets.set("lab", "temperature", 21, BY_MQTT);
  await desk.change([thermostatTable.change({ room: "lab", field: "mode" }, "heat")]);
  await office.run(6 * MINUTE_MS);
  assert.equal(heater.state, "on");

  lab.kill();
  await office.run(5 * SECOND_MS);
  await lab.start();
  lab.measure(18);
  await office.run(4 * MINUTE_MS);
  assert.equal(heater.state, "off");
  assert.deepEqual(seenBy(desk).reason, { type: "min-off-time", spanMs: 5 * MINUTE_MS });

  lab.measure(18);
  await office.run(2 * MINUTE_MS);
  assert.equal(heater.state, "on");
});

test("a newly added heater skips its minimum off time, but a compressor doesn't", async (context) => {
  const heater = { ...HEATER, min_off_time: "5min" };
  const ac = { ...heater, name: "ac", kind: "cooling", pin: 18, room: "attic" };
  const { office, lab } = await labAndDesk(context, [heater, ac]);
  await lab.switch("lab", "heater", { state: "on" });
  await lab.switch("attic", "ac", { state: "on" });
  await office.run(5 * SECOND_MS);
  assert.deepEqual([lab.device("heater").state, lab.device("ac").state], ["on", "off"]);
});

test("a failing device is retried, and the other Pis see the problem", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  heater.isBroken = true;
  await lab.switch("lab", "heater", { state: "on" });
  await office.run(8 * SECOND_MS);
  const { state, problem } = seenBy(desk);
  assert.deepEqual([state, problem], [null, "no route to the plug: check its power"]);
  assert.equal(faultsOf(await alertsAt(desk), "device-failing")[0]?.figures.detail, problem);

  heater.isBroken = false;
  await office.run(15 * SECOND_MS);
  assert.deepEqual([seenBy(desk).state, seenBy(desk).problem], ["on", undefined]);
});

test("a heater switches off and says why when the Pi with the only sensor goes offline", async (context) => {
  const { office, desk, heater } = await labAndDesk(context);
  const window = await office.add("window-2", "window");
  window.measure(18, { room: "lab" });
  desk.use(roomsFeature).targets.set("lab", "temperature", 21, BY_MQTT);
  await desk.change([thermostatTable.change({ room: "lab", field: "mode" }, "heat")]);
  await office.run(30 * SECOND_MS);
  assert.equal(heater.state, "on");

  window.kill();
  await office.run(30 * MINUTE_MS);
  assert.equal(heater.state, "off");
  assert.deepEqual(seenBy(desk).reason, { type: "stale", kind: "temperature" });
});

test("a heater follows the room's other sensor when the Pi with one sensor goes offline", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  const window = await office.add("window-2", "window");
  const measure = (value: number) => {
    lab.measure(value);
    if (window.host.process !== undefined) window.measure(value, { room: "lab" });
  };

  desk.use(roomsFeature).targets.set("lab", "temperature", 21, BY_MQTT);
  await desk.change([thermostatTable.change({ room: "lab", field: "mode" }, "heat")]);
  measure(18);
  await office.run(30 * SECOND_MS);
  assert.equal(heater.state, "on");

  window.kill();
  await office.run(30 * MINUTE_MS);
  measure(18);
  await office.run(10 * SECOND_MS);
  assert.equal(heater.state, "on");

  measure(22);
  await office.run(10 * SECOND_MS);
  assert.equal(heater.state, "off");
});

test("a heater switches off when its sensor reports an impossible temperature", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  desk.use(roomsFeature).targets.set("lab", "temperature", 21, BY_MQTT);
  await desk.change([thermostatTable.change({ room: "lab", field: "mode" }, "heat")]);
  lab.measure(18);
  await office.run(10 * SECOND_MS);
  assert.equal(heater.state, "on");

  lab.measure(85);
  await office.run(10 * SECOND_MS);
  assert.equal(heater.state, "off");
  assert.deepEqual(seenBy(desk).reason, { type: "no-reading", kind: "temperature" });
});

test("a manual override without a duration expires after an hour", async (context) => {
  const { office, lab, desk, heater } = await labAndDesk(context);
  await desk.switch("lab", "heater", { state: "on" });
  await office.run(59 * MINUTE_MS);
  assert.equal(heater.state, "on");
  await office.run(2 * MINUTE_MS);
  assert.deepEqual([heater.state, seenBy(lab).mode], ["off", "automatic"]);
});

test("only infrared devices are reported as left on when their Pi goes offline", async (context) => {
  const ac = {
    name: "ac",
    kind: "ventilation",
    platform: "ir",
    on_code: "nec:0x1",
    off_code: "nec:0x2",
    ...LOOSE_LIMITS,
  };
  const { office, lab, desk } = await labAndDesk(context, [HEATER, ac]);
  const leftOn = async () =>
    (await alertsAt(desk))
      .flatMap(({ effects = [] }) => effects)
      .filter((effect) => isOfType(effect, "device-left-on"))
      .map(({ subject }) => subject.name);

  for (const { name } of [HEATER, ac]) {
    await desk.switch("lab", name, { state: "on" });
  }
  await office.run(10 * SECOND_MS);
  assert.deepEqual(await leftOn(), []);

  lab.kill();
  await office.run(10 * MINUTE_MS);
  assert.deepEqual(await leftOn(), ["ac"]);

  await lab.start();
  await office.run(MINUTE_MS);
  assert.deepEqual(await leftOn(), []);
});

test("a device that never confirms commands has an unknown state, and its commands are repeated", async (context) => {
  const zigbee = {
    name: "heater",
    kind: "heating",
    platform: "mqtt",
    topic: "heater/set",
    ...LOOSE_LIMITS,
  };
  const { office, desk, heater } = await labAndDesk(context, [zigbee]);
  await desk.switch("lab", "heater", { state: "on" });
  await office.run(10 * MINUTE_MS);
  await desk.switch("lab", "heater", { state: "off" });
  await office.run(2 * SECOND_MS);

  // Simulate a lost command, which leaves the heater on.
  heater.set("on");
  const { desired, sent, state } = seenBy(desk);
  assert.deepEqual([desired, sent, state], ["off", "off", null]);
  await office.run(35 * SECOND_MS);
  assert.equal(heater.state, "off");

  await office.run(20 * MINUTE_MS);
  const commandCount = heater.commands.length;
  await office.run(30 * MINUTE_MS);
  assert.equal(heater.commands.length - commandCount, 3, "every ten minutes in the end");
});

test("a Pi with too many actuators keeps fewer switch events for each, and reports that", async (context) => {
  const lamps = Array.from({ length: 129 }, (_, index) => ({
    name: `lamp-${index}`,
    kind: "light",
    platform: "simulated_switch",
  }));
  const { office, lab, desk } = await labAndDesk(context);
  await lab.addDevices({ actuators: lamps });
  await office.run(5 * SECOND_MS);

  for (const state of ["on", "off", "on", "off", "on"] as const) {
    await desk.switch("lab", "lamp-0", { state });
    await office.run(4 * SECOND_MS);
  }

  const switchEvents = actuatorsOf(desk).switchEvents("lab", "lamp-0");
  assert.deepEqual(switchEvents.ok && switchEvents.value.map(({ state }) => state), [
    "on",
    "off",
    "on",
  ]);
  const [found] = limitFaultsOf(lab.context.faults(), "too-many-actuators");
  assert.deepEqual(found?.figures, { count: 130, kept: 3 });
});

test("a Pi with a wrong clock doesn't switch an actuator at the wrong hour", async (context) => {
  const office = new MemoryOffice(context);
  const now = new Date(Date.UTC(2026, 0, 5, 8));
  const hourIn = (hours: number) => {
    const then = new Date(now.getTime() + hours * HOUR_MS);
    return then.toTimeString().slice(0, 5);
  };
  const lab = await office.add(
    "lab-0",
    "lab",
    yamlOf([{ ...HEATER, name: "lamp", kind: "light" }]),
  );
  const desk = await office.add("desk-1", "desk");
  await office.add("hall-2", "hall");
  await office.run(20 * SECOND_MS);

  const rules = [{ hours: `${hourIn(2)}-${hourIn(10)}`, switch: "light" }];
  await desk.setOffice({ rules });
  lab.host.parts.clock.step(4 * HOUR_MS);
  await office.run(5 * MINUTE_MS);
  assert.deepEqual(seenBy(desk, "lamp").reason, { type: "hours" });
  assert.deepEqual(lab.device("lamp").changes, []);
});

test("when two Pis share an identity, the one that leaves the mesh switches its heater off", async (context) => {
  const { office, lab, desk } = await labAndDesk(context);
  const twin = await office.add("lab-2", "lab", yamlOf([HEATER]), lab);
  const both = [lab, twin];
  await office.run(MINUTE_MS);
  const [left, ...others] = both.filter(({ host }) => !host.isMember);
  assert.ok(left !== undefined && others.length === 0);
  assert.equal(left.device("heater").state, "off");

  await desk.switch("lab", "heater", { state: "on" });
  await office.run(5 * SECOND_MS);
  assert.deepEqual(both.map((pi) => [pi.host.isMember, pi.device("heater").state]).sort(), [
    [false, "off"],
    [true, "on"],
  ]);
});
