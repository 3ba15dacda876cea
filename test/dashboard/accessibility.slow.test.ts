import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Browser } from "playwright-core";
import { english } from "../../src/dashboard/texts/english.ts";
import { portuguese } from "../../src/dashboard/texts/portuguese.ts";
import type { HistoryQuery } from "../../src/office/history/charts.ts";
import { reading } from "../support/api-fake-office.ts";
import { serveFake } from "../support/api-harness.ts";
import { BookedOffice } from "./booked-office.ts";
import {
  accessibilityIssues,
  card,
  launch,
  openView,
  PHONE,
  screenshot,
  skip,
  WALL,
  waitForText,
} from "./chromium.ts";
import { fakeReport, serveReports } from "./fake-report.ts";
import { openPage, sixRoomOffice, staticDir } from "./six-rooms.ts";

/** More than the page has, to end the loop. */
const FOCUS_STOPS_MAX = 60;

let browser: Browser | undefined;
before(async () => {
  if (skip === false) browser = await launch();
});
after(() => browser?.close());

/** History for the charts. */
const history = {
  chart: async (ask: HistoryQuery) => {
    const steps = Math.floor((ask.toMs - ask.fromMs) / ask.stepMs);
    const points = Array.from({ length: steps }, (_, at) => {
      const mean = 21 + Math.sin(at / 9);
      return { atMs: ask.fromMs + at * ask.stepMs, mean, min: mean - 0.2, max: mean + 0.2 };
    });
    return { ...ask, points };
  },
};

const LONG_NAMES = ["meeting-room-pi", "open-space-east-pi", "second-floor-wc-pi"];

const VARIANTS = [
  { colorScheme: "light", viewport: WALL, locale: "en-GB", texts: english },
  { colorScheme: "dark", viewport: PHONE, locale: "pt-PT", texts: portuguese },
] as const;

for (const { colorScheme, viewport, locale, texts } of VARIANTS) {
  const title = `all views are accessible, with ${colorScheme} colours in ${locale}`;
  test(title, { skip }, async (context) => {
    const office = Object.assign(sixRoomOffice(), { history });
    office.nodeList = office.nodeList.map((node, index) => ({
      ...node,
      name: LONG_NAMES[index - 1] ?? node.name,
    }));
    const { port, stop } = await serveFake(context, { office, staticDir });
    const options = { colorScheme, viewport, locale, reducedMotion: "reduce" } as const;
    const { page } = await openPage(browser, context, port, options);
    await waitForText(card(page, "Kitchen"), /21[.,]5 °C/);
    await serveReports(page, [{ ...fakeReport(0), progress: 0.5 }, fakeReport(6)]);
    for (const view of ["office", "people", "report", "devices", "pis", "setup"] as const) {
      await openView(page, texts.tabs[view]);
      if (view === "report") await page.locator(".by-room").waitFor();
      if (view === "pis") await page.getByText(texts.details).click();
      assert.deepEqual(await accessibilityIssues(page), [], view);
      const wide = await page.evaluate("document.documentElement.scrollWidth");
      assert.ok(Number(wide) <= viewport.width, `${view} is ${wide} px wide`);
      await screenshot(page, `${colorScheme}-${view}`);
    }
    const lastTab = await page.locator("header nav a").last().boundingBox();
    assert.ok(lastTab && lastTab.x + lastTab.width <= viewport.width, "all tabs fit");
    await openView(page, texts.tabs.pis);
    await page.getByRole("link", { name: "boardroom-pi", exact: true }).click();
    await page.getByRole("button", { name: texts.renamePi }).click();
    await page.locator(".rename input:focus").waitFor();
    assert.deepEqual(await accessibilityIssues(page), [], "a Pi");
    await openView(page, texts.tabs.office);
    await card(page, "Kitchen").getByRole("link", { name: "Kitchen" }).click();
    await page.locator(".chart canvas").waitFor();
    const chart = await page.locator(".chart canvas").boundingBox();
    assert.ok((chart?.y ?? Infinity) < viewport.height * 0.75, "the chart is on the first screen");
    await waitForText(page.locator(".u-legend"), /19[.,]8 °C.*22[.,]2 °C/);
    await page.locator(".as-table summary").click();
    await page.locator(".as-table table").waitFor();
    assert.deepEqual(await accessibilityIssues(page), [], "room");
    await screenshot(page, `${colorScheme}-room`);
    await openView(page, texts.tabs.office);
    await page.getByRole("link", { name: texts.showPlan }).click();
    await page.locator(".plan .pin").first().waitFor();
    assert.deepEqual(await accessibilityIssues(page), [], "plan");
    await page.getByRole("button", { name: texts.editPlan }).click();
    await page.locator(".plan.edit").waitFor();
    assert.deepEqual(await accessibilityIssues(page), [], "plan, edit mode");
    await screenshot(page, `${colorScheme}-plan`);
    await stop();
    await page.getByText(texts.noPiAnswers).waitFor();
    assert.deepEqual(await accessibilityIssues(page), []);
    const booked = await serveFake(context, { office: new BookedOffice(), staticDir });
    // The colours of the states are the same in both themes.
    for (const room of colorScheme === "light" ? ["lisbon", "porto"] : ["braga", "cupboard"]) {
      await page.goto(`http://127.0.0.1:${booked.port}/sign?room=${room}`);
      await page.locator(".door-details").waitFor();
      assert.deepEqual(await accessibilityIssues(page), [], `the door sign of ${room}`);
    }
  });
}

