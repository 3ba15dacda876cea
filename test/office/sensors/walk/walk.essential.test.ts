// Puts every way in through the same situations, and expects the same outcome from each.
// `../every-way-in.slow.test.ts` compares how the ways that carry text understand a line.

import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import { PLATFORM_LIST } from "#firmware-bridge/sensors/drivers/catalogue";
import { addressOf } from "#test/support/fakes/radio";
import { zigbeeId } from "#test/support/fakes/zigbee";
import { type Lab, startLab } from "./lab.ts";
import { type Ability, WAYS } from "./ways.ts";

/** A DS18B20 reports -127 when it is disconnected, and 85 when it has lost power. */
const BAD_TEMPERATURES = [-127, 85, 3_000, null, "ovf", "NaN", "", "21 ppm", true, [], {}];
const WET = '{"kind":"leak","value":true}';
const LEAKS_AMONG_BAD_TEXT = [
  ["Leak: 1, Temp: ovf"],
  ["Temp: nan, Leak: 1"],
  ["Temp: 85, Humidity: 300 %, Leak: 1"],
  ['{"sound":41,"radon":3,"leak":true}'],
  [WET, '{"kind":"temperature","value":null}'],
  ['{"kind":"temperature","value":21,"unit":"parsec"}', WET],
  ['{"kind":"temperature","value":21,"at":"teatime"}', WET],
  ['{"kind":"temperature","value":21,"at":"2001-01-01T00:00:00Z"}', WET],
  ['{"kind":"temperature","value":21,"at":"2099-01-01T00:00:00Z"}', WET],
  ['{"kind":"co2","value":600,"sensor":"unknown"}', WET],
  [`[${WET},{"kind":"temperature","value":null}]`],
  ['{"kind":"leak","value":true,"att":"2025-12-01T09:00:00Z"}'],
  ['{"kind":"temperature","value":22.4,"leak":true}'],
  ['{"kind":"temperature","value":{},"leak":true}'],
  ['{"kind":"temperature","leak":true}'],
  ['{"kind":"water-sensor","leak":true}'],
  ['{"kind":"water-sensor","value":3,"leak":true}'],
  ['{"kind":7,"leak":true}'],
  ['{"kind":"leak","value":false,"leak":true}'],
  ['{"kind":"leak","value":true,"unit":5}'],
  ['{"kind":"leak","value":true,"unit":"parsec"}'],
  ['{"kind":"leak","value":true,"passage":"up"}'],
  ['{"kind":"leak","value":true,"passage":"in"}'],
  ['{"line":2,"leak":true}'],
  ['{"line":"Temp: 22.4","leak":true}'],
  ['{"field":2,"unit":5,"leak":true}'],
  ['{"at":true,"simulated":"no","leak":true}'],
  ["Guru Meditation Error", WET],
];
const HEATING = { temperature: 17, sensor: "ok" as const, heater: "on" as const, alerts: [] };

/** Plays a situation for each way that has the abilities that it needs. */
function walk(name: string, needs: readonly Ability[], play: (lab: Lab) => Promise<void>): void {
  test(name, async (context) => {
    for (const way of WAYS) {
      const [reason] = needs.flatMap((ability) => way.lacks[ability] ?? []);
      if (reason) context.diagnostic(`This can't happen with ${way.name}, because ${reason}.`);
      else await context.test(way.name, async (own) => play(await startLab(own, way)));
    }
  });
}

/** Expects the alarm for a leak that was just reported, and then ends the leak. */
async function expectLeak({ office, device, expect }: Lab, sent: unknown, temperature: unknown) {
  await office.run(15 * SECOND_MS);
  await expect({ leak: true, alarms: ["leak"], heater: "off" }, JSON.stringify(sent));

  await device.send({ temperature, leak: false });
  await office.run(15 * SECOND_MS);
  await expect({ leak: false, alarms: [] }, `after ${JSON.stringify(sent)}`);
}

