import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { deviceTable } from "#office/devices/tables";
import "#firmware-bridge/mqtt/sensor";
import { SECOND_MS } from "#base/time/time";
import { devicesFeature } from "#office/devices/feature";
import { roomsFeature } from "#office/rooms/feature";
import { announceZigbee, ZIGBEE_MODELS, zigbeeId } from "#test/support/fakes/zigbee";
import { ZigbeeDevice } from "#test/support/fakes/zigbee-devices";
import { MemoryOffice } from "#test/support/memory-office";

/** Four Pis and a Zigbee device that has sent its temperature every 10 s for 90 s. */
async function officeWith(context: TestContext, model: Parameters<typeof announceZigbee>[3]) {
  const office = new MemoryOffice(context);
  for (const name of ["a", "b", "c", "d"]) await office.add(name, name);
  announceZigbee(office.broker, 1, "air", model);
  const zigbee = new ZigbeeDevice(office.broker, "zigbee2mqtt/air");
  const [home = assert.fail()] = office.pis;
  const settings = { platform: "mqtt_sensor", discovery_id: zigbeeId(1), room: "lab" };
  await home.change([deviceTable.change("air", { ...settings, name: "Air", pi: home.host.id })]);
  await office.run(5 * SECOND_MS);

  const listeners = () =>
    office.pis.filter((pi) => pi.host.process && pi.use(devicesFeature).served().length > 0);
  const reader = office.pis.find((pi) => !listeners().includes(pi)) ?? assert.fail();

  /**
   * Sends the temperature every 10 s, and fails if the room's reading is ever missing or stale.
   * Returns the room's last temperature.
   */
  const send = async (temperature: number, seconds: number) => {
    let shown: unknown;
    for (let second = 0; second < seconds; second++) {
      if (second % 10 === 0) zigbee.report({ temperature });
      await office.run(SECOND_MS);
      const lab = reader
        .use(roomsFeature)
        .list()
        .find(({ room }) => room === "lab");
      const reading = lab?.readings.find(({ kind }) => kind === "temperature");
      assert.equal(reading?.stale, false, `after ${second} s with ${temperature} °C`);
      shown = reading?.value;
    }
    return shown;
  };

  zigbee.report({ temperature: 20 });
  await office.run(2 * SECOND_MS);
  await send(20, 90);
  return { office, listeners, send };
}

test("one Pi listens to a thermometer that reports often, and three once it goes quiet", async (t) => {
  const { office, listeners } = await officeWith(t, ZIGBEE_MODELS.thermometer);
  assert.equal(listeners().length, 1);
  await office.run(40 * SECOND_MS);
  assert.equal(listeners().length, 3);
});

test("three Pis listen to a thermometer that reports often if it also has a contact", async (t) => {
  const { listeners } = await officeWith(t, {
    ...ZIGBEE_MODELS.thermometer,
    ...ZIGBEE_MODELS.window,
  });
  assert.equal(listeners().length, 3);
});

test("three Pis listen to a thermometer that reports often if it rarely sends another value", async (t) => {
  const { thermometer } = ZIGBEE_MODELS;
  const pressure = { ...thermometer["sensor/pressure"], state_topic: "@/pressure" };
  const model = { ...thermometer, "sensor/pressure": pressure };
  const { office, listeners, send } = await officeWith(t, model);
  office.broker.publish("zigbee2mqtt/air/pressure", { pressure: 101 });
  await send(20, 120);
  assert.equal(listeners().length, 3);
});

for (const [how, downS] of [
  ["powerCut", 40],
  ["kill", 6],
] as const) {
  test(`a room keeps its value while the only listener fails (${how}) and returns`, async (t) => {
    const { listeners, send } = await officeWith(t, ZIGBEE_MODELS.thermometer);
    const [first = assert.fail()] = listeners();
    first.kill(how);
    await send(21, downS);
    if (how === "powerCut") assert.equal(await send(21, 1), 21);

    await first.start();
    assert.equal(await send(22, 240), 22);
    assert.ok(listeners().length === 1 && listeners()[0] === first);
  });
}

test("other Pis listen when the only listener loses the broker", async (t) => {
  const { office, listeners, send } = await officeWith(t, ZIGBEE_MODELS.thermometer);
  office.broker.refused.add(listeners()[0] ?? assert.fail());
  assert.equal(await send(21, 60), 21);
});

for (const how of ["retained", undefined] as const) {
  test(`a thermometer's value becomes stale after an "offline" message (${how ?? "once"})`, async (t) => {
    const { office, send } = await officeWith(t, ZIGBEE_MODELS.thermometer);
    office.broker.publish("zigbee2mqtt/air/availability", { state: "offline" }, how);
    await office.run(600 * SECOND_MS);

    const rooms = office.pis.flatMap((pi) => pi.use(roomsFeature).list());
    assert.equal(rooms.flatMap(({ readings }) => readings).filter(({ stale }) => !stale).length, 0);

    office.broker.publish("zigbee2mqtt/air/availability", { state: "online" }, how);
    office.broker.publish("zigbee2mqtt/air", { temperature: 21 });
    await office.run(20 * SECOND_MS);
    assert.equal(await send(22, 120), 22);
  });
}
