import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { keepPackage, skipWithoutDpkg, withUpdateFolder } from "../support/kept-package.ts";
import { RealOffice } from "../support/real-office.ts";
import { launch, screenshot, skip as skipWithoutBrowser } from "./chromium.ts";
import { openSignedIn, WARNING_ACCEPTED } from "./sign-in.ts";

const skip = skipWithoutBrowser || skipWithoutDpkg;

test("an administrator chooses the Pi from which the install command downloads the package", {
  skip,
}, async (context) => {
  const office = RealOffice.empty(context);
  const updateFolder = join(office.folder, "update");
  const hash = createHash("sha256")
    .update(readFileSync(keepPackage(updateFolder)))
    .digest("hex");
  const [lab, hall] = await office.add(
    { name: "lab-pi" },
    { name: "hall-pi", prefix: withUpdateFolder(updateFolder) },
  );
  await Promise.all([lab.up(), hall.up()]);
  const olivia = await office.addAdministrator();

  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({ locale: "en-GB", ...WARNING_ACCEPTED });
  const origin = String(lab.api).replace("http:", "https:");
  const askedOrigins = new Set<string>();
  page.on("request", (request) => askedOrigins.add(new URL(request.url()).origin));
  await openSignedIn(page, `${origin}/#/add-pi`, olivia);
  const choose = (label: string) =>
    page.getByLabel("Download Watercooler from").selectOption({ label });
  const line = page.locator("code", { hasText: "curl" });

  await page.getByRole("button", { name: "Create a join code" }).click();
  await page.getByText("“lab-pi” doesn't have an installation package").waitFor();
  await choose("hall-pi");
  const text = (await line.textContent()) ?? "";
  assert.doesNotMatch(text, / {2}/, "a browser would copy only one of these spaces");
  for (const part of [hash, `${hall.api}/v1/packages/`, " --join "]) {
    assert.ok(text.includes(part), text);
  }
  assert.deepEqual([...askedOrigins], [origin], "a browser accepts the certificate at one address");
});

test("a Pi that runs from a clone shows commands that work there", {
  skip: skipWithoutBrowser,
}, async (context) => {
  const office = RealOffice.empty(context);
  const [lab] = await office.add({ name: "lab-pi", prefix: ["env", "WATERCOOLER_HINTS="] });
  await lab.up();
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({ locale: "en-GB" });
  await openSignedIn(page, `${lab.api}/#/add-pi`, await office.addAdministrator());

  await page.getByRole("button", { name: "Create a join code" }).click();
  await page.getByText(/^node bin\/watercooler\.js up --data ~\/node2 --join \S+$/).waitFor();
  await screenshot(page, "add-pi-in-clone");
  assert.equal(await page.getByText("sudo").count(), 0);
});
