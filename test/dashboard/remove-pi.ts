import type { Page } from "playwright-core";

/** Removes the Pi whose page is open, and keeps all Pis that have joined through it. */
export async function removePi(page: Page, name: string): Promise<void> {
  const button = page.getByRole("button", { name: `Remove ${name}` });
  const removed = page.getByText(`${name} was removed`);
  await button.click();

  await removed.or(page.getByRole("checkbox")).first().waitFor();
  if (!(await removed.isVisible())) await button.click();
  await removed.waitFor();
}
