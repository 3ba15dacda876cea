// Tests the dashboard's table component, using the list of hosts on the Network page.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { Page } from "playwright-core";
import { networkFeature } from "#office/network/feature";
import type { HostDocument } from "#office/network/schemas";
import { until } from "../support/until.ts";
import { accessibilityIssues, openView, PHONE, skip, tableRow, waitForText } from "./chromium.ts";
import { host } from "./fake-hosts.ts";
import { serveKitchen } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openPage } from "./six-rooms.ts";

const HOSTS = [
  host(100, { name: "Printer", maker: "Brother" }),
  host(9, { name: "Camera", state: "gone" }),
  host(10, { name: "Écran" }),
  host(2),
  host(20, { name: "Heater", new: true }),
  host(3, { name: "Door bell" }),
];

async function openHosts(context: TestContext, first: readonly HostDocument[]) {
  const { port, pi, refresh } = await serveKitchen(context);
  let hosts = first;
  context.mock.method(pi.use(networkFeature), "list", () => hosts);
  const { page, problems } = await openPage(browser, context, port);
  await openView(page, "Network");

  const update = (next: readonly HostDocument[]) => {
    hosts = next;
    refresh("network");
  };
  return { page, problems, update };
}

/** Waits until the rows are those of the hosts whose IP addresses end in these numbers. */
function waitForRows(page: Page, numbers: readonly number[]) {
  const wanted = numbers.map((number) => `10.0.0.${number}`).join();
  const shown = async () => (await page.locator(".host-ip").allTextContents()).join();
  return until(`the rows are ${wanted}`, async () => (await shown()) === wanted);
}

const heading = (page: Page, name: string) => page.getByRole("button", { name, exact: true });

test("a table can be sorted and filtered, and keeps that state in the URL", {
  skip,
}, async (context) => {
  const { page, problems } = await openHosts(context, HOSTS);
  await waitForRows(page, [2, 3, 9, 10, 20, 100]);
  await heading(page, "IP address").click();
  await waitForRows(page, [100, 20, 10, 9, 3, 2]);

  // A row without a value is the last one in both directions.
  await heading(page, "Name").click();
  await waitForRows(page, [9, 3, 10, 20, 100, 2]);
  await heading(page, "Name").click();
  await waitForRows(page, [100, 20, 10, 3, 9, 2]);
  assert.equal(await page.locator("[aria-sort=descending]").textContent(), "Name");

  await page.getByRole("radio", { name: "Online 5" }).check();
  await page.getByRole("searchbox").fill("er");
  await waitForRows(page, [100, 20]);
  assert.match(page.url(), /#\/network\?sort=-name&show=here&q=er$/);

  await page.reload();
  await waitForRows(page, [100, 20]);
  await openView(page, "People");
  await page.getByRole("heading", { name: "People" }).waitFor();
  await page.goBack();
  await waitForRows(page, [100, 20]);
  assert.equal(await page.getByRole("searchbox").inputValue(), "er");

  await page.getByRole("searchbox").fill("3C22.FB00.000A");
  await waitForRows(page, [10]);
  await page.getByRole("searchbox").fill("toaster");
  await page.getByRole("button", { name: "Clear filters" }).click();
  await waitForRows(page, [100, 20, 10, 3, 9, 2]);
  assert.deepEqual(problems, []);
});

test("a table works by keyboard, and is a list on a phone", { skip }, async (context) => {
  const { page } = await openHosts(context, HOSTS);
  const press = async (...keys: readonly string[]) => {
    for (const key of keys) await page.keyboard.press(key);
  };

  await page.getByRole("searchbox").focus();
  await press("Tab", "ArrowRight");
  await waitForRows(page, [2, 3, 10, 20, 100]);
  await press("Tab", "Enter");
  await waitForRows(page, [3, 10, 20, 100, 2]);

  await press("Tab", "Tab", "Tab", "Tab", "Tab", "Enter");
  await page.getByText("Show details").waitFor();
  await press("Tab", "Enter");
  await page.getByRole("dialog", { name: "Door bell" }).waitFor();
  await press("Escape");
  await page.locator("[aria-label='Actions for Door bell']:focus").waitFor();

  await page.setViewportSize(PHONE);
  await waitForText(page.getByRole("list", { name: "Hosts" }), /Printer.*10\.0\.0\.100.*Brother/);
  await page.getByLabel("Sort by").selectOption("-ip");
  await waitForRows(page, [100, 20, 10, 3, 2]);
  assert.equal(await page.evaluate("document.documentElement.scrollWidth"), PHONE.width);
  assert.deepEqual(await accessibilityIssues(page), []);
});

test("live updates don't move the row under the pointer", { skip }, async (context) => {
  const { page, update } = await openHosts(context, HOSTS);
  await heading(page, "Status").click();
  await waitForRows(page, [2, 3, 10, 20, 100, 9]);
  const heater = tableRow(page, "Heater");
  await heater.hover();
  const before = await heater.boundingBox();

  // Above that row, one host is added, one goes offline, and one is removed.
  const others = HOSTS.filter(({ name }) => name !== "Door bell" && name !== "Écran");
  update([...others, host(1), host(10, { name: "Écran", state: "gone" })]);
  await waitForText(tableRow(page, "Écran"), /Offline/);
  await waitForRows(page, [2, 3, 10, 20, 100, 9, 1]);
  assert.deepEqual(await heater.boundingBox(), before);

  await page.mouse.move(0, 0);
  await waitForRows(page, [1, 2, 20, 100, 9, 10]);
});

test("a table of 1,000 hosts draws only its first rows", { skip }, async (context) => {
  const hosts = Array.from({ length: 1_000 }, (_, index) =>
    host(index + 1, { name: `Desk ${index + 1}` }),
  );
  const { page } = await openHosts(context, hosts);
  const rows = page.locator(".data-row");
  await rows.first().waitFor();

  // Processor time doesn't depend on how busy the machine is. Reading a size forces the layout.
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const usedMs = async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1_000 * (metrics.find(({ name }) => name === "ThreadTime")?.value ?? 0);
  };
  const measure = async (what: string, script: string) => {
    const beforeMs = await usedMs();
    await page.evaluate(script);
    await page.evaluate("document.body.offsetHeight");
    context.diagnostic(`${what}: ${Math.round((await usedMs()) - beforeMs)} ms of processor time`);
  };

  await measure("sorting", `document.querySelector("[aria-sort] button").click()`);
  await waitForText(rows.first(), /^Desk 1000 /);
  assert.equal(await rows.count(), 100);

  await measure(
    "filtering",
    `const field = document.querySelector(".table-search input");
    field.value = "desk 7";
    field.dispatchEvent(new Event("input"))`,
  );
  await waitForText(rows.first(), /^Desk 999 /);
  assert.equal(await rows.count(), 100);

  // Any host can be found in two interactions: opening the view, and typing the host's name.
  await page.getByRole("searchbox").fill("desk 777");
  await waitForText(rows.first(), /^Desk 777 .*10\.0\.3\.9/);
});
