import assert from "node:assert/strict";
import test from "node:test";
import type { HistoryQuery } from "#office/history/charts";
import { historyFeature } from "#office/history/feature";
import { targetChange } from "#office/rooms/changes";
import { TARGET_RULE } from "../support/office-changes.ts";
import { launch, skip } from "./chromium.ts";
import { wavyRooms } from "./fake-history.ts";
import { serveKitchen } from "./served-office.ts";

test("a chart shows a gap, no target, earlier days and all rooms", { skip }, async (context) => {
  const { port, pi } = await serveKitchen(context);
  pi.measure(18, { room: "attic", sensor: "attic" });
  await pi.change([TARGET_RULE, targetChange("kitchen", "temperature", 24, null)]);

  const chart = async (query: HistoryQuery) => {
    const steps = [0, 1, 2, 3, 4, 5, 20, 21, 22, 23, 24, 25];
    const point = { mean: 21, min: 20, max: 22 };
    const points = steps.map((step) => ({ ...point, atMs: query.fromMs + step * query.stepMs }));
    return { ...query, points };
  };
  const history = pi.use(historyFeature);
  context.mock.method(history, "chart", chart);
  context.mock.method(history, "roomsWith", () => ["attic", "kitchen"]);
  context.mock.method(history, "drawRooms", wavyRooms);

  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage();

  await page.goto(`http://127.0.0.1:${port}/#/room/kitchen`);
  await page.locator(".room-target", { hasText: "24" }).waitFor();
  const legend = page.locator(".u-legend", { hasText: "21" });
  assert.doesNotMatch((await legend.textContent()) ?? "", /Target/);

  await page.locator(".as-table summary").click();
  await page.locator(".as-table table").waitFor();
  const means = await page.locator(".as-table td:first-of-type").allTextContents();
  assert.equal(means.indexOf("–"), 6);

  const earlier = page.waitForRequest(/room=kitchen.*&to=/);
  await page.getByRole("button", { name: "Earlier" }).click();
  await earlier;

  await page.getByRole("link", { name: "Compare all rooms" }).click();
  await page.getByRole("row", { name: /Attic.*19\.8.*22\.2/ }).waitFor();
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download CSV" }).click();
  assert.equal((await download).suggestedFilename(), "rooms-temperature.csv");
});
