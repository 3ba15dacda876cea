import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { accessibilityIssues, PHONE, screenshot, WALL } from "./chromium.ts";

/** Checks a page's accessibility and its width on a phone and a laptop, and takes screenshots. */
export async function inspect(page: Page, name: string): Promise<void> {
  assert.deepEqual(await accessibilityIssues(page), []);

  const before = page.viewportSize() ?? WALL;
  for (const viewport of [PHONE, WALL]) {
    await page.setViewportSize(viewport);
    assert.ok(await page.evaluate("document.documentElement.scrollWidth <= innerWidth"), name);
    await screenshot(page, `${name}-${viewport.width}`);
  }
  await page.setViewportSize(before);
}
