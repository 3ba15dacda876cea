// Checks that the pages for managing the office agree with each other, and that they don't claim
// that a list is empty while they are still loading.

import assert from "node:assert/strict";
import test from "node:test";
import type { DeviceDocument } from "#office/devices/schemas";
import { AS_ADMINISTRATOR } from "../support/api-harness.ts";
import { skip, tableRow } from "./chromium.ts";
import { serveDashboard, startOffice } from "./served-office.ts";
import { browser } from "./shared-browser.ts";

test("every page that shows a device gives the same status and values, once", {
  skip,
}, async (context) => {
  const [hall, lab] = await startOffice(context, ["hall", "lab"]);
  assert.ok(lab);
  const names = ["near", "far", "silent", "unheard"];
  await hall.addDevices({
    sensors: names.map((id) => ({ id, name: `Sensor ${id}`, platform: "push" })),
  });
  await hall.office.run(5_000);
  hall.measure(21, { sensor: "near" });
  // Like the readings of an MQTT or Bluetooth sensor, this one arrives at another Pi.
  const labApi = await serveDashboard(context, lab);
  await fetch(`http://127.0.0.1:${labApi.port}/v1/readings`, {
    method: "POST",
    headers: { ...AS_ADMINISTRATOR, "content-type": "application/json" },
    body: JSON.stringify({ sensor: "far", kind: "temperature", value: 22 }),
  });
  hall.measureAll({ temperature: 23 }, { sensor: "silent", everyMs: 10_000, ageMs: 335_000 });
  await hall.office.run(5_000);

  const origin = `http://127.0.0.1:${(await serveDashboard(context, hall)).port}`;
  const page = await browser.newPage({ locale: "en-GB" });
  context.after(() => page.close());
  const open = async (hash: string) => {
    await page.goto("about:blank");
    await page.goto(`${origin}/${hash}`);
  };
  const expected: Record<string, readonly [status: string, values: string]> = {
    near: ["Working", "Temperature:\u00a021.0\u00a0°C"],
    far: ["Working", "Temperature:\u00a022.0\u00a0°C"],
    silent: ["Stale readings", ""],
    unheard: ["Waiting for the first reading", ""],
  };

  const devices = (await (await fetch(`${origin}/v1/devices`)).json()) as DeviceDocument[];
  assert.equal(devices.length, names.length);
  for (const { id, name, node, room } of devices) {
    for (const hash of ["#/devices", `#/pis/${node}`, `#/room/${room}`]) {
      await open(hash);
      const cells = tableRow(page, name).locator("td:has(.status), td:has(.status) + td");
      await cells.first().waitFor({ state: "attached" });
      assert.deepEqual(await cells.allTextContents(), expected[id], `${name} on ${hash}`);
    }

    await open(`#/devices/${id}`);
    assert.equal(await page.locator(".page-summary").textContent(), expected[id]?.[0]);
    assert.equal(await page.getByText("No current readings").count(), 0);
  }
});

test("no list looks empty or locked while the user's rights are loading", {
  skip,
}, async (context) => {
  const [pi] = await startOffice(context);
  const { port } = await serveDashboard(context, pi);

  for (const hash of ["#/people", "#/network", "#/settings/access"]) {
    const page = await browser.newPage({ locale: "en-GB" });
    context.after(() => page.close());
    await page.route("**/v1/access", () => {});
    await page.goto(`http://127.0.0.1:${port}/${hash}`);

    await page.locator("main h2").waitFor();
    assert.equal(await page.locator("main .loading").count(), 1, hash);
    assert.equal(await page.locator("main .empty, main button:text('Sign in')").count(), 0, hash);
  }
});
