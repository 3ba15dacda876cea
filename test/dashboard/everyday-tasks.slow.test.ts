// Performs five everyday tasks in the large demo. Each task starts on the home page, and may take
// at most three interactions. An interaction is a click, a choice from a list, or typing a text.

import assert from "node:assert/strict";
import test from "node:test";
import type { HostDocument } from "#office/network/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { startLargeDemo } from "../demo/large-demo.ts";
import { until, WAIT_MS_MAX } from "../support/until.ts";
import { openView, skip, tableRow, waitForText } from "./chromium.ts";
import { SCREENS } from "./layout/tour.ts";
import { browser } from "./shared-browser.ts";

const INTERACTIONS_MAX = 3;

test("everyday tasks take at most three interactions in an office of 60 rooms", {
  skip,
}, async (context) => {
  const { url } = await startLargeDemo(context);
  const page = await browser.newPage({ viewport: SCREENS.laptop, locale: "en-GB" });
  context.after(() => page.close());
  page.setDefaultTimeout(WAIT_MS_MAX);
  const rows = page.locator(".data-row");

  const perform = async (...interactions: readonly (() => Promise<unknown>)[]) => {
    assert.ok(interactions.length <= INTERACTIONS_MAX);
    await page.goto(`${url}#/`);
    await until("all rooms are listed", async () => (await rows.count()) === 60);
    for (const interact of interactions) await interact();

    // Move the pointer away, because the rows aren't sorted again while it is over them.
    await page.mouse.move(0, 0);
  };

  await context.test("a user finds a free room on floor 2", async () => {
    await perform(
      () => page.getByRole("combobox", { name: "Floors" }).selectOption("Floor 2"),
      () => page.locator('.counts a[href*="show=free"][href*="floor="]').click(),
    );

    await until("only free rooms of that floor are listed", async () => {
      const rooms = (await (await fetch(`${url}v1/rooms`)).json()) as RoomDocument[];
      const free = rooms.filter(({ floor, state }) => floor === "2" && state === "free");
      const names = await rows.locator(".room-name > a").allTextContents();
      const wanted = free.map(({ name }) => name);
      return names.length > 0 && names.sort().join() === wanted.sort().join();
    });
  });

  await context.test("a user finds the warmest room", async () => {
    await perform(() => page.getByRole("button", { name: "Temperature" }).click());

    await waitForText(rows.first(), /Server room/);
  });

  await context.test("a user sees whether the heating ran last night", async () => {
    await perform(
      () => page.getByRole("searchbox").fill("oslo"),
      () => page.getByRole("link", { name: "Oslo", exact: true }).click(),
    );

    await waitForText(page.locator(".band-heating"), /(Ran for .*|Didn't run) last night/);
  });

  await context.test("a user finds a host's IP address by its name", async () => {
    let printer: HostDocument | undefined;
    await until("the Pis know the printer", async () => {
      const reply = await fetch(`${url}v1/network?name=printer`);
      [printer] = (await reply.json()) as HostDocument[];
      return Boolean(printer?.ip);
    });

    await perform(
      () => openView(page, "Network"),
      () => page.getByRole("searchbox", { name: "Name, address or vendor" }).fill("printer"),
    );

    await until("few hosts are left", async () => (await rows.count()) < 10);
    await waitForText(tableRow(page, printer?.ip ?? "").first(), /printer/i);
  });

  await context.test("a user finds the devices with a low battery", async () => {
    await perform(
      () => openView(page, "Devices"),
      () => page.getByRole("link", { name: /^Low battery/ }).click(),
    );

    await until("the four windows are listed", async () => {
      const texts = await rows.allInnerTexts();
      return texts.length === 4 && texts.every((text) => /window/.test(text));
    });
  });
});
