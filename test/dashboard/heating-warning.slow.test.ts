// A heater that would stay on if all Pis failed says so wherever it is set up or shown.

import assert from "node:assert/strict";
import test from "node:test";
import type { DeviceDocument } from "#office/devices/schemas";
import type { SelfDocument } from "#office/status/schemas";
import { OLIVIA } from "../support/administrator.ts";
import { zigbeeId } from "../support/fakes/zigbee.ts";
import { RealOffice } from "../support/real-office.ts";
import { accessibilityIssues, launch, PHONE, screenshot, skip, WALL } from "./chromium.ts";
import { signIn } from "./sign-in.ts";

const LAPTOP = { width: 1_024, height: 700 };
const WARNING = /can't switch itself off/;

test("a plug without a timer warns when it is used for heating", { skip }, async (context) => {
  const office = await RealOffice.start(context, ["hall-pi"]);
  const [hall = assert.fail()] = office.nodes;
  await office.addAdministrator();
  const pi = (await hall.get<SelfDocument>("/v1/nodes/self/status"))?.id;
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({ viewport: PHONE, locale: "en-GB" });
  page.setDefaultTimeout(60_000);

  const warning = page.getByRole("note").filter({ hasText: WARNING }).first();
  const unfold = (text: string) => page.locator("summary", { hasText: text }).first().click();
  const assertWarns = async (name: string) => {
    await warning.waitFor();
    for (const size of [WALL, LAPTOP, PHONE]) {
      await page.setViewportSize(size);
      await screenshot(page, `heating-warning-${name}-${size.width}`);
    }
    assert.deepEqual(await accessibilityIssues(page), []);
  };

  // This Pi has no MQTT broker on which to discover the plug. Everything after the list is real.
  const entity = { discovery_id: zigbeeId(1), entity: "switch" };
  const settings = { platform: "mqtt_switch", name: "Plug", kind: "switch", node: pi, ...entity };
  const json = [
    { id: "plug", node: pi, what: "Plug", where: "MQTT", role: "actuator", settings, values: [] },
  ];
  await page.route("**/v1/discovered-devices*", (route) => route.fulfill({ json }));
  await page.goto(`${hall.api}/#/devices`);
  await signIn(page, OLIVIA.name, OLIVIA.password);
  await unfold("Plug");

  await context.test("the form for a discovered plug", async () => {
    const kind = page.getByLabel("What does it switch?");
    await kind.selectOption("heating");
    await assertWarns("discovered");
    await kind.selectOption("light");
    await warning.waitFor({ state: "detached" });

    await kind.selectOption("heating");
    await page.getByRole("button", { name: "Hall", exact: true }).click();
    await page.getByRole("heading", { name: "Plug", exact: true }).first().waitFor();
  });

  await context.test("the device's page and its settings", async () => {
    await warning.waitFor();
    await unfold("Pi and configuration");
    await page.locator("details.more > summary").click();
    await page.getByText("If all Pis fail, this device stays as it is").waitFor();
    await assertWarns("page");
  });

  await context.test("the API and the command line", async () => {
    const devices = await hall.get<DeviceDocument[]>("/v1/devices");
    const plug = devices?.find(({ name }) => name === "Plug");
    assert.ok(plug?.may_keep_heating);
    assert.match(plug.warning ?? "", WARNING);

    const warningsOf = async (...words: string[]) => (await hall.cli("devices", ...words)).stderr;
    assert.match(await warningsOf("show", plug.id), WARNING);
    assert.doesNotMatch(await warningsOf("set", plug.id, "kind=light"), WARNING);
    assert.match(await warningsOf("add", "mqtt", "topic=heater", "kind=heating"), WARNING);
  });

  await context.test("the form for a new switch, until its URL sets a timer", async () => {
    await page.goto(`${hall.api}/#/devices`);
    for (const name of ["Add a device", "Plug or relay", "HTTP switch"]) {
      await page.getByRole("link", { name }).first().click();
    }
    await page.locator('[id="setting-http.kind"]').selectOption({ label: "Heating" });
    await assertWarns("new");

    await page.getByLabel("URL to switch on").fill("http://127.0.0.1/on?for={seconds}");
    await warning.waitFor({ state: "detached" });
  });
});
