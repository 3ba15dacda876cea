import assert from "node:assert/strict";
import test from "node:test";
import { accessibilityIssues, openView, screenshot, skip, waitForText } from "./chromium.ts";
import { serveKitchen } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openPage } from "./six-rooms.ts";

const FROM_MS = Date.parse("2026-11-14T10:00:00Z");
const hour = (offset: number) => new Date(FROM_MS + offset * 3_600_000).toISOString();

/** Builds a room's week, in which the temperature swings by one degree around `degC` each day. */
function room(name: string, degC: number, high = 25) {
  const points = Array.from({ length: 168 }, (_, index) => {
    const mean = degC + Math.sin((index * Math.PI) / 12);
    return [hour(index), mean, mean, mean];
  });
  return { room: name.toLowerCase(), name, comfort: { low: 19, high }, points };
}

test("the history only uses strong colours for values outside the room's own comfort range", {
  skip,
}, async (context) => {
  const { port } = await serveKitchen(context);
  const { page, problems } = await openPage(browser, context, port, { timezoneId: "UTC" });
  const offices = Array.from({ length: 57 }, (_, index) =>
    room(`Office ${index + 1}`, 21 + (index % 3)),
  );
  const rooms = [room("Attic", 25), room("Cellar", 17), room("Gym", 26, 28), ...offices];
  // Only the kitchen still exists in the office.
  rooms.push(room("Kitchen", 22));
  const axis = { kind: "temperature", unit: "degC", from: hour(0), to: hour(168), step_s: 3_600 };
  await page.route("**/v1/history/rooms?kind=*", (route) =>
    route.fulfill({ json: { ...axis, complete: true, rooms } }),
  );
  await openView(page, "History");

  const rows = page.locator(".compare tbody tr");
  const coloured = (side: string) =>
    rows
      .filter({ has: page.locator(`g.${side}`) })
      .locator("th")
      .allTextContents();
  await waitForText(rows.first(), /^Cellar.*42\.5\sh$/);
  await page.getByRole("button", { name: "Room", exact: true }).click();
  await waitForText(rows.first(), /^Attic.*26\.0.*Above the room's comfort range/);
  assert.deepEqual([await coloured("above"), await coloured("below")], [["Attic"], ["Cellar"]]);
  await waitForText(page.locator(".times"), /Sun.*Mon.*Tue.*Wed.*Thu.*Fri.*Sat/);
  assert.deepEqual(await rows.getByRole("link").allTextContents(), ["Kitchen"]);
  await screenshot(page, "compare");
  assert.deepEqual(await accessibilityIssues(page), []);

  await page.getByRole("radio", { name: "30 days" }).check();
  await page.reload();
  await waitForText(rows.first(), /^Attic/);
  assert.ok(await page.getByRole("radio", { name: "30 days" }).isChecked());
  assert.deepEqual(problems, []);
});
