import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import type { AccessDocument } from "#office/access/schemas";
import { WAIT_MS_MAX } from "../support/until.ts";
import { toggleAccountMenu } from "./chromium.ts";

export async function openSignInDialog(page: Page): Promise<void> {
  await toggleAccountMenu(page);
  await page.locator(".account").getByRole("button", { name: "Sign in" }).click();
}

/** Fills in the open dialog and sends it. */
export async function sendPassword(page: Page, name: string, password: string): Promise<void> {
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill(name);
  // A form for a new password also has the checkbox "Show password", below the field.
  const field = dialog.getByLabel("Password").first();
  await field.fill(password);
  await field.press("Enter");
}

/** Waits for the name in the header. The error says what the dialog shows instead. */
export async function signedIn(page: Page): Promise<void> {
  try {
    await page.locator("header .account b").waitFor({ state: "attached", timeout: WAIT_MS_MAX });
  } catch (cause) {
    const shown = await page.getByRole("dialog").allInnerTexts();
    throw new Error(`not signed in: ${JSON.stringify(shown)}`, { cause });
  }
}

/** Signs in through the account menu. */
export async function signIn(page: Page, name: string, password: string): Promise<void> {
  await openSignInDialog(page);
  await sendPassword(page, name, password);
  await signedIn(page);
}

/** Opens a URL of the dashboard with an existing session, which saves filling in the form. */
export async function openSignedIn(page: Page, url: string, { token }: { readonly token: string }) {
  const reply = await page.goto(new URL("/v1/access", url).href);
  assert.ok(reply);
  const { office } = (await reply.json()) as AccessDocument;
  const session = JSON.stringify(JSON.stringify({ token, office }));
  await page.evaluate(`localStorage.setItem("watercooler.session", ${session})`);

  await page.goto(url);
  await signedIn(page);
}
