import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { readBackup } from "../daemon/backup/backup-files.ts";
import { RealOffice } from "../support/real-office.ts";
import { accessibilityIssues, launch, PHONE, screenshot, skip } from "./chromium.ts";
import { openSignedIn, WARNING_ACCEPTED } from "./sign-in.ts";

test("an administrator downloads a backup and the settings file", { skip }, async (context) => {
  const office = RealOffice.empty(context);
  const [lab] = await office.add({ name: "lab-pi" });
  await lab.up();
  const olivia = await office.addAdministrator();

  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({ locale: "en-GB", viewport: PHONE, ...WARNING_ACCEPTED });
  const panel = page.getByRole("region", { name: "Backups" });
  const download = async (name: string) => {
    const started = page.waitForEvent("download");
    await panel.getByRole("button", { name }).click();
    const file = await started;
    await panel.getByText(`Your browser has received ${file.suggestedFilename()}.`).waitFor();
    return { name: file.suggestedFilename(), path: await file.path() };
  };
  const hasHistory = (path: string) => {
    const backup = readBackup(path);
    return backup.ok ? backup.value.files.includes("history.db") : assert.fail(backup.error);
  };

  await page.goto(`${lab.api}/#/pis`);
  await panel.getByText("Only administrators can do this.").waitFor();
  assert.equal(await panel.getByRole("button", { name: "Download" }).count(), 0);

  await openSignedIn(page, `${lab.api}/#/pis`.replace("http:", "https:"), olivia);
  const whole = await download("Download a backup");
  assert.match(whole.name, /^lab-pi-\d{4}-\d\d-\d\d\.backup$/);
  assert.equal(hasHistory(whole.path), true);

  await panel.getByLabel("Include past readings").uncheck();
  assert.equal(hasHistory((await download("Download a backup")).path), false);

  const settings = await download("Download the settings file");
  assert.equal(settings.name, "office.yaml");
  assert.equal(readFileSync(settings.path, "utf8"), (await lab.cli("settings", "export")).stdout);
  await screenshot(page, "backups");
  assert.deepEqual(await accessibilityIssues(page), []);

  // A connection that breaks must not look like a finished download.
  await page.route("**/v1/backup*", (route) => route.abort());
  await panel.getByRole("button", { name: "Download a backup" }).click();
  await panel.getByRole("alert").waitFor();
  assert.equal(await panel.getByText(/has received .*\.backup/).count(), 0);
});
