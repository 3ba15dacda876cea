// Ten real failures in the guide's office. With WATERCOOLER_SHOTS it saves the first page of each.

import assert from "node:assert/strict";
import { once } from "node:events";
import test from "node:test";
import { calendarTable } from "#office/calendars/tables";
import { deviceTable } from "#office/devices/tables";
import { thermostatTable } from "#office/rooms/targets/tables";
import { ALL_HOURS } from "../office/report/ask-report.ts";
import type { DeviceLists } from "../support/devices.ts";
import { GuideOffice, guideOfficeMissing } from "../support/guide-office.ts";
import { screenshot } from "./chromium.ts";

const NOBODY = "10.77.0.99";
/** Longer than any failure here needs to be noticed. */
const NOTICED_MS_MAX = 240_000;

const MEASURE_MS = 30_000;

const FALSE_ANSWER = `
  const mdns = require("multicast-dns")();
  const answer = { name: "watercooler.local", type: "A", ttl: 120, data: "${NOBODY}" };
  mdns.respond({ answers: [answer] }, () => mdns.destroy());
`;

test("the first page shows ten failures without a tap, and only while they last", {
  skip: guideOfficeMissing(),
}, async (context) => {
  const office = await GuideOffice.start();
  context.after(() => office.remove());
  const [first = assert.fail(), second = assert.fail(), third = assert.fail()] = office.pis;
  const { page } = await office.open(`http://${first.address}/`);
  const measure = () => {
    for (const pi of office.working) pi.push(20);
  };
  const measuring = setInterval(measure, MEASURE_MS);
  context.after(() => clearInterval(measuring));
  page.setDefaultTimeout(NOTICED_MS_MAX);

  const headline = (text: string) => page.locator(".glance").getByText(text);
  const shows = async (name: string, text: string) => {
    await headline(text).waitFor();
    await page.locator(".problem-badge").waitFor();
    assert.equal(await headline("All rooms are fine").count(), 0);
    await screenshot(page, `failure-${name}`);
  };
  const ends = (text: string) => headline(text).waitFor({ state: "detached" });
  const showsDevice = async (id: string, lists: DeviceLists, text: string) => {
    await first.change(second.devices(lists));
    await shows(id, text);
    await first.change([deviceTable.change(id)]);
    await ends(text);
  };
  await headline("All rooms are fine").waitFor();

  const plug = { platform: "shelly", name: "Lamp", id: "plug", kind: "light", address: NOBODY };
  await showsDevice("plug", { actuators: [plug] }, "Lamp");

  const heater = { ...plug, name: "Heater", id: "heater", kind: "heating", room: "lab" };
  await first.change([
    ...second.devices({ actuators: [heater] }),
    thermostatTable.change({ room: "lab", field: "mode" }, "heat"),
  ]);
  await shows("heater", "The thermostat in Lab is paused");
  await first.change([deviceTable.change("heater")]);
  await ends("The thermostat in Lab is paused");

  const chip = { platform: "bme280", name: "Climate", id: "chip" };
  await showsDevice("chip", { sensors: [chip] }, "Climate");

  await first.change([calendarTable.change({ room: "room-1" }, `https://${NOBODY}/room.ics`)]);
  await shows("calendar", "Bookings for Room 1 may be out of date");
  await first.change([calendarTable.change({ room: "room-1" }, undefined)]);
  await ends("Bookings for Room 1 may be out of date");

  await first.setOffice({ mqtt: { url: `mqtt://${first.address}:1883` } });
  const zigbee = { platform: "mqtt_sensor", name: "Motion", id: "broker", discovery_id: "motion" };
  await first.change(second.devices({ sensors: [zigbee] }));
  await shows("broker", "MQTT broker");
  await first.setOffice({ mqtt: null });
  await first.change([deviceTable.change("broker")]);
  await ends("MQTT broker");

  await first.setOffice({ week: ALL_HOURS });
  const air = (value: number) =>
    first.send("POST", "/v1/readings", { sensor: "box", kind: "co2", value }).status;
  assert.equal(air(1_600), "202");
  await headline("Room 0 is stuffy").waitFor();
  assert.equal(await headline("All rooms are fine").count(), 0);
  assert.equal(air(500), "202");
  await ends("Room 0 is stuffy");

  await third.kill("SIGTERM");
  await shows("stopped", "pi-2 was stopped");
  await office.startAgain(third);
  await ends("pi-2 was stopped");

  await office.kill(second);
  await shows("dead", "pi-1 is offline");
  await office.startAgain(second);
  await ends("pi-1 is offline");

  const reconnect = office.cutOff(first);
  await shows("cut", "pi-0 can't reach other Pis");
  reconnect();
  await ends("pi-0 can't reach other Pis");

  await once(office.runOnLaptop(FALSE_ANSWER), "exit");
  await shows("name", "Another host is using the office's address");
});
