import { LimitedLog } from "#base/limited-log";
import type { Log } from "#base/log";
import { SeededRandom } from "#base/random";
import type { Reading } from "#base/readings/reading";
import type { Sensor } from "#firmware-bridge/sensors/sensor";
import { createSensor } from "#firmware-bridge/sensors/sensors";
import { MemoryDevice } from "../../support/fakes/byte-stream.ts";
import { sentenceOfHealth } from "../../support/problems.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";

/** A clock, the program's log, and the lines that it wrote. */
export function machine() {
  const fixture = new Fixture();
  const lines: string[] = [];
  const written: Log = {
    write: (_level, message, fields) => lines.push(`${message} ${JSON.stringify(fields)}`),
  };
  const log = new LimitedLog(written, fixture.timers);
  const { clock, timers } = fixture;
  return { fixture, lines, deps: { clock, timers, log, random: new SeededRandom(1) } };
}

export async function serialBox() {
  const { fixture, lines, deps } = machine();
  const device = new MemoryDevice();
  const sensor = await createSensor(
    {
      platform: "serial",
      name: "box",
      path: "/dev/none",
      baud: 9_600,
      mounted_on: "window",
      updateIntervalMs: 10_000,
      filters: {},
    },
    { ...deps, openSerial: () => device.open },
  );

  const readings: Reading[] = [];
  sensor.start((reading) => readings.push(reading));
  await fixture.pass(10);
  const values = () => readings.map(({ sensor: name, kind, value }) => [name, kind, value]);
  return { fixture, lines, device, sensor, values };
}

export const errorOf = (sensor: Sensor) => sentenceOfHealth(sensor.health());
