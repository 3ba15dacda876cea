// In each test, someone else saves through the API while a form is open in the browser.

import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Browser, Page } from "playwright-core";
import { mappingOf, type Values } from "#base/settings/values";
import type { TokenHolder } from "../support/administrator.ts";
import { RealOffice } from "../support/real-office.ts";
import { WAIT_MS_MAX } from "../support/until.ts";
import { chooseAction, launch, skip, waitForText } from "./chromium.ts";
import { inspect } from "./inspect.ts";
import { editRoom } from "./room-page.ts";
import { openSignedIn } from "./sign-in.ts";

const HEATER = "/v1/devices/heater";

const office = new RealOffice();
let api: string;
let colleague: TokenHolder;
let browser: Browser | undefined;
let page: Page;

before(async () => {
  if (skip) return;

  const [pi] = await office.add({ name: "lab-pi" });
  await pi.up();
  api = pi.api ?? "";
  colleague = await office.addAdministrator();
  const plug = { platform: "tasmota", name: "Heater", kind: "heating", address: "127.0.0.1:9" };
  await colleague.send(api, "PUT", HEATER, plug);

  browser = await launch();
  page = await browser.newPage({ locale: "en-GB" });
  page.setDefaultTimeout(WAIT_MS_MAX);
  await openSignedIn(page, api, colleague);
});
after(async () => {
  await browser?.close();
  await office.remove();
});

const read = (path: string) => colleague.send<Values>(api, "GET", path);
const patch = (path: string, body: object) => colleague.send(api, "PATCH", path, body);
const dialog = () => page.getByRole("dialog", { name: "Someone else changed this too" });
const field = (label: string) => page.getByLabel(label, { exact: true });
const press = (name: string) => page.getByRole("button", { name, exact: true }).last().click();

/**
 * Saves the form, checks its only conflict, chooses a value, and returns the patch that is sent.
 */
async function saveAndChoose(shown: RegExp, choice: "Their value" | "Your value", name?: string) {
  await press("Save");
  await waitForText(dialog().getByRole("group"), shown);
  await dialog().getByLabel(choice).check();
  if (name) await inspect(page, `conflict-${name}`);

  const saved = page.waitForResponse((reply) => reply.request().method() === "PATCH" && reply.ok());
  await dialog().getByRole("button", { name: "Save" }).click();
  return (await saved).request().postDataJSON();
}

test("both holidays are kept, and Undo only takes back the user's changes", { skip }, async () => {
  await page.goto(`${api}/#/settings/hours`);
  await field("From").fill("2027-03-26");
  await press("Add holiday");
  await field("Friday").uncheck();
  const week = { friday: "09:00-13:00", holidays: ["2027-08-02..2027-08-22"] };
  await patch("/v1/settings", { week });

  await press("Save");
  await press("Keep editing");
  await page.getByText("Save again to compare the values.").waitFor();
  const sent = await saveAndChoose(/Friday.*13:00.*closed/i, "Your value", "settings");
  assert.deepEqual(sent.week, { friday: "closed", holidays: ["2027-03-26", ...week.holidays] });

  await press("Undo");
  await page.getByText("Your change was undone.").waitFor();
  assert.deepEqual(mappingOf((await read("/v1/settings")).values).week, week);
});

test("a conflict shows a rule as a sentence, even if it was deleted", { skip }, async () => {
  await page.goto(`${api}/#/settings/rules`);
  await page.locator(".item > summary", { hasText: "Open a window." }).click();
  await page.locator("[id='rules.stuffy.above']").fill("800");
  await patch("/v1/settings", { rules: { stuffy: null } });

  await saveAndChoose(/Removed.*above 800/, "Your value", "rule");
  assert.equal(mappingOf((await read("/v1/rules/stuffy")).rule).above, 800);
});

