import assert from "node:assert/strict";
import test from "node:test";
import { card, openView, PHONE, skip, waitForText } from "./chromium.ts";
import { emptied, fakeReport, serveReports } from "./fake-report.ts";
import { serveKitchen, serveSixRooms } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openPage } from "./six-rooms.ts";

/** More tab stops than the page has, so that the loop ends even if the focus is trapped. */
const FOCUS_STOPS_MAX = 60;

test("a phone shows a room's chart on the first screen", { skip }, async (context) => {
  const { port } = await serveSixRooms(context);
  const { page } = await openPage(browser, context, port, { viewport: PHONE });
  await card(page, "Kitchen").getByRole("link", { name: "Kitchen" }).click();
  await page.locator(".chart canvas").waitFor();
  const chart = await page.locator(".chart canvas").boundingBox();
  assert.ok((chart?.y ?? Infinity) < PHONE.height * 0.75, `the chart begins at ${chart?.y} px`);
  await waitForText(page.locator(".u-legend"), /19\.8 °C.*22\.2 °C/);
});

test("the report can be sorted, prints in light colours, and says when it is empty", {
  skip,
}, async (context) => {
  const { port } = await serveKitchen(context);
  const { page, problems } = await openPage(browser, context, port, { colorScheme: "dark" });
  const report = fakeReport(6);
  await serveReports(page, [report, emptied(report)]);

  await openView(page, "Report");
  await page.getByText("It was stuffy in Room 1 for 5 hours").waitFor();
  await waitForText(page.locator(".page-title"), /^Weekly report\s*9 Nov – 15 Nov 2026/);

  const rooms = async () => (await page.locator("tbody th").allInnerTexts()).join();
  assert.equal(await rooms(), "Floor 1,Room 0,Room 2,Room 4,Floor 2,Room 1,Room 3,Room 5");
  await page.getByLabel("Sort by").selectOption("Most used");
  assert.equal(await rooms(), "Room 1,Room 3,Room 0,Room 5,Room 2,Room 4");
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
  await page.getByText("There are no readings for this period.").waitFor();
  assert.deepEqual(problems, []);
});

test("the report of a new office opens on this week", { skip }, async (context) => {
  const { port } = await serveKitchen(context);
  const { page } = await openPage(browser, context, port, { colorScheme: "dark" });
  const report = fakeReport(6);
  await serveReports(page, [emptied(report), report]);
  const asked = page.waitForRequest(/period=this-week/);
  await openView(page, "Report");
  await asked;
  await page.getByText("It was stuffy in Room 1 for 5 hours").waitFor();
});

test("the keyboard reaches all controls, and the first one skips to the content", {
  skip,
}, async (context) => {
  const { port } = await serveSixRooms(context);
  const { page } = await openPage(browser, context, port);
  await waitForText(card(page, "Kitchen"), /21\.5 °C/);

  await page.keyboard.press("Tab");
  await page.locator("button.skip:focus").waitFor();
  await page.keyboard.press("Enter");
  await page.locator("main:focus").waitFor();

  await page.locator("button.skip").focus();
  const reached = new Set<string>();
  const last = page.locator(".mesh-card .pi-label:focus");
  for (let presses = 0; presses < FOCUS_STOPS_MAX && (await last.count()) === 0; presses++) {
    await page.keyboard.press("Tab");
    reached.add(String(await page.evaluate("document.activeElement.textContent")));
  }

  for (const name of [
    "Register my phone",
    "Search or ask/",
    "Kitchen",
    "Set target",
    "All 6 Pis are in sync",
  ]) {
    assert.ok(reached.has(name), `${name} in ${[...reached].join(", ")}`);
  }
});