test("the report sorts, prints in light colours, and says when it is empty", {
  skip,
}, async (context) => {
  const { port } = await serveFake(context, { office: sixRoomOffice(), staticDir });
  const { page, problems } = await openPage(browser, context, port, { colorScheme: "dark" });
  const report = fakeReport(6);
  await serveReports(page, [report, { ...report, office: { ...report.office, data: 0 } }]);
  await openView(page, english.tabs.report);
  await page.getByText("The air was bad during working hours in Room 1 (5 h)").waitFor();
  assert.equal(await page.locator("h2").textContent(), "Weekly report 9 Nov – 15 Nov 2026");
  await page.getByLabel("Sort by").selectOption("Use");
  const rooms = await page.locator("tbody th").allInnerTexts();
  assert.equal(rooms.join(), "Floor 1,Room 0,Room 2,Room 4,Floor 2,Room 1,Room 3,Room 5");
  const unknown = page.getByRole("row", { name: "Room 4" });
  assert.equal(await unknown.locator(".use").textContent(), "–");
  assert.equal(await unknown.getByRole("img").getAttribute("aria-label"), "no data");

  await page.emulateMedia({ media: "print" });
  assert.equal(await page.locator("header:visible, button:visible, select:visible").count(), 0);
  assert.equal(await page.evaluate("getComputedStyle(document.body).color"), "rgb(22, 33, 31)");
  await page.emulateMedia({ media: "screen" });
  const asked = page.waitForRequest(/period=2026-W45/);
  await page.getByRole("button", { name: "Earlier" }).click();
  await asked;
  await page.getByText("There are no readings from this period.").waitFor();
  assert.deepEqual(problems, []);
});

test("the page does not scroll sideways on a phone", { skip }, async (context) => {
  const office = sixRoomOffice();
  const long = "a-rather-long-name-for-a-meeting-room-on-the-second-floor-east";
  office.readingList = [...office.readingList, reading({ kind: "temperature", room: long })];
  const { port } = await serveFake(context, { office, staticDir });
  const { page } = await openPage(browser, context, port, { viewport: PHONE });
  await waitForText(card(page, "Kitchen"), /21\.5 °C/);
  const width = await page.evaluate("document.documentElement.scrollWidth");
  assert.ok(Number(width) <= PHONE.width, `${width} px wide`);
  await screenshot(page, "phone");
});

test("the keyboard reaches all controls, and the first one skips to the content", {
  skip,
}, async (context) => {
  const { port } = await serveFake(context, { office: sixRoomOffice(), staticDir });
  const { page } = await openPage(browser, context, port);
  await waitForText(card(page, "Kitchen"), /21\.5 °C/);
  await page.keyboard.press("Tab");
  await page.locator("button.skip:focus").waitFor();
  await page.keyboard.press("Enter");
  await page.locator("main:focus").waitFor();
  const reached = new Set<string>();
  const last = page.locator('footer a[href="/openapi.json"]:focus');
  for (let at = 0; at < FOCUS_STOPS_MAX && (await last.count()) === 0; at++) {
    await page.keyboard.press("Tab");
    reached.add(String(await page.evaluate("document.activeElement.textContent")));
  }
  for (const name of ["Register my phone", "Ask", "Kitchen", "Set target", "metrics", "API"]) {
    assert.ok(reached.has(name), `${name} in ${[...reached].join(", ")}`);
  }
});
