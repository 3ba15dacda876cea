// Cuts the power of a signed-in page's Pi again and again, in a browser that checks certificates.

import assert from "node:assert/strict";
import test from "node:test";
import type { TargetDocument } from "#office/rooms/schemas";
import { GuideOffice, guideOfficeMissing, NORA, OFFICE_URL, Tab } from "../support/guide-office.ts";
import { HTTPS_URL } from "../support/lan.ts";
import { TARGET_RULE } from "../support/office-changes.ts";
import { assertWithin, until, WAIT_MS_MAX } from "../support/until.ts";
import { card, screenshot, WHOLE_CHROMIUM } from "./chromium.ts";
import {
  acceptWarning,
  continueToEncryptedPage,
  openSignInDialog,
  sendPassword,
  signedIn,
} from "./sign-in.ts";

const ROUNDS = 10;
/** Chromium caches an address for a minute, although the mDNS record's TTL is only 4 seconds. */
const SIGNED_IN_MS_MAX = 70_000;
const VISITOR_MS_MAX = 10_000;

const SIX_REQUESTS = `for (let n = 0; n < 6; n++) void fetch("/v1/rooms?" + n).catch(() => {})`;

const inSeconds = (times: readonly number[]) => times.map((ms) => (ms / 1_000).toFixed(1));

test(`after one accepted warning, a signed-in page survives its Pi ${ROUNDS} times in a row`, {
  skip: guideOfficeMissing(),
}, async (context) => {
  const office = await GuideOffice.start();
  context.after(() => office.remove());
  await office.pis[0]?.change([TARGET_RULE]);
  const target = () => office.working[0]?.get<TargetDocument>("/v1/targets/room-2/temperature");

  const browser = await office.launchBrowser(WHOLE_CHROMIUM);
  const page = await browser.newPage({ locale: "en-GB" });
  page.setDefaultTimeout(2 * WAIT_MS_MAX);
  const admin = new Tab(page, office);
  await page.goto(OFFICE_URL);
  await openSignInDialog(page);
  await continueToEncryptedPage(page);
  await acceptWarning(page);
  await sendPassword(page, NORA.name, NORA.password);
  await signedIn(page);
  assert.equal(new URL(page.url()).origin, HTTPS_URL);
  await card(page, "Room 2").getByRole("button", { name: "Set target" }).click();
  await until("the target is set", () => target()?.who === NORA.name);

  const notice = page.getByRole("region", { name: "Connection" });
  const plainLink = notice.locator(`a[href^="${OFFICE_URL}/"]`);
  const visitorMs: number[] = [];
  const signedInMs: number[] = [];
  let noticeCount = 0;

  for (let round = 0; round < ROUNDS; round++) {
    const pi = await admin.servingPi();
    const visitor = await office.openThrough(pi, OFFICE_URL);
    const before = target()?.value;

    const lostMs = performance.now();
    office.unplug(pi);
    // Requests that are sent before the page notices the loss block the browser's connections.
    if (round % 2 === 0) await page.evaluate(SIX_REQUESTS);
    if (round % 2 === 1) await admin.show("#/access");
    await office.sendNews(visitor);
    visitorMs.push(performance.now() - lostMs);

    const otherPi = page.locator(`.connection.live:not([title="pi-${pi.number}"])`);
    await otherPi.or(plainLink).first().waitFor();
    if (await plainLink.isVisible()) {
      noticeCount++;
      await screenshot(page, "waiting-for-next-pi");
    }
    await otherPi.waitFor();

    await admin.show("#/");
    const action = round % 2 === 0 ? "Raise the target" : "Lower the target";
    await card(page, "Room 2").getByRole("button", { name: action }).click();
    await until("the target has changed", () => target()?.value !== before);
    signedInMs.push(performance.now() - lostMs);
    assert.equal(target()?.who, NORA.name);
    await office.sendNews(admin);

    await visitor.page.context().close();
    office.plugIn(pi);
    await office.allInContact();
  }

  console.log(`# a visitor has news after ${inSeconds(visitorMs).join(", ")} s`);
  console.log(`# an administrator saves a change after ${inSeconds(signedInMs).join(", ")} s`);
  assert.ok(noticeCount > 0, "The waiting page never linked to the office's plain address.");
  assertWithin(Math.max(...visitorMs), VISITOR_MS_MAX);
  assertWithin(Math.max(...signedInMs), SIGNED_IN_MS_MAX);
});
