import assert from "node:assert/strict";
import test from "node:test";
import { roomKey } from "#base/text/room-name";
import { SECOND_MS } from "#base/time/time";
import { roomChange } from "#office/rooms/changes";
import { AS_ADMINISTRATOR, serve } from "../../support/api-harness.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { launch, skip } from "../chromium.ts";
import { staticDir } from "../six-rooms.ts";
import { Inspector } from "./inspector.ts";
import { SCREENS } from "./tour.ts";

const ROOMS = ["Library", "Meeting room", "Reception", "Kitchen", "Workshop"];

test("empty rooms fit on the floor plan on a phone, and link to adding their first device", {
  skip,
}, async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  await office.run(20 * SECOND_MS);
  await pi.change(ROOMS.map((name) => roomChange({ room: roomKey(name) }, { name })));
  await pi.call("POST /v1/devices", { platform: "push", name: "Shelf", room: "Library" });
  const { port } = await serve(context, { pi, staticDir });

  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({
    viewport: SCREENS.phone,
    locale: "en-GB",
    extraHTTPHeaders: AS_ADMINISTRATOR,
  });
  const tab = await Inspector.of(page);

  await tab.load(`http://127.0.0.1:${port}/#/?view=plan`);
  await page.getByRole("button", { name: "Edit plan" }).click();
  assert.deepEqual(await tab.layoutFaults(ROOMS), []);

  await page.getByRole("radio", { name: "Cards" }).check();
  const library = page.locator(".room", { hasText: "Library" });
  await library.getByText("Waiting for Shelf").waitFor();
  assert.equal(await library.getByText("Connect a device").count(), 0);
  assert.equal(await page.getByText("Connect a sensor").count(), 0);

  const card = page.locator(".room", { hasText: "Meeting room" });
  await card.getByRole("link", { name: "Connect a device" }).click();
  await page.getByRole("link", { name: "Plug or relay" }).click();
  await page.getByRole("link", { name: "Relay on a Pi" }).click();
  assert.equal(await page.getByLabel("Room", { exact: true }).inputValue(), "Meeting room");
});
