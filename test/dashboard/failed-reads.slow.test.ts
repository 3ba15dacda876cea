// Makes the dashboard's requests fail, and checks that each view recovers or says what failed.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { Page, Route } from "playwright-core";
import { MINUTE_MS } from "#base/time/time";
import { AS_ADMINISTRATOR } from "../support/api-harness.ts";
import { until } from "../support/until.ts";
import { screenshot, skip, tableRow, toggleAccountMenu, waitForText } from "./chromium.ts";
import { Inspector } from "./layout/inspector.ts";
import { serveOffice } from "./layout/offices.ts";
import { addressesOf } from "./layout/page-addresses.ts";
import { routeKinds, SCREENS, show, unfold } from "./layout/tour.ts";
import { serveKitchen } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openSignedIn } from "./sign-in.ts";

/** The user's rights and phone don't belong to a view. Other tests make these reads fail. */
const NOT_OF_A_VIEW = ["/v1/access", "/v1/me"];
const FAILURE = ".read-failure";

/** Whether a read only adds an extra to a view, such as a sparkline, and may fail silently. */
function isExtra(path: string, view: string): boolean {
  if (path === "/v1/discovered-devices") return view !== "devices";
  if (path === "/v1/devices" && view === "office") return true;
  if (path === "/v1/readings" && view === "pis") return true;
  if (path === "/v1/history") return view === "office" || view === "wall";

  return path === "/v1/demo" || view === "sign";
}

async function openAsAdministrator(context: TestContext): Promise<Page> {
  const options = { viewport: SCREENS.laptop, locale: "en-GB", extraHTTPHeaders: AS_ADMINISTRATOR };
  const page = await browser.newPage({ ...options, reducedMotion: "reduce" });
  context.after(() => page.close());
  return page;
}

/** Loads a page while the first request for each path fails, and returns these paths. */
async function failEachReadOnce(tab: Inspector, url: string): Promise<ReadonlySet<string>> {
  const failed = new Set<string>();
  const repeated = new Set<string>();
  const failFirst = (route: Route) => {
    const path = new URL(route.request().url()).pathname;
    if (route.request().method() !== "GET" || NOT_OF_A_VIEW.includes(path)) return route.fallback();
    if (failed.has(path)) {
      repeated.add(path);
      return route.fallback();
    }

    failed.add(path);
    return route.abort();
  };

  await tab.page.goto("about:blank");
  await tab.page.route("**/v1/**", failFirst);
  await tab.load(url);
  await until(`${url} has repeated each failed read`, async () => {
    const repeatedCount = repeated.size;
    await tab.settle();
    return !(await unfold(tab)) && repeatedCount === failed.size;
  });
  await tab.page.unroute("**/v1/**", failFirst);
  return failed;
}

/** The page never repeats a refused read by itself, so only "Try again" can end this failure. */
async function refuseAndTryAgain(tab: Inspector, url: string, path: string): Promise<void> {
  const { page } = tab;
  const isRefused = ({ pathname }: URL) => pathname === path;
  await page.route(isRefused, (route) => route.fulfill({ status: 403 }));
  await show(tab, url);
  await unfold(tab);
  const messages = page.locator(FAILURE).filter({ hasText: "couldn't be loaded" });
  await until(`${url} says that ${path} failed`, async () => (await messages.count()) > 0);

  await page.unroute(isRefused);
  await page.evaluate(`document.querySelectorAll("${FAILURE} button").forEach((b) => b.click())`);
  await until(`${url} has loaded ${path}`, async () => (await messages.count()) === 0);
}

test("every view recovers from a failed read, and reports a refused one", {
  skip,
}, async (context) => {
  const { origin, prepare } = await serveOffice(context, "good");
  const tab = await Inspector.of(await openAsAdministrator(context));
  await prepare(tab.page);
  const errors: string[] = [];
  tab.page.on("pageerror", ({ message }) => errors.push(message));
  const allReads = new Set<string>();

  for (const view of routeKinds()) {
    for (const address of addressesOf(view)) {
      const reads = await failEachReadOnce(tab, origin + address);
      assert.equal(await tab.explore("viewName"), view);
      assert.deepEqual(await tab.page.locator(FAILURE).allTextContents(), [], address);

      for (const path of reads) {
        allReads.add(path);
        if (!isExtra(path, view)) await refuseAndTryAgain(tab, origin + address, path);
      }
    }
  }

  assert.ok(allReads.size >= 20, `too few reads were found: ${[...allReads].join(" ")}`);
  assert.deepEqual(errors, []);
});

/** These texts say that there is nothing, which a view can't know before its reads are answered. */
const NOTHING =
  /\bno (readings|past|data|devices)|there (are|is) no(?! server)|connect a|press enter/i;

