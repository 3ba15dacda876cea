// Checks that all views describe a room's state in the same way, and that its page follows History.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import { sampleTable } from "#office/devices/tables";
import { RealOffice } from "../support/real-office.ts";
import { card, screenshot, skip, tableRow, waitForText } from "./chromium.ts";
import { serveDashboard, startOffice } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openPage } from "./six-rooms.ts";

test("all views show an open window, a stale sensor and a paused thermostat", {
  skip,
}, async (context) => {
  const [pi] = await startOffice(context, ["lab"]);
  await pi.addDevices({
    actuators: [{ platform: "simulated_switch", name: "heater", kind: "heating" }],
  });
  await pi.call("PATCH /v1/thermostats/lab", { mode: "heat" });
  pi.measureAll({ temperature: 19 }, { sensor: "air.a", everyMs: 0, ageMs: 3 * MINUTE_MS });
  pi.measureAll({ humidity: 40 }, { sensor: "air.b", everyMs: 0, ageMs: 9 * MINUTE_MS });
  pi.measureAll({ light: 300 }, { sensor: "lamp" });
  pi.measureAll({ pressure: 1_000 }, { sensor: "barometer" });
  await pi.office.run(1_000);
  sampleTable.delete(pi.context, "barometer");
  pi.measureAll(
    { temperature: 21, co2: 1_500, humidity: 40, sound: 45, contact: 0 },
    { room: "hall" },
  );
  await pi.office.run(5_000);
  const { port } = await serveDashboard(context, pi);
  const { page, problems } = await openPage(browser, context, port);

  await waitForText(card(page, "Hall").locator("dl > div").first(), /Window open/);
  await waitForText(card(page, "Lab"), /°C stale.*Paused/);
  await screenshot(page, "states-cards");

  await page.getByRole("radio", { name: "List" }).check();
  await waitForText(tableRow(page, "Hall"), /Window open/);
  await waitForText(tableRow(page, "Lab"), /stale.*Paused/);

  await page.goto(`http://127.0.0.1:${port}/#/room/lab`);
  await waitForText(page.locator(".room-values"), /No update for (\d)\smin.*No update for \1\smin/);
  await page.getByRole("button", { name: "Pressure No current reading" }).waitFor();

  await page.goto(`http://127.0.0.1:${port}/wall`);
  await waitForText(card(page, "Hall"), /Window open/);
  await waitForText(card(page, "Lab"), /°C stale.*Paused/);
  await screenshot(page, "states-wall");
  assert.deepEqual(problems, []);
});

test("a room's page follows History, and offers every imported kind", { skip }, async (context) => {
  const office = await RealOffice.start(context, ["lab"]);
  const [lab = assert.fail()] = office.nodes;
  const rows = [50, 49, 48].map(
    (hours) => `${new Date(Date.now() - hours * HOUR_MS).toISOString()},Attic,900,45`,
  );
  const file = join(office.folder, "attic.csv");
  writeFileSync(file, ["time,room,co2 (ppm),humidity (%)", ...rows].join("\n"));
  const imported = await lab.cli("history", "import", file, "--yes");
  assert.equal(imported.code, 0, imported.stderr);

  const { page } = await openPage(browser, context, Number(new URL(`${lab.api}/`).port));
  await waitForText(card(page, "Attic"), /No current readings.*In the history: CO₂.*Humidity/);
  await screenshot(page, "imported-card");

  await page.goto(`${lab.api}/#/compare?kind=humidity`);
  await page.locator(".compare").getByRole("link", { name: "Attic" }).click();
  await waitForText(page.locator(".chart-head h3"), /Humidity/);

  await page.getByRole("button", { name: "CO₂" }).click();
  await page.reload();
  await waitForText(page.locator(".chart-head h3"), /CO₂/);
  await page.locator(".chart-area canvas").waitFor();
  assert.ok(await page.getByRole("radio", { name: "7 days" }).isChecked());
  await screenshot(page, "imported-room");
});