async function expectOverheating({ repeat, expect }: Lab) {
  await repeat(45.1, 9);
  await expect({ temperature: 45.1, sensor: "ok", alarms: ["overheating"] });
}

/** Lets the sensor die, and expects that to be noticed five minutes after its last message. */
async function expectDeathNoticed({ office, device, expect, look }: Lab) {
  await expect(HEATING, "before it dies");
  device.fallSilent?.();
  await office.run(5 * MINUTE_MS - 20 * SECOND_MS);

  await expect({ temperature: "stale", sensor: "failing", heater: "off" });
  assert.equal((await look()).alerts.length, 1);
}

/** Interrupts a sensor that has just reported, and expects its reading to be used afterwards. */
async function expectOutageForgiven(
  { office, repeat, expect, look }: Lab,
  interrupt: () => () => void,
) {
  await repeat(17, 1);
  const repair = interrupt();
  await office.run(150 * SECOND_MS);
  repair();

  for (let step = 0; step < 12; step++) {
    await office.run(10 * SECOND_MS);
    assert.ok(!(await look()).alerts.includes("sensor-silent"), "the sensor is blamed");
  }
  await expect(HEATING, "two minutes later");
  await office.run(8 * MINUTE_MS);
  await expect(HEATING, "ten minutes later");
}

test("every platform of real sensors belongs to a way in", () => {
  const real = PLATFORM_LIST.map(([name]) => name).filter((name) => name !== "simulated");
  assert.deepEqual(new Set(WAYS.flatMap(({ platforms }) => platforms)), new Set(real));
});

walk("a leak is reported beside a thermometer that has never worked", [], async (lab) => {
  for (const temperature of BAD_TEMPERATURES) {
    await lab.device.send({ temperature, leak: true });
    await expectLeak(lab, temperature, temperature);
  }
});

walk("a leak is reported beside a thermometer that has just failed", [], async (lab) => {
  for (const temperature of BAD_TEMPERATURES) {
    await lab.repeat(22.4, 2);
    await lab.device.send({ temperature, leak: true });
    await expectLeak(lab, temperature, 22.4);
  }
});

walk("a leak is reported beside bad text, units, times and sensors", ["text"], async (lab) => {
  await lab.repeat(22.4, 1);
  for (const lines of LEAKS_AMONG_BAD_TEXT) {
    await lab.device.sendLines?.(lines);
    await expectLeak(lab, lines, 22.4);
  }
});

walk("a rise from 22 to 45 °C raises the alarm", [], async (lab) => {
  await lab.repeat(22.4, 1);
  await expectOverheating(lab);
});

walk("a rise from 22 to 45 °C raises the alarm after a restart", [], async (lab) => {
  await lab.repeat(22.4, 1);
  await lab.restart(MINUTE_MS);
  await expectOverheating(lab);
});

walk("a rise from 22 to 45 °C raises the alarm on another Pi", ["failover"], async (lab) => {
  await lab.repeat(22.4, 6);
  lab.sensorPi.kill("powerCut");
  await lab.office.run(MINUTE_MS);
  await expectOverheating(lab);
});

const FORGOTTEN = { temperature: undefined, alarms: [] };

walk("a corrected setting ends its reading's alarm, also after a restart", [], async (lab) => {
  await lab.repeat(22.4, 1);
  await expectOverheating(lab);
  await lab.edit(lab.device.correction);
  await lab.expect(FORGOTTEN, "after the correction");

  await lab.restart(MINUTE_MS);
  await lab.office.run(3 * MINUTE_MS);
  await lab.expect(FORGOTTEN, "after a restart");
});

