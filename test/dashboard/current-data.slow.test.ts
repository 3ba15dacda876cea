// Checks that what an open page shows is current: its lists, the user, and the connection's state.

import assert from "node:assert/strict";
import test from "node:test";
import type { Request } from "playwright-core";
import { AS_ADMINISTRATOR, ask, headersOf } from "../support/api-harness.ts";
import { until } from "../support/until.ts";
import { card, skip, tableRow, toggleAccountMenu, waitForText } from "./chromium.ts";
import { Inspector } from "./layout/inspector.ts";
import { serveOffice } from "./layout/offices.ts";
import { addressesOf } from "./layout/page-addresses.ts";
import { routeKinds, SCREENS, unfold } from "./layout/tour.ts";
import { addNetworkSwitch } from "./network-switch.ts";
import { serveKitchen } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openSignedIn } from "./sign-in.ts";

/** Charts and reports have their own intervals, and `/v1/me` is about the device, not a list. */
const NOT_FOLLOWED = /^\/v1\/(history|report|me$)/;
/** This is shorter than the default polling interval, so only the edit can cause the reloads. */
const FOLLOW_MS_MAX = 20_000;

test("every page reloads all of its reads after someone else's edit", { skip }, async (context) => {
  const { origin, prepare, pi } = await serveOffice(context, "good");
  const options = { viewport: SCREENS.laptop, locale: "en-GB", extraHTTPHeaders: AS_ADMINISTRATOR };
  const page = await browser.newPage(options);
  context.after(() => page.close());
  const tab = await Inspector.of(page);
  await prepare(page);

  let reads = new Set<string>();
  const allReads = new Set<string>();
  page.on("request", (request: Request) => {
    const { pathname } = new URL(request.url());
    const isRead = request.method() === "GET" && pathname.startsWith("/v1/");
    if (isRead && !NOT_FOLLOWED.test(pathname)) reads.add(pathname);
  });

  for (const address of routeKinds().flatMap(addressesOf)) {
    await page.goto("about:blank");
    reads = new Set();
    await tab.load(origin + address);
    await unfold(tab);
    const loaded = [...reads];
    for (const path of loaded) allReads.add(path);

    reads = new Set();
    await pi.createToken({ name: `Screen ${address}`.slice(0, 40), role: "view" });
    const listOutdated = () => loaded.filter((path) => !reads.has(path));
    await until(`${address} has reloaded`, () => listOutdated().length === 0, FOLLOW_MS_MAX).catch(
      () => assert.fail(`${address} didn't reload ${listOutdated().join(" ")}`),
    );
  }
  assert.ok(allReads.size >= 20, `too few reads were found: ${[...allReads].join(" ")}`);

  await tab.load(`${origin}/#/access`);
  for (const name of ["First in a row", "Second in a row"]) {
    await pi.createToken({ name, role: "view" });
    await tableRow(page, new RegExp(`^${name}`)).waitFor({ timeout: FOLLOW_MS_MAX });
  }
});

/** Notes each text that the connection's status shows from now on. */
const WATCH_STATUS = `{
  window.statuses = new Set();
  const note = () => statuses.add(document.querySelector(".connection").className);
  new MutationObserver(note).observe(document.body, { subtree: true, attributes: true });
  note();
}`;

test("without a connection, the warning stays and signing out works", { skip }, async (context) => {
  const { port, pi } = await serveKitchen(context);
  const session = await pi.addAdministrator("Olivia");
  const isValid = async () =>
    (await ask(port, "/v1/tokens", { headers: headersOf(session) })).status === 200;
  const page = await browser.newPage({ locale: "en-GB" });
  context.after(() => page.close());
  const network = await addNetworkSwitch(page);
  await openSignedIn(page, `http://127.0.0.1:${port}/`, { token: session.bearer });
  await card(page, "Kitchen").waitFor();

  await network.cut();
  await page.locator("main.outdated").waitFor();
  await page.evaluate(WATCH_STATUS);
  const notice = page.locator(".notice");
  await waitForText(notice, /Trying again…/);
  await waitForText(notice, /in \d/);
  assert.deepEqual(await page.evaluate("[...statuses]"), ["connection lost"]);

  await toggleAccountMenu(page);
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByText("Olivia").waitFor({ state: "detached" });
  await card(page, "Kitchen").waitFor({ state: "detached" });

  await page.reload();
  assert.ok(await isValid());
  network.restore();
  await until("the session has ended", async () => !(await isValid()));
  await card(page, "Kitchen").waitFor();
  assert.doesNotMatch(await page.evaluate("JSON.stringify(sessionStorage)"), /token/);
});
