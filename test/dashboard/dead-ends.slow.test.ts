// Checks that every page can be found by its name, that visitors sign in before they do any work,
// and that a target can be removed. The tour in `layout/tour.ts` checks the forms on all pages.

import assert from "node:assert/strict";
import test from "node:test";
import { LANGUAGE_CODES, LANGUAGE_TAGS } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import { AS_ADMINISTRATOR } from "../support/api-harness.ts";
import { until } from "../support/until.ts";
import { chooseAction, PHONE, screenshot, skip, WALL, waitForText } from "./chromium.ts";
import { routeKinds } from "./layout/tour.ts";
import { serveDashboard, serveKitchen, startOffice } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openPage } from "./six-rooms.ts";

/** These views show one thing, and are found by that thing's name. */
const VIEWS_OF_THINGS = ["room", "device", "pi", "sign"];
/** The text and the address of each link in the navigation, and to a page of the settings. */
const LINKS = `[...document.querySelectorAll("nav.pages a[href^='#'], .settings-links a")]
  .map((link) => [(link.querySelector("span") ?? link).textContent, link.getAttribute("href")])`;

for (const language of LANGUAGE_CODES) {
  test(`search opens every page by its name (${language})`, { skip }, async (context) => {
    const { port } = await serveKitchen(context);
    const options = { locale: LANGUAGE_TAGS[language], extraHTTPHeaders: AS_ADMINISTRATOR };
    const { page, problems } = await openPage(browser, context, port, options);
    const t = textsIn(language, "common");
    const origin = `http://127.0.0.1:${port}`;
    const views = new Set(VIEWS_OF_THINGS);
    const search = async (name: string, path: string) => {
      await page.locator("#search").click();
      await page.getByRole("combobox", { name: t("searchHelp") }).fill(name.toLowerCase());
      const first = page.getByRole("dialog").getByRole("option").first();
      assert.equal(await first.getAttribute("href"), path, name);
      // By now, the view that the previous search opened has been rendered.
      views.add((await page.locator("main").getAttribute("data-view")) ?? "");
      await page.keyboard.press("Enter");
      await page.waitForURL(new URL(path, origin).href);
      await page.getByRole("dialog").waitFor({ state: "detached" });
    };

    await page.goto(`${origin}/#/settings`);
    await page.locator(".settings-links").waitFor();
    const pages = [
      ...(await page.evaluate<[string, string][]>(LINKS)),
      [t("addPi"), "#/add-pi"],
      [textsIn(language, "devices")("addDevice"), "#/devices/new"],
      [textsIn(language, "access")("titles.audit-log"), "#/access/audit-log"],
    ] as const;

    // The manual is in English, so its words work in every language. This asks the Pi, and so comes
    // first: the requests of History and the report never end while its virtual time stands still.
    await page.setViewportSize({ ...PHONE, height: 500 });
    await search("backup", "#/pis?part=backups");
    const bottom = `document.getElementById("backups-title")?.getBoundingClientRect().bottom`;
    await until("the backups are in view", () => page.evaluate<boolean>(`${bottom} < innerHeight`));
    await page.setViewportSize(WALL);

    for (const [name, path] of pages) await search(name, path);
    await search(t("showWall"), "/wall");
    await page.locator("main.wall").waitFor();
    views.add("wall");
    assert.deepEqual([...views].sort(), [...new Set(routeKinds())].sort());
    assert.deepEqual(problems, []);
  });
}

test("a visitor is asked to sign in before renaming a Pi, and can remove a target", {
  skip,
}, async (context) => {
  const [pi] = await startOffice(context);
  pi.measureAll({ temperature: 21.5, humidity: 44 });
  await pi.call("PUT /v1/targets/kitchen/humidity", { value: 50 });
  const { port } = await serveDashboard(context, pi);
  const { page, problems } = await openPage(browser, context, port, { viewport: PHONE });

  await page.getByRole("link", { name: "Kitchen", exact: true }).click();
  const targets = page.getByRole("region", { name: "Other targets" });
  await waitForText(targets, /Humidity: 50\s%/);
  await screenshot(page, "other-targets");
  await targets.getByRole("button", { name: "Remove target" }).click();
  await targets.waitFor({ state: "detached" });

  await page.goto(`http://127.0.0.1:${port}/#/pis/kitchen-pi`);
  await chooseAction(page, "Change name or room");
  await waitForText(page.getByRole("dialog"), /Sign in|Set up/);
  assert.equal(await page.getByRole("dialog").getByLabel("Room").count(), 0);
  assert.deepEqual(problems, []);
});
