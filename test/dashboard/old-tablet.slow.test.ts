import assert from "node:assert/strict";
import test from "node:test";
import type { HistoryQuery } from "#office/history/charts";
import { serveFake } from "../support/api-harness.ts";
import { launch, skip } from "./chromium.ts";
import { sixRoomOffice, staticDir } from "./six-rooms.ts";

const HOUR_MS = 3_600_000;

/** An office that remembers the times of the charts that it was asked for. */
function officeWithHistory() {
  const asked: HistoryQuery[] = [];
  const history = {
    chart: async (query: HistoryQuery) => {
      asked.push(query);
      return { ...query, points: [{ atMs: query.fromMs, mean: 21, min: 20, max: 22 }] };
    },
    segments: () => [],
  };
  return { office: Object.assign(sixRoomOffice(), { history }), asked };
}

test("a tablet of 2020 whose clock is two days ahead shows the same charts", {
  skip,
}, async (context) => {
  const { office, asked } = officeWithHistory();
  const { port } = await serveFake(context, { office, staticDir });
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage();
  const errors: string[] = [];
  page.on("pageerror", ({ message }) => errors.push(message));
  await page.addInitScript(() => {
    const now = Date.now.bind(Date);
    Date.now = () => now() + 48 * 3_600_000;
    for (const { prototype } of [Array, String, Uint8Array])
      Reflect.deleteProperty(prototype, "at");
    Reflect.deleteProperty(String.prototype, "replaceAll");
    Reflect.deleteProperty(Object, "hasOwn");
  });
  await page.goto(`http://127.0.0.1:${port}/#/room/kitchen`);
  await page.locator("canvas").waitFor();
  assert.ok(asked.length > 0);
  for (const { toMs } of asked) assert.ok(Math.abs(toMs - Date.now()) < HOUR_MS);
  assert.deepEqual(errors, []);
});

test("a browser that can't run the page says so", { skip }, async (context) => {
  const { port } = await serveFake(context, { office: sixRoomOffice(), staticDir });
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage();
  await page.route("**/*.js", (route) => route.fulfill({ body: "this is no JavaScript" }));
  await page.goto(`http://127.0.0.1:${port}/`);
  await page.getByText("this browser is too old").waitFor({ timeout: 30_000 });
  await page.getByText("este navegador é demasiado antigo").waitFor();
});