walk("a corrected setting ends an alarm while the sensor's Pi is off", [], async (lab) => {
  await lab.repeat(22.4, 1);
  await expectOverheating(lab);
  await lab.office.wait(lab.sensorPi.stop());
  await lab.edit(lab.device.correction);
  await lab.expect(FORGOTTEN, "while the Pi is off");

  await lab.sensorPi.start();
  await lab.office.run(3 * MINUTE_MS);
  await lab.expect(FORGOTTEN, "after the Pi has started");
});

walk("a leak survives a rename, a move and a corrected thermometer", [], async (lab) => {
  await lab.device.send({ temperature: 22.4, leak: true });
  await lab.office.run(20 * SECOND_MS);
  await lab.edit({ name: "Basement board", room: "hall" });
  await lab.edit({ room: "lab" });
  await lab.expect({ temperature: 22.4, leak: true, alarms: ["leak"] }, "after a move");

  await lab.edit({ temperature: false });
  await lab.expect({ temperature: undefined, leak: true, alarms: ["leak"] });
});

const OTHER_SOURCES = {
  path: "/dev/ttyACM7",
  topic: "cellar/board",
  discovery_id: zigbeeId(7),
  mac: addressOf(7),
};

walk("a leak survives a change to what the device reads, and a restart", [], async (lab) => {
  await lab.device.send({ temperature: 22.4, leak: true });
  await lab.office.run(20 * SECOND_MS);
  const [settings = {}] = lab.device.sensors;
  const other = Object.entries(OTHER_SOURCES).find(([name]) => name in settings);
  await lab.edit(other ? Object.fromEntries([other]) : lab.device.correction);
  await lab.expect({ leak: true, alarms: ["leak"] }, "after the edit");

  await lab.restart(MINUTE_MS);
  await lab.office.run(3 * MINUTE_MS);
  await lab.expect({ leak: true, alarms: ["leak"] }, "after a restart");
});

walk("a kind that a device no longer sends can be forgotten", ["text"], async (lab) => {
  const sendHumidity = async (count: number) => {
    for (let sent = 0; sent < count; sent++) {
      await lab.device.sendLines?.(['{"humidity":40}']);
      await lab.office.run(MINUTE_MS);
    }
  };
  await lab.heaterPi.call("PATCH /v1/thermostats/lab", { mode: "off" });
  await lab.repeat(22.4, 12);
  await sendHumidity(20);
  await lab.expect({ sensor: "stale", staleKinds: ["temperature"], alerts: ["reading-stale"] });

  const healthy = { sensor: "ok" as const, staleKinds: [], alerts: [] };
  await lab.edit({ temperature: false });
  await lab.expect({ ...healthy, temperature: undefined }, "after the edit");

  await lab.repeat(22.4, 1);
  await sendHumidity(10);
  await lab.expect({ ...healthy, temperature: undefined }, "after the same mistake");
  assert.deepEqual(await lab.heaterPi.call("GET /v1/alerts?room=lab"), []);
});

async function expectPastLeak(lab: Lab, format: (items: readonly object[]) => string[]) {
  const wet = { leak: true, at: lab.timeBefore(3 * HOUR_MS) };
  const dry = { leak: false, at: lab.timeBefore(2 * HOUR_MS) };
  await lab.device.sendLines?.(format([wet, dry]));
  for (let step = 0; step < 50; step++) {
    await lab.office.run(SECOND_MS / 10);
    await lab.expect({ alarms: [] });
  }

  await lab.office.run(3 * MINUTE_MS);
  await lab.expect({ leak: false, alarms: [] });
  const isNear = (time: string, other: string) =>
    Math.abs(Date.parse(time) - Date.parse(other)) <= SECOND_MS;
  const [past = assert.fail("there is no past alert"), ...others] = await lab.listPastLeaks();
  assert.ok(isNear(past.started_at, wet.at), `it began at ${past.started_at}`);
  assert.ok(isNear(past.resolved_at, dry.at), `it ended at ${past.resolved_at}`);
  assert.deepEqual(others, []);
}

