// One new office of real Pis, over plain HTTP. Each test goes on where the one before has ended.
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Browser, Locator, Page } from "playwright-core";
import { makeLink } from "#api/client/access";
import { newKey } from "#api/client/keys";
import { keyOfPassword } from "#api/client/passwords";
import type { AccessDocument } from "#office/access/schemas";
import { recoverySeed } from "#office/access/shared/recovery-key";
import { phoneChange } from "#office/people/changes";
import type { RoomDocument } from "#office/rooms/schemas";
import type { SettingsDocument } from "#office/settings/schemas";
import { makeRootKey } from "#trust/keys/root-key";
import { KeyHolder } from "../support/administrator.ts";
import { run } from "../support/cli-harness.ts";
import type { NodeProcess } from "../support/node-process.ts";
import { TARGET_RULE } from "../support/office-changes.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";
import { accessibilityIssues, card, launch, PHONE, screenshot, skip } from "./chromium.ts";
import { KEY_MS_MAX, sendPassword, signedIn, signIn } from "./sign-in.ts";

const HOST = "watercooler.lan";
const BEA = ["Bea", "gravel otter plum sonnet kiosk"] as const;
const office = new RealOffice();
const problems: string[] = [];
/** Everything that the browsers have sent. */
const sent: string[] = [];
let [first, second]: NodeProcess[] = [];
let browser: Browser;
let nora: Page;
let words = "";
let paper = "";

const urlOf = (pi = first) => `http://${HOST}:${new URL(pi?.api ?? "").port}/`;
const access = () => first?.get<AccessDocument>("/v1/access");
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });
const textOf = async (element: Locator) => (await element.textContent()) ?? "";
const section = (name: string) => nora.getByRole("region", { name, exact: true });
const target = async (room: string) =>
  (await first?.get<RoomDocument>(`/v1/rooms/${room}`))?.targets.temperature?.value;

async function open(url: string, viewport = { width: 1_280, height: 860 }): Promise<Page> {
  const page = await browser.newPage({ viewport });
  page.setDefaultTimeout(KEY_MS_MAX / 2);
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("dialog", (question) => question.accept());
  page.on("request", (one) =>
    sent.push(JSON.stringify([one.url(), one.headers(), one.postData()])),
  );
  await page.goto(url);
  return page;
}

async function holder(name: string, password: string): Promise<KeyHolder> {
  return new KeyHolder(
    await keyOfPassword({ office: (await access())?.office ?? "", name, password }),
  );
}

/** Opens the wall and a door sign from the page, and closes their tabs again. */
async function openScreens(page: Page): Promise<void> {
  for (const [route, link] of [
    ["", "/wall"],
    ["room/lab", "/sign"],
  ]) {
    await page.goto(`${urlOf()}#/${route}`);
    const opened = page.context().waitForEvent("page");
    await page.locator(`a[href^="${link}"]`).dispatchEvent("click");
    const tab = await opened;
    await tab.getByText("Lab").first().waitFor();
    await tab.close();
  }
}

before(async () => {
  if (skip !== false) return;
  const wish = { office: undefined, sensors: [] };
  [first, second] = await office.add({ name: "lab", ...wish }, { name: "hall", ...wish });
  // Browsers trust loopback addresses like HTTPS, but not a name.
  browser = await launch({ flags: [`--host-resolver-rules=MAP ${HOST} 127.0.0.1`] });
  await first?.up();
});
after(async () => {
  await browser?.close();
  await office.remove();
});

test("the setup link makes the owner, with six words or a strong password", { skip }, async () => {
  const { hash } = new URL((await access())?.setup_link ?? "");
  nora = await open(`${urlOf()}#setup=wrong`);
  assert.equal(await nora.evaluate("isSecureContext"), false);
  await sendPassword(nora, "Nora", "passwordpassword");
  await nora.getByText("This password is too easy to guess").waitFor();
  await sendPassword(nora, "Nora", BEA[1]);
  await nora.getByText("This setup link was not accepted").waitFor({ timeout: KEY_MS_MAX });
  await button(nora, "Close").click();

  await nora.goto(urlOf() + hash);
  await nora.getByRole("dialog").waitFor();
  await nora.reload();
  words = await textOf(nora.locator(".secret", { hasText: /^(\w+ ){5}\w+$/ }));
  await nora.getByLabel("Name").fill("Nora");
  assert.deepEqual(await accessibilityIssues(nora), []);
  await screenshot(nora, "setup");
  await button(nora, "Become the owner").click();
  await nora.getByRole("progressbar").waitFor();
  await signedIn(nora);
  assert.equal((await access())?.owner?.name, "Nora");
  // The code leaves the address when the dialog closes, a moment after the name is shown.
  await nora.waitForURL(urlOf());
});