test("a room's hours are merged day by day", { skip }, async () => {
  await page.goto(`${api}/#/room/lab`);
  await page.getByText("Change this room's hours").click();
  await field("Monday").uncheck();
  await field("Tuesday").uncheck();
  await patch("/v1/thermostats/lab", { hours: { monday: "10:00-12:00", thursday: "closed" } });

  const sent = await saveAndChoose(/Monday.*12:00.*closed/i, "Their value");
  assert.deepEqual(sent, { hours: { tuesday: "closed" } });
  await page.getByText("Change this room's hours").click();
});

test("a room keeps the other person's name, and gets the user's floor", { skip }, async () => {
  await page.goto(`${api}/#/room/lab`);
  await editRoom(page);
  await field("Name").fill("Workshop");
  await field("Floor").fill("2");
  await patch("/v1/rooms/lab", { name: "Studio", building: "North" });

  assert.deepEqual(await saveAndChoose(/Name.*Studio.*Workshop/, "Their value"), { floor: "2" });
});

test("a device's name and settings show the other value", { skip }, async () => {
  await page.goto(`${api}/#/devices/heater`);
  await page.getByText("Pi and configuration").waitFor();
  await chooseAction(page, "Rename");
  await field("Name").fill("Stove");
  await patch(HEATER, { name: "Radiator" });
  assert.deepEqual(await saveAndChoose(/Radiator.*Stove/, "Your value"), { name: "Stove" });

  await page.getByText("Pi and configuration").click();
  await field("Address").fill("127.0.0.1:7");
  await patch(HEATER, { address: "127.0.0.1:8", max_run_time: "30min" });
  assert.deepEqual(await saveAndChoose(/Address.*:8.*:7/, "Your value"), {
    address: "127.0.0.1:7",
  });
});

test("renaming a host doesn't stop someone else from watching it", { skip }, async () => {
  const path = "/v1/network/3c:2a:f4:01:02:03";
  await patch(path, { name: "Printer" });
  await page.goto(`${api}/#/network`);
  await press("Actions for Printer");
  await press("Name and alerts");
  await field("Host name").fill("Plotter");
  await patch(path, { name: "Copier", watched: true });

  assert.deepEqual(await saveAndChoose(/Copier.*Plotter/, "Your value"), { name: "Plotter" });
});

test("renaming a Pi doesn't move it back to its former room", { skip }, async () => {
  const { id } = await read("/v1/nodes/self/status");
  await page.goto(`${api}/#/pis/${id}`);
  await chooseAction(page, "Change name or room");
  await field("Name").fill("desk-pi");
  await patch(`/v1/nodes/${id}`, { name: "door-pi", room: "Hall" });

  assert.deepEqual(await saveAndChoose(/door-pi.*desk-pi/, "Your value", "pi"), {
    name: "desk-pi",
  });
});

test("comfort limits are entered in °F, and merged one by one", { skip }, async () => {
  await colleague.send(api, "POST", "/v1/rooms", { name: "Archive" });
  await patch("/v1/settings", { office: { temperature_unit: "F" } });
  await page.goto(`${api}/#/settings/hours`);
  await page.reload();
  await page.locator("summary", { hasText: "Comfort range" }).click();
  await field("Too warm above").fill("86");
  await patch("/v1/settings", { comfort_range: { temperature_high: 26 } });
  const sent = await saveAndChoose(/Too warm above.*78\.8.*86/, "Your value");
  assert.deepEqual(sent, { comfort_range: { temperature_high: 30 } });
  await inspect(page, "comfort-office");

  await page.goto(`${api}/#/room/archive`);
  await editRoom(page);
  await page.locator("summary", { hasText: "Comfort range" }).click();
  await page.getByPlaceholder("86").waitFor();
  await field("Too cold below").fill("90");
  await press("Save");
  await page.getByText("must be below its upper limit").waitFor();

  await field("Too cold below").fill("50");
  await inspect(page, "comfort-room");
  await patch("/v1/rooms/archive", { comfort_range: { temperature_low: 15, co2_high: 900 } });
  await saveAndChoose(/Too cold below.*59.*50/, "Your value");
  const { comfort_range } = await read("/v1/rooms/archive");
  assert.deepEqual(comfort_range, { temperature_low: 10, co2_high: 900 });
});