walk("a leak in a backlog becomes a past alert with its own times", ["text"], (lab) =>
  expectPastLeak(lab, (items) => items.map((item) => JSON.stringify(item))),
);

walk("a backlog can be one JSON list", ["text"], (lab) =>
  expectPastLeak(lab, (items) => [JSON.stringify(items)]),
);

walk("a backlog neither ends a newer leak nor starts a heater", ["text"], async (lab) => {
  await lab.device.send({ temperature: 22.4, leak: true });
  await lab.office.run(20 * SECOND_MS);

  const times = [3, 2].map((minutes) => lab.timeBefore(minutes * MINUTE_MS));
  await lab.device.sendLines?.(
    times.map((at) => JSON.stringify({ temperature: 19, leak: false, at })),
  );
  await lab.office.run(30 * SECOND_MS);
  await lab.expect({ temperature: 22.4, leak: true, alarms: ["leak"], heater: "off" });
});

walk("a fast clock doesn't let an earlier dry reading end a leak", ["text"], async (lab) => {
  const wet = { leak: true, at: lab.timeBefore(-2 * MINUTE_MS) };
  const dry = { leak: false, at: lab.timeBefore(-MINUTE_MS) };
  for (const items of [
    [wet, dry],
    [dry, wet],
    [dry, { leak: true }],
  ]) {
    await lab.device.sendLines?.([JSON.stringify(items)]);
    await expectLeak(lab, items, 22.4);
  }
});

walk("a sensor that fades and dies stops its heater within five minutes", [], async (lab) => {
  for (let number = 1; number <= 19; number++) {
    if ([12, 15, 17].includes(number)) lab.device.fallSilent?.();
    else await lab.device.send({ temperature: 17 });
    await lab.office.run(20 * SECOND_MS);
  }
  await expectDeathNoticed(lab);
});

walk("a long failure doesn't hide the next one for more than three hours", [], async (lab) => {
  await lab.repeat(17, 19);
  lab.device.fallSilent?.();
  await lab.office.run(7.1 * HOUR_MS);
  await lab.repeat(17, 6);
  await lab.expect({ temperature: 17, sensor: "ok" }, "between the failures");

  lab.device.fallSilent?.();
  await lab.office.run(3 * HOUR_MS + 3 * MINUTE_MS);
  await lab.expect({ temperature: "stale", sensor: "failing", heater: "off" });
  assert.notDeepEqual((await lab.look()).alerts, []);
});

walk("a leak is still reported after a restart", [], async (lab) => {
  await lab.device.send({ temperature: 22.4, leak: true });
  await lab.office.run(MINUTE_MS);
  await lab.restart(MINUTE_MS);
  await expectLeak(lab, "a restart", 22.4);
});

walk("a restart neither erases a sensor's interval nor counts as a pause", [], async (lab) => {
  await lab.repeat(17, 19);
  await lab.restart(20 * MINUTE_MS);
  await lab.repeat(17, 3);
  await expectDeathNoticed(lab);
});

walk("another Pi knows a sensor's interval", ["failover"], async (lab) => {
  await lab.repeat(17, 19);
  lab.sensorPi.kill("powerCut");
  await lab.repeat(17, 5);
  await expectDeathNoticed(lab);
});

walk("an outage of the connection doesn't shorten a reading's life", ["connection"], (lab) =>
  expectOutageForgiven(lab, lab.device.disconnect ?? assert.fail()),
);

walk("an outage between the Pis doesn't shorten a reading's life", [], (lab) =>
  expectOutageForgiven(lab, () => lab.office.partition([lab.sensorPi], [lab.heaterPi])),
);

walk("an outage of the connection doesn't count as a pause", ["connection"], async (lab) => {
  await lab.repeat(17, 19);
  const repair = lab.device.disconnect?.() ?? assert.fail();
  await lab.office.run(20 * MINUTE_MS);
  repair();
  await lab.repeat(17, 6);
  await expectDeathNoticed(lab);
});