test("the first steps are ticked off by the office's data, and then go", { skip }, async () => {
  const steps = section("First steps");
  const done = (step: string) => steps.locator("summary", { hasText: `${step} ✓` }).waitFor();
  await steps.getByText("Save the recovery key").waitFor();
  assert.equal(await steps.getByText("✓").count(), 0);

  await steps.getByText("Add a Pi").click();
  await button(nora, "Create a join code").click();
  await button(nora, "Copy").click();
  await button(nora, "Copied").waitFor();
  const line = await nora.evaluate<string>("String(getSelection())");
  const [, code = ""] = /watercooler join (\S+)$/.exec(line) ?? [];
  const peer = `127.0.0.1:${first?.plan.meshPort}`;
  const joined = await run(["join", code, peer, "--config", second?.prepare() ?? ""]);
  assert.equal(joined.code, 0, joined.stderr);
  await second?.up();
  await steps.getByText("hall has joined").waitFor();
  await done("Add a Pi");

  const owner = await holder("Nora", words);
  for (const pi of office.nodes) {
    await owner.change(
      pi.api ?? "",
      await pi.devices({ sensors: [{ platform: "push", name: "box" }] }),
    );
    assert.equal(await pi.push("box", 21.4), 202);
  }
  await done("Add a sensor");

  // Until the owner has saved the recovery key, the page fetches it for her new password.
  await nora.goto(`${urlOf()}#/access`);
  await button(nora, "Change my password").click();
  words = await textOf(nora.getByRole("dialog").locator(".secret", { hasText: /\w/ }));
  await nora.getByLabel("New password", { exact: true }).press("Enter");
  await nora.getByRole("dialog").waitFor({ state: "detached", timeout: KEY_MS_MAX });
  await nora.goto(`${urlOf()}#/`);

  await steps.getByText("Save the recovery key").click();
  await button(nora, "Show the recovery key").click();
  paper = await textOf(steps.locator(".secret"));
  assert.ok(recoverySeed(paper).ok);
  await steps.getByText("Register your phone").click();
  assert.deepEqual(await accessibilityIssues(nora), []);
  await screenshot(nora, "first-steps");
  await nora.emulateMedia({ media: "print" });
  assert.match(
    await nora.evaluate("document.body.innerText"),
    /^Watercooler: Recovery key[^✓]*NAME$/,
  );
  await nora.emulateMedia({ media: null });
  await nora.getByLabel("I have printed it").check();
  await button(nora, "Delete it from the Pis").click();
  await done("Save the recovery key");

  const phone = phoneChange("3c:22:fb:00:00:01", "Nora", "12345678");
  await (await holder("Nora", words)).change(first?.api ?? "", [phone]);
  await steps.waitFor({ state: "detached" });
});

test("the owner who came by the setup link stays signed in beside the wall and a door sign", {
  skip,
}, async () => {
  await openScreens(nora);
  assert.equal(await textOf(nora.locator("header .account b")), "Nora");
});

test("a change asks to sign in at any Pi, and keeps what was typed", { skip }, async () => {
  const page = await open(`${urlOf(second)}#/settings/rules/presence`, PHONE);
  const field = page.getByLabel("Away after", { exact: true });
  await field.fill("20");
  await button(page, "Save").click();
  await page.getByRole("dialog").getByLabel("Name").waitFor();
  await page.keyboard.press("Escape");
  await page.getByText("To change this, sign in as an administrator.").waitFor();
  await button(page, "Save").click();
  await sendPassword(page, "Nora", "not her password");
  await page.getByText("The name or the password is wrong").waitFor({ timeout: KEY_MS_MAX });
  await screenshot(page, "sign-in");
  await sendPassword(page, " nora", words);
  await signedIn(page);
  const settings = () => first?.get<SettingsDocument>("/v1/settings");
  await until("the other Pi has it", async () => /20min/.test(JSON.stringify(await settings())));

  const { secret } = (await holder("Nora", words)).key;
  const stored = JSON.stringify(await page.context().storageState({ indexedDB: true }));
  const kept = await page.evaluate(
    "JSON.stringify([sessionStorage, history.state, name, location])",
  );
  for (const text of [stored, String(kept), ...sent]) {
    assert.ok(!text.includes(secret) && !text.includes(words), text);
  }
  await page.reload();
  await page.getByText("Only administrators can do this.").waitFor();
  await page.close();
});

