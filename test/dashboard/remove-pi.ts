import type { Page } from "playwright-core";

/** Removes the Pi whose page is open, and keeps everything that was added through it. */
export async function removePi(page: Page, name: string): Promise<void> {
  const button = { name: `Remove ${name}` };
  await page.getByRole("button", button).click();
  await page.getByRole("dialog").getByRole("button", button).click();
  await page.getByText(`${name} was removed`).waitFor();
}
