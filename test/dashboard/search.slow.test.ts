import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Browser } from "playwright-core";
import { fault } from "#base/problems/fault";
import type { NodeView } from "#office/nodes/nodes";
import { problemAt } from "#office/nodes/problems";
import type { PersonDocument } from "#office/people/schemas";
import type { FullRoomView } from "#office/rooms/views";
import { FakeOffice, idOf, node, reading } from "../support/api-fake-office.ts";
import { serveFake } from "../support/api-harness.ts";
import { inRepository } from "../support/repository.ts";
import { accessibilityIssues, launch, PHONE, screenshot, skip, waitForText } from "./chromium.ts";

const ROOMS = 300;
const FLOORS = 6;
const PEOPLE = ["Ana Sousa", "José Silva", "Zoë Ek"];

/** Six floors with 50 rooms each. The Pi of one room is offline. */
class TallOffice extends FakeOffice {
  degrees = 21.5;
  override nodeList: readonly NodeView[] = Array.from({ length: 200 }, (_, at) =>
    node(at + 1, `office-${at + 1}-pi`, {
      room: `office-${at + 1}`,
      ...(at === 76 && { state: "lost" as const }),
    }),
  );
  override problemList = this.nodeList
    .filter(({ state }) => state === "lost")
    .map((pi) => problemAt(pi, fault("pi-lost")));
  override people = {
    subnets: () => [],
    list: (): readonly PersonDocument[] =>
      PEOPLE.map((person) => ({ person, in: true, since: null, devices: [] })),
  };

  override rooms(): readonly FullRoomView[] {
    return Array.from({ length: ROOMS }, (_, at) => {
      const room = `office-${at + 1}`;
      return {
        room,
        name: at === 211 ? "Sala de reuniões" : undefined,
        floor: String(Math.floor((at * FLOORS) / ROOMS) + 1),
        readings: [
          reading({ kind: "temperature", room, value: this.degrees, node: idOf((at % 200) + 1) }),
        ],
        targets: [],
        motion: undefined,
        count: undefined,
        advice: [],
        calendar: undefined,
        followedTargets: [],
      };
    });
  }
}

let browser: Browser | undefined;
before(async () => {
  if (skip === false) browser = await launch();
});
after(() => browser?.close());

test("any of 300 rooms, a person and a faulty Pi are found with a few keys", {
  skip,
}, async (context) => {
  assert.ok(browser);
  const staticDir = inRepository("dist/dashboard");
  const { port } = await serveFake(context, { office: new TallOffice(), staticDir });
  const page = await browser.newPage();
  context.after(() => page.close());
  await page.goto(`http://127.0.0.1:${port}/`);
  await page.getByRole("combobox", { name: "Floors" }).waitFor();
  const results = page.getByRole("dialog").getByRole("option");
  await screenshot(page, "floors");

  await page.keyboard.press("/");
  assert.match((await results.first().textContent()) ?? "", /office-77-pi.*Lost contact/);
  await screenshot(page, "search");
  assert.deepEqual(await accessibilityIssues(page), []);
  await page.keyboard.type("reunioes");
  assert.match((await results.first().textContent()) ?? "", /Sala de reuniões.*Floor 5/);
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Sala de reuniões" }).waitFor();

  await page.keyboard.press("/");
  await page.keyboard.type("jose");
  assert.match((await results.first().textContent()) ?? "", /José Silva/);
  await page.keyboard.press("Escape");
  assert.equal(await results.count(), 0);

  await page.setViewportSize(PHONE);
  await page.getByRole("button", { name: "Search" }).click();
  await page.keyboard.type("ofice 77 pi");
  await screenshot(page, "search-phone");
  await results.first().click();
  await waitForText(page.locator(".pi-page"), /office-77-pi.*Lost contact.*check its power/);
  await page.getByRole("link", { name: "All Pis" }).click();
  await page.getByRole("heading", { name: "Needs attention" }).waitFor();
  await waitForText(page.locator(".pis li").first(), /office-77-pi.*Lost contact/);
  await screenshot(page, "attention-phone");
});

test("a room has its newest value when somebody scrolls to it or opens it", {
  skip,
}, async (context) => {
  assert.ok(browser);
  const office = new TallOffice();
  const { port } = await serveFake(context, {
    office,
    staticDir: inRepository("dist/dashboard"),
  });
  const page = await browser.newPage();
  context.after(() => page.close());
  await page.goto(`http://127.0.0.1:${port}/`);
  const cards = page.locator("li.room");
  await cards.nth(ROOMS - 1).waitFor({ state: "attached" });
  // The node sends all rooms until it has heard which of them the page shows.
  let newest = "";
  do {
    office.degrees += 0.1;
    assert.ok(office.degrees < 30, "the page keeps getting the rooms that it does not show");
    newest = office.degrees.toFixed(1);
    office.changed("rooms");
    await cards.first().getByText(newest).waitFor();
  } while ((await cards.last().textContent())?.includes(newest));
  await cards.last().scrollIntoViewIfNeeded();
  await cards.last().getByText(newest).waitFor();
  await page.goto(`http://127.0.0.1:${port}/#/room/office-150`);
  await cards.first().waitFor({ state: "detached" });
  await page.getByText(newest).first().waitFor();
});