test("the owner adds an administrator, and sees what ends when she removes her", {
  skip,
}, async () => {
  await nora.goto(`${urlOf()}#/access`);
  await button(nora, "Add an administrator").click();
  await nora.getByLabel("Name", { exact: true }).fill("Bea");
  await button(nora, "Save").first().click();
  await nora.getByText("Bea can now sign in").waitFor({ timeout: KEY_MS_MAX });
  await button(nora, "New password").click();
  await nora.getByLabel("Password").fill("Bea at the watercooler");
  await nora.keyboard.press("Enter");
  await nora.getByText("This password is too easy to guess").waitFor();
  await nora.getByLabel("Password").fill(BEA[1]);
  await nora.keyboard.press("Enter");
  await nora.getByText("Bea can now sign in").waitFor({ timeout: KEY_MS_MAX });

  await (await holder("Nora", words)).change(first?.api ?? "", [TARGET_RULE]);
  const bea = await open(`${urlOf()}#/access`, PHONE);
  await signIn(bea, ...BEA);
  await bea.getByText("For a new password, ask the owner.").waitFor();
  await screenshot(bea, "signed-in-phone");
  await bea.goto(`${urlOf()}#/`);
  for (const name of ["Lab", "Hall"]) await card(bea, name).getByText("Set target").click();
  await until(
    "both targets are set",
    async () => (await target("lab")) === 21 && (await target("hall")) === 21,
  );

  const screen = { name: "Screen", role: "view", endsMs: null };
  await (await holder(...BEA)).change(first?.api ?? "", [
    { key: `link/${newKey().id}`, value: screen },
    { key: "calendar/hall", value: "https://127.0.0.1:1/hall.ics" },
  ]);
  await button(nora, "Remove").click();
  await nora.getByLabel("Screen · View").waitFor();
  await nora.getByText("which Bea may know: Address of the calendar of Hall.").waitFor();
  await screenshot(nora, "remove-administrator");
  await button(nora, "Remove Bea").click();
  await nora.getByText("Bea is no longer an administrator.").waitFor();
  await nora.getByText("These links have stopped: Screen.").waitFor();
  assert.deepEqual([await target("lab"), await target("hall")], [21, 21]);
  await (await holder("Nora", words)).change(first?.api ?? "", [
    { key: "target/hall/temperature" },
  ]);
  await until("the hall has no target", async () => (await target("hall")) === undefined);
  await card(bea, "Lab").getByLabel("Raise the target").click();
  await bea.getByText("You were signed out").waitFor();
  await bea.close();
});

test("a link works in its room, also after a reload, until it is revoked", { skip }, async () => {
  await nora.getByLabel("the office is closed").check();
  await nora.locator(".save").getByRole("button", { name: "Save" }).click();
  await until("visitors may do nothing", async () => (await access())?.visitors === "none");
  await nora.getByText("Add a link").click();
  await nora.getByLabel("Who or what is it for?").fill("Rui");
  await nora.getByLabel("It can change").selectOption("Hall");
  await button(nora, "Create link").click();
  const { hash } = new URL(await textOf(section("Links").locator("code")));
  await section("Links")
    .getByText(/Set targets and switch · Hall · Until .* · Made by Nora/)
    .waitFor();
  await section("Join codes").getByText("1 of 1 used").waitFor();
  const log = section("Who changed what");
  await log.getByText(/Nora changed the setting “Away after”.*through hall/).waitFor();
  assert.deepEqual(await accessibilityIssues(nora), []);
  await screenshot(nora, "access");

  const rui = await open(`${urlOf()}#/room/lab`, PHONE);
  await rui.getByText("You need a link to see this office").waitFor();
  await rui.goto(urlOf() + hash);
  await card(rui, "Hall").getByText("Set target").waitFor();
  assert.equal(rui.url(), urlOf());
  await rui.reload();
  await card(rui, "Hall").getByText("Set target").click();
  await until("the link has set the target", async () => (await target("hall")) === 21);
  assert.equal(await card(rui, "Lab").getByLabel("Raise the target").count(), 0);
  await openScreens(rui);
  await rui.reload();
  await rui.goto(`${urlOf()}#/people`);
  await card(rui, "Nora").waitFor();
  assert.ok(
    sent.every((text) => !text.includes(hash.slice("#link=".length))),
    "never sent",
  );

  await section("Links").getByRole("button", { name: "Revoke" }).click();
  await rui.getByText("Your link has ended or was revoked.").waitFor();
  await card(rui, "Nora").waitFor({ state: "detached" });
  // The first one was Bea's.
  await log.getByText("Nora revoked a link.").nth(1).waitFor();
  assert.equal(await log.getByText("Nora revoked a link.").count(), 2);
});

