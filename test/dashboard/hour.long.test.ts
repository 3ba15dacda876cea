import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Browser } from "playwright-core";
import { launch, skip, tableRow, WHOLE_CHROMIUM, waitForText } from "./chromium.ts";
import { serveLarge, tab } from "./large-office.ts";

const UPDATES_AN_HOUR = 3_600;
const GROWTH_BYTES_MAX = 10e6;

let browser: Browser | undefined;
before(async () => {
  if (skip === false) browser = await launch({ program: WHOLE_CHROMIUM });
});
after(() => browser?.close());

test("the dashboard's memory grows by at most 10 MB in an hour of changes", {
  skip,
}, async (t) => {
  const { changeRooms, url } = await serveLarge(t);
  const { page, tools, close } = await tab(browser);
  await page.goto(url);
  await waitForText(tableRow(page, "Room 0"), /°C/);

  const heap = async () => {
    await tools.send("HeapProfiler.collectGarbage");
    return (await tools.send("Runtime.getHeapUsage")).usedSize;
  };
  const update = async (from: number, to: number) => {
    for (let turn = from; turn < to; turn++) {
      changeRooms(turn);
      // The node sends changes every 100 ms, so each change becomes one message.
      await new Promise((done) => setTimeout(done, 105));
    }
  };

  await update(1, 200);
  const before = await heap();
  await update(200, 200 + UPDATES_AN_HOUR);
  const growth = (await heap()) - before;

  console.log(`${UPDATES_AN_HOUR} changes: ${(growth / 1e6).toFixed(1)} MB more`);
  assert.ok(growth < GROWTH_BYTES_MAX, `${growth} bytes`);
  await close();
});
