import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import { until } from "../support/until.ts";
import { accessibilityIssues, PHONE, screenshot, WALL } from "./chromium.ts";

/** Checks a page's accessibility and its width on a phone and a laptop, and takes screenshots. */
export async function inspect(page: Page, name: string): Promise<void> {
  assert.deepEqual(await accessibilityIssues(page), []);

  const before = page.viewportSize() ?? WALL;
  for (const viewport of [PHONE, WALL]) {
    await page.setViewportSize(viewport);
    // Some parts are drawn again for the new width, which takes a moment.
    await until(`${name} fits a width of ${viewport.width}`, () =>
      page.evaluate<boolean>("document.documentElement.scrollWidth <= innerWidth"),
    );
    await screenshot(page, `${name}-${viewport.width}`);
  }
  await page.setViewportSize(before);
}