test("an administrator lets her phone switch, which outlasts a reload", { skip }, async () => {
  const phone = await open(nora.url(), PHONE);
  await button(phone, "Sign in as an administrator").click();
  await sendPassword(phone, "Nora", words);
  await button(phone, "Let this phone switch").click();
  await phone.getByText("this browser can switch without your password").waitFor();
  await phone.locator("b", { hasText: "Nora's phone" }).first().waitFor();
  await screenshot(phone, "own-link");

  await phone.goto(`${urlOf()}#/`);
  await phone.reload();
  await card(phone, "Lab").getByLabel("Raise the target").waitFor();
  await phone.close();
});

test("the recovery key gives the owner a new password on the page, and all stays", {
  skip,
}, async () => {
  const owner = await holder("Nora", words);
  const link = await makeLink(await owner.session(first?.api ?? ""), {
    name: "Wall",
    role: "view",
    endsMs: null,
  });
  await button(nora, "Sign out").click();
  await button(nora, "Sign in as an administrator").click();
  await screenshot(nora, "forgot-button");
  await button(nora, "Forgot your password?").click();
  const dialog = nora.getByRole("dialog");
  const attempt = async (name: string, key: string, password: string) => {
    await dialog.getByLabel("Recovery key").fill(key);
    await sendPassword(nora, name, password);
  };
  await attempt("Nora", paper.slice(0, -3), BEA[1]);
  await dialog.getByText("The recovery key has a typo").waitFor();
  await attempt("Nora", makeRootKey().text, BEA[1]);
  await dialog.getByText("belongs to another office").waitFor();
  await attempt("Nora", paper, "Nora Nora Nora 2026");
  await dialog.getByText("too easy to guess").waitFor();
  assert.deepEqual(await accessibilityIssues(nora), []);
  await screenshot(nora, "forgot");
  await attempt("Norah", paper, BEA[1]);
  await dialog.getByText("The owner is called Nora").waitFor({ timeout: KEY_MS_MAX });
  await attempt("Nora", paper, BEA[1]);
  await signedIn(nora);

  const statusOf = async (one: KeyHolder) => (await one.fetch(`${first?.api}/v1/access`)).status;
  assert.deepEqual([await statusOf(owner), await statusOf(new KeyHolder(link))], [401, 200]);
  assert.deepEqual([await target("lab"), (await access())?.visitors], [21, "none"]);
  assert.ok(sent.every((text) => !text.includes(paper) && !text.includes(BEA[1])));
});

test("a join code can be revoked, and the owner can sign out", { skip }, async () => {
  await nora.setViewportSize(PHONE);
  await nora.getByRole("link", { name: "Add a Pi" }).click();
  await nora.getByLabel("Number of Pis").selectOption("5");
  await button(nora, "Create a join code").click();
  await nora.getByText("Waiting for the new Pi").waitFor();
  await nora.goBack();
  const unused = section("Join codes").getByRole("listitem").filter({ hasText: "0 of 5 used" });
  await unused.getByRole("button", { name: "Revoke" }).click();
  await section("Join codes")
    .getByText(/0 of 5 usedRevoked/)
    .waitFor();
  await nora.locator(".settings-menu summary").click();
  await nora.getByText("Português").click();
  await nora.locator(".settings-menu summary").click();
  await nora.getByText("Nora revogou um código de adesão.").waitFor();
  assert.ok(await nora.evaluate("document.documentElement.scrollWidth <= innerWidth"));
  await screenshot(nora, "access-phone");
  await button(nora, "Sair").click();
  await nora.getByText("Precisa de um link para ver este escritório").waitFor();
  assert.deepEqual(problems, []);
});
