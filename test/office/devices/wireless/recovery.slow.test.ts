// Checks how quickly MQTT sensors have new values again after a power cut, and how quickly another
// Pi takes over a plug.

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { deviceTable } from "#office/devices/tables";
import "#firmware-bridge/mqtt/sensor";
import "#firmware-bridge/mqtt/switch";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { actuatorTable } from "#office/devices/actuators/tables";
import { officeDevices } from "#office/devices/devices";
import { devicesFeature } from "#office/devices/feature";
import { roomsFeature } from "#office/rooms/feature";
import { announceZigbee, ZIGBEE_MODELS, zigbeeId } from "#test/support/fakes/zigbee";
import { MemoryOffice, type MemoryPi } from "#test/support/memory-office";

const SENSORS = 20;
const PERIOD_S = 10;

/** Creates four Pis, and thermometers that report every 10 s. Half of them never change value. */
async function sensorOffice(context: TestContext) {
  const office = new MemoryOffice(context);
  for (const name of ["a", "b", "c", "d"]) await office.add(name, name);
  const [home = assert.fail()] = office.pis;
  const numbers = Array.from({ length: SENSORS }, (_, index) => index + 1);
  for (const number of numbers)
    announceZigbee(office.broker, number, `air-${number}`, ZIGBEE_MODELS.thermometer);
  await home.change(
    numbers.map((number) => {
      const settings = {
        platform: "mqtt_sensor",
        discovery_id: zigbeeId(number),
        room: `room-${number}`,
      };
      return deviceTable.change(`air-${number}`, {
        ...settings,
        name: `Air ${number}`,
        pi: home.host.id,
      });
    }),
  );

  let second = 0;
  const run = async (spanMs: number) => {
    for (const end = second + spanMs / SECOND_MS; second < end; second++) {
      for (const number of numbers.filter(
        (candidate) => candidate % PERIOD_S === second % PERIOD_S,
      )) {
        const temperature = number > SENSORS / 2 ? 20 : 20 + (Math.floor(second / PERIOD_S) % 2);
        office.broker.publish(`zigbee2mqtt/air-${number}`, { temperature });
      }
      await office.run(SECOND_MS);
    }
  };

  /** For each running Pi, the number of values that were measured within the last `spanMs`. */
  const freshCounts = (spanMs: number) =>
    office.pis
      .filter(({ host }) => host.process !== undefined)
      .map((pi) => pi.use(roomsFeature).readings())
      .map((readings) => readings.filter(({ stale, ageMs }) => !stale && ageMs < spanMs).length);

  await run(2 * MINUTE_MS);
  return { office, run, freshCounts };
}

test("after a Pi loses power, its sensors have new values within 25 s", async (context) => {
  const { office, run, freshCounts } = await sensorOffice(context);
  const victim = office.pis.find((pi) => pi.use(devicesFeature).served().length > 0);
  const ids =
    victim
      ?.use(devicesFeature)
      .served()
      .map(({ id }) => id) ?? [];
  const reader = office.pis.find((pi) => pi !== victim) ?? assert.fail();

  victim?.kill("powerCut");
  await run(25 * SECOND_MS);

  const ages = ids
    .flatMap((id) => reader.use(roomsFeature).readingsOf(id))
    .map((reading) => reading.ageMs);
  assert.equal(ages.filter((ageMs) => ageMs < 25 * SECOND_MS).length, ids.length, `${ages}`);
  assert.deepEqual(freshCounts(Infinity), [SENSORS, SENSORS, SENSORS]);
});

test("after all Pis restart, all values are back within 20 s and stay fresh", async (context) => {
  const { office, run, freshCounts } = await sensorOffice(context);

  for (const pi of office.pis) pi.kill("powerCut");
  for (const pi of office.pis) await pi.start();
  await run(20 * SECOND_MS);

  const allFresh = office.pis.map(() => SENSORS);
  assert.deepEqual(freshCounts(20 * SECOND_MS), allFresh);
  for (let step = 0; step < 30; step++) {
    await run(5 * SECOND_MS);
    assert.deepEqual(freshCounts(Infinity), allFresh);
  }
});

test("the Pi of an MQTT lamp is the first listener of the sensors in its room", async (context) => {
  const { office, run } = await sensorOffice(context);
  const listenersAt = (pi: MemoryPi) =>
    pi.use(devicesFeature).pisOf(officeDevices(pi.context.replica).get("air-1") ?? assert.fail());

  for (const pi of office.pis) {
    const lamp = { platform: "mqtt_switch", discovery_id: "lamp", entity: "switch", kind: "light" };
    await pi.change([
      deviceTable.change("lamp", { ...lamp, name: "Lamp", room: "room-1", pi: pi.host.id }),
    ]);
    await run(3 * SECOND_MS);

    assert.deepEqual(
      office.pis.map((observer) => listenersAt(observer)[0]),
      office.pis.map(() => pi.host.id),
    );
  }

  // Closing the lamp needs virtual time, which no longer passes when the test ends.
  await office.pis[0]?.change([deviceTable.change("lamp")]);
  await run(MINUTE_MS);
});

for (const [kind, least, most] of [
  ["light", 5, 13],
  ["heating", 13, 18],
] as const) {
  test(`another Pi takes over a plug for ${kind} ${least} to ${most} s after a power cut`, async (context) => {
    const office = new MemoryOffice(context);
    office.addPlug("192.0.2.50", "shelly-plus");
    const actuators = [
      { platform: "shelly", id: "plug", name: "plug", kind, address: "192.0.2.50" },
    ];
    const victim = await office.add("a", "lab", JSON.stringify({ actuators }));
    const others = [await office.add("b", "hall"), await office.add("c", "shed")];
    await office.run(MINUTE_MS);
    const hasTakenOver = ({ context: { replica, self } }: MemoryPi) =>
      actuatorTable.get(replica, self, "plug") !== undefined;

    victim.kill("powerCut");
    let seconds = 0;
    for (; !others.some(hasTakenOver) && seconds < 60; seconds++) await office.run(SECOND_MS);

    assert.ok(seconds >= least && seconds <= most, `${seconds} s`);
  });
}
