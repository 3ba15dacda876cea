// When administrators change their own password, the Pi closes their live socket, and the dashboard
// signs them in again. These tests check that losing the socket never disturbs that sign-in.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import type { Page } from "playwright-core";
import { OLIVIA } from "../support/administrator.ts";
import { RealOffice } from "../support/real-office.ts";
import { WAIT_MS_MAX } from "../support/until.ts";
import { skip } from "./chromium.ts";
import { browser } from "./shared-browser.ts";
import { openSignedIn } from "./sign-in.ts";

/** Starts two Pis, and opens the first one's dashboard as an administrator. */
async function openAccessPage(context: TestContext) {
  const office = await RealOffice.start(context, ["lab", "hall"]);
  const [home, other] = office.nodes;
  assert.ok(home && other);

  const page = await browser.newPage();
  context.after(() => page.close());
  page.setDefaultTimeout(WAIT_MS_MAX);
  await openSignedIn(page, `${home.api}/#/access`, await office.addAdministrator());
  await page.getByRole("button", { name: `Actions for ${OLIVIA.name}` }).waitFor();
  return { page, other };
}

/**
 * Changes the password, and checks that the user is still signed in. The Pi's response is held back
 * until the page has either found another Pi or given up, as if the Pi's SD card were slow.
 * `beforeChange` runs just before the Pi receives the request.
 */
async function changePasswordSlowly(page: Page, beforeChange: () => Promise<unknown>) {
  await page.route("**/password", async (route) => {
    await beforeChange();
    const response = await route.fetch();
    const failover = page.locator('.connection[title*="hall"]');
    await failover.or(page.locator(".connection.lost")).first().waitFor();
    await route.fulfill({ response });
  });

  await page.getByRole("button", { name: `Actions for ${OLIVIA.name}` }).click();
  await page.getByRole("button", { name: "Change my password" }).click();
  await page.getByLabel("Current password").fill(OLIVIA.password);
  await page.getByLabel("New password").fill("plum tractor seven oboe");
  await page.keyboard.press("Enter");

  const newSession = page.getByRole("dialog").getByText(`Session of ${OLIVIA.name}`);
  const signedOut = page.getByText(/^You were signed out/);
  await newSession.or(signedOut).first().waitFor();
  assert.equal(await signedOut.count(), 0);
  await page.locator(".connection.live").waitFor();
}

test("you stay signed in if another Pi hasn't received your new password yet", {
  skip,
}, async (context) => {
  const { page, other } = await openAccessPage(context);

  await changePasswordSlowly(page, async () => {
    // Such a Pi still opens a socket for the old session. A visitor's socket stands in for that.
    await page.evaluate(`{
      const oldToken = JSON.parse(localStorage["watercooler.session"]).token;
      window.WebSocket = class extends WebSocket {
        constructor(url, protocols) {
          const isOutdated = new URL(url).host !== location.host;
          super(url, isOutdated && protocols.includes("bearer." + oldToken) ? [] : protocols);
        }
      };
    }`);
    await page.route(`${other.api}/v1/sessions`, (route) => route.fulfill({ status: 401 }));
  });
});

test("you stay signed in if the page aborts its other requests during the change", {
  skip,
}, async (context) => {
  const { page } = await openAccessPage(context);

  await changePasswordSlowly(page, async () => {
    let isAborting = true;
    page.on("request", (request) => {
      if (request.url().endsWith("/v1/sessions")) isAborting = false;
    });
    await page.route("**/v1/access", (route) => (isAborting ? route.abort() : route.continue()));
  });
});
