import type { Page, Route } from "playwright-core";

/**
 * Lets requests fail until someone presses "Try again". The page also repeats them by itself, so
 * lifting the failure any earlier could remove the button before it is pressed.
 */
export async function failUntilRetried(
  page: Page,
  pattern: string,
  fail: (route: Route) => Promise<void>,
): Promise<void> {
  await page.evaluate(`window.isFailing = true;
    addEventListener("click", ({ target }) => {
      if (target.textContent === "Try again") window.isFailing = false;
    }, { capture: true });`);

  await page.route(pattern, async (route) => {
    // A page that is being reloaded can't answer, and has forgotten the failure anyway.
    const isFailing = await page.evaluate("window.isFailing").catch(() => false);
    return isFailing ? fail(route) : route.fallback();
  });
}