test("no everyday view says that there is nothing while its reads are pending", {
  skip,
}, async (context) => {
  const { port, pi } = await serveKitchen(context);
  await pi.call("POST /v1/rooms", { name: "Attic" });
  const page = await openAsAdministrator(context);
  const isOfView = ({ pathname }: URL) =>
    pathname.startsWith("/v1/") && !NOT_OF_A_VIEW.includes(pathname);
  await page.route(isOfView, () => {});

  for (const view of ["?view=plan", "room/kitchen", "room/attic", "compare", "problems"]) {
    await page.goto("about:blank");
    await page.goto(`http://127.0.0.1:${port}/#/${view}`);
    await page.locator("main h1, main h2").first().waitFor();
    await page.locator("main").getByText("Loading…").first().waitFor({ state: "attached" });
    assert.doesNotMatch(await page.locator("main").innerText(), NOTHING, view);
  }

  await page.keyboard.press("/");
  await page.getByRole("combobox").fill("zzzzz");
  await waitForText(page.getByRole("dialog"), /Loading…/);
});

test("a list that keeps failing says why, and loads after Try again", { skip }, async (context) => {
  const { port, pi } = await serveKitchen(context);
  await pi.createToken({ name: "Hall screen", role: "view" });
  const tab = await Inspector.of(await openAsAdministrator(context));
  const { page } = tab;
  // The failure lasts until the first click, however often the page retries by itself.
  await page.route("**/v1/tokens", async (route) => {
    if (await page.evaluate("window.hasClicked")) return route.fallback();
    return route.fulfill({ status: 502, body: "<h1>Bad Gateway</h1>" });
  });
  await page.addInitScript(`addEventListener("click", () => (window.hasClicked = true))`);

  await tab.load(`http://127.0.0.1:${port}/#/access`);
  await waitForText(page.getByRole("alert"), /The API tokens couldn't be loaded\..*502/);
  assert.equal(await page.locator("[aria-labelledby=tokens] .empty").count(), 0);
  assert.deepEqual(await tab.axeFaults(), []);
  for (const [name, size] of Object.entries(SCREENS)) {
    await page.setViewportSize(size);
    await tab.settle();
    assert.deepEqual(await tab.layoutFaults([]), []);
    await screenshot(page, `failed-read-${name}`);
  }

  await page.getByRole("button", { name: "Try again" }).click();
  await tableRow(page, /^Hall screen/).waitFor();
  assert.equal(await page.locator(FAILURE).count(), 0);
});

test("a failed refresh keeps the chart, and recovers by itself", { skip }, async (context) => {
  const { port } = await serveKitchen(context);
  const page = await openAsAdministrator(context);
  await page.clock.install();
  await page.goto(`http://127.0.0.1:${port}/#/room/kitchen`);
  await page.locator("canvas").waitFor();

  await page.route("**/v1/history?*", (route) => route.abort());
  await page.clock.fastForward(MINUTE_MS);
  const failure = page.locator(`.chart-area ${FAILURE}`);
  await waitForText(failure, /The history couldn't be loaded.*may be out of date/);
  await page.locator("canvas").waitFor();

  await page.unroute("**/v1/history?*");
  await page.clock.fastForward(MINUTE_MS);
  await failure.waitFor({ state: "detached" });
});

test("an administrator's data doesn't outlive the session", { skip }, async (context) => {
  const { port, pi } = await serveKitchen(context);
  const page = await browser.newPage({ locale: "en-GB" });
  context.after(() => page.close());
  const { bearer: token } = await pi.addAdministrator("Olivia");
  await openSignedIn(page, `http://127.0.0.1:${port}/#/settings/integrations`, { token });
  await page.locator("form#settings").waitFor();

  await page.route("**/v1/settings", (route) => route.abort());
  await toggleAccountMenu(page);
  await page.getByRole("button", { name: "Sign out" }).click();

  await page.getByText("The settings couldn't be loaded.").waitFor();
  assert.equal(await page.locator("form#settings").count(), 0);
});

test("a new room whose calendar fails to save isn't added twice", { skip }, async (context) => {
  const { port } = await serveKitchen(context);
  const page = await openAsAdministrator(context);
  let status = 413;
  await page.route(/\/v1\/.*calendar/, (route) => {
    if (route.request().method() === "POST") return route.fulfill({ json: { bookings: 0 } });
    return route.fulfill({ status, body: status === 413 ? "<h1>Too large</h1>" : "{}" });
  });

  await page.goto(`http://127.0.0.1:${port}/`);
  await page.getByRole("button", { name: "Add a room" }).click();
  const panel = page.locator(".room-panel");
  await panel.getByLabel("Name").fill("Attic");
  await panel.getByLabel("Calendar").fill("https://calendar.example/attic.ics");
  await panel.getByRole("button", { name: "Add", exact: true }).click();
  assert.match(await panel.getByRole("alert").innerText(), /413|too large/);
  assert.equal(await panel.getByLabel("Name").inputValue(), "Attic");

  status = 200;
  await panel.getByRole("button", { name: "Save" }).click();
  await panel.waitFor({ state: "detached" });
});
