// Checks the colour of "In use" in every view, and the colours and the width of the floor plan.

import assert from "node:assert/strict";
import test from "node:test";
import { roomChange } from "#office/rooms/changes";
import { until } from "../support/until.ts";
import { accessibilityIssues, PHONE, skip, waitForText } from "./chromium.ts";
import { fakeReport, serveReports } from "./fake-report.ts";
import { Inspector } from "./layout/inspector.ts";
import { serveDashboard, startOffice } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openPage } from "./six-rooms.ts";

/** The places that show use. Each has a page, an element and the property that has the colour. */
const IN_USE_PLACES = [
  ["/#/?view=cards", ".room .status", "color"],
  ["/#/?view=list", ".data-row .status", "color"],
  ["/#/?view=plan", ".pin .status", "color"],
  ["/#/room/kitchen", ".room-facts .status", "color"],
  ["/#/room/kitchen", ".band-use > svg path:not(.measured)", "fill"],
  ["/#/report", ".use-week .heat-map", "fill"],
  ["/#/report", ".shades i", "backgroundImage"],
  ["/#/report", ".by-room .use span:not(.unknown)", "backgroundImage"],
  ["/wall", ".wall-state", "color"],
  ["/wall", ".wall-tile", "borderTopColor"],
  ["/sign?room=kitchen", ".in-use .door-state", "backgroundColor"],
] as const;

test("every view takes the colour of a room in use from the palette", { skip }, async (context) => {
  const [pi] = await startOffice(context);
  pi.measureAll({ temperature: 21, motion: 1 });
  await pi.office.run(5_000);
  const { port } = await serveDashboard(context, pi);
  const { page } = await openPage(browser, context, port, { reducedMotion: "reduce" });
  await serveReports(page, [fakeReport(2)]);

  for (const [path, selector, property] of IN_USE_PLACES) {
    await page.goto(`http://127.0.0.1:${port}${path}`);
    await page.locator(selector).first().waitFor({ state: "attached" });
    await page.evaluate(`document.documentElement.style.setProperty("--in-use", "rgb(1, 2, 3)")`);

    const style = `getComputedStyle(document.querySelector("${selector}")).${property}`;
    assert.match(await page.evaluate<string>(style), /rgb\(1, 2, 3\)/, `${path} ${selector}`);
  }
});

test("a full floor plan scrolls on a phone, and colours each room by its own range", {
  skip,
}, async (context) => {
  const rooms = Array.from({ length: 20 }, (_, at) => `room-${at}`);
  const [pi] = await startOffice(context, ["room-0"]);
  for (const [at, room] of rooms.entries()) {
    pi.measureAll({ temperature: 15 + at, motion: at % 2 }, { room, sensor: room });
  }
  await pi.setOffice({ comfort_range: { temperature_low: 17 } });
  await pi.change([roomChange({ room: "room-15" }, { comfort_range: { temperature_high: 31 } })]);
  await pi.office.run(5_000);
  const { port } = await serveDashboard(context, pi);
  const { page } = await openPage(browser, context, port, { viewport: PHONE });
  const tab = await Inspector.of(page);
  await tab.load(`http://127.0.0.1:${port}/#/?view=plan`);

  await waitForText(page.locator(".scale-legend"), /Below 17\.0.*Above the room's comfort range/);
  const comfortable = await page.locator(".pin.within .value").allTextContents();
  assert.deepEqual(
    comfortable.map(Number.parseFloat).sort(),
    [17, 18, 19, 20, 21, 22, 23, 24, 25, 30],
  );
  assert.deepEqual(await tab.layoutFaults([]), []);
  assert.deepEqual(await accessibilityIssues(page), []);

  await page.locator(".pin").first().focus();
  await page.keyboard.press("ArrowRight");
  await page.getByText("Scroll sideways").first().waitFor();
  await until("the plan scrolls", () =>
    page.evaluate<boolean>(`document.querySelector(".plan-frame").scrollLeft > 0`),
  );
});
