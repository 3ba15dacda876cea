import assert from "node:assert/strict";
import test from "node:test";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { AlertDocument } from "#office/alerts/schemas";
import type { ReadingDocument } from "#office/rooms/schemas";
import { labWithThermometer, ZIGBEE } from "./thermometer-office.ts";

const WEEKEND_MS = 2 * DAY_MS + 15 * HOUR_MS;
const SENDERS = {
  "over HTTP": { platform: "push" },
  "over MQTT": { platform: "mqtt_sensor", topic: "lab/air" },
};

for (const [way, settings] of Object.entries(SENDERS)) {
  test(`an interval of three days suits a script that rests at weekends, ${way}`, async (context) => {
    const { office, lab } = await labWithThermometer(context, {
      ...settings,
      update_interval: "3d",
    });
    for (let count = 0; count < 12; count++) {
      const body = { sensor: "air", temperature: 22 };
      if ("topic" in settings) office.broker.publish(settings.topic, '{"temperature":22}');
      else await lab.call("POST /v1/readings", body);
      await office.run(MINUTE_MS);
    }

    // Nothing waits for a promise while the script rests, so whole hours can pass in one step.
    for (let restedMs = 0; restedMs < WEEKEND_MS; restedMs += HOUR_MS) {
      office.world.run(HOUR_MS - SECOND_MS);
      await office.run(SECOND_MS);
    }
    const [reading] = await lab.call<ReadingDocument[]>("GET /v1/readings?device=air");
    const alerts = await lab.call<AlertDocument[]>("GET /v1/alerts?room=lab");
    assert.deepEqual([reading?.stale, alerts.map(({ type }) => type)], [false, []]);
  });
}

test("a wireless reading keeps its age when a partition ends", async (context) => {
  const { office, lab, zigbee, heater } = await labWithThermometer(context, ZIGBEE, 2);
  zigbee.report({ temperature: 17 });
  await office.run(MINUTE_MS);
  const heal = office.partition([lab], office.pis.slice(1));
  await office.run(199 * MINUTE_MS);
  heal();
  await office.run(7 * MINUTE_MS);

  for (const pi of office.pis) {
    const [reading] = await pi.call<ReadingDocument[]>("GET /v1/readings?device=air");
    assert.deepEqual([Math.round((reading?.age_s ?? 0) / 60), reading?.stale], [207, true]);
  }
  assert.equal(heater().state, "off");
});
