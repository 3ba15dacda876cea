// How soon the dashboard shows its first reading on a slow device, in a small and a large office.
import type { Browser } from "playwright-core";
import { launch, WHOLE_CHROMIUM } from "#test/dashboard/chromium";
import { tab } from "#test/dashboard/large-office";
import { median } from "../measuring.ts";
import { reportGoal } from "../report.ts";
import { SLOWDOWN, serveRooms } from "./office.ts";

const RUNS = 15;

/** Script for the page: stores when the first room's value was painted. */
export const WATCH = `window.painted = new Promise((resolve) => new MutationObserver((_, watch) => {
  if (document.querySelector(".room .value, .data-row .value") === null) return;
  watch.disconnect();
  requestAnimationFrame(() => setTimeout(() => resolve(performance.now())));
}).observe(document, { childList: true, subtree: true }))`;

async function paint(browser: Browser, url: string): Promise<number> {
  const { page, close } = await tab(browser, SLOWDOWN);
  await page.addInitScript(WATCH);
  await page.goto(url);
  const spanMs = Number(await page.evaluate("window.painted"));
  await close();
  return spanMs;
}

export async function measure(): Promise<void> {
  const browser = await launch({ program: WHOLE_CHROMIUM });
  const smallUrl = await serveRooms(5);
  const largeUrl = await serveRooms(300);

  // The offices take turns, so that other load on the machine affects both equally.
  const small: number[] = [];
  const large: number[] = [];
  for (let run = 0; run < RUNS; run++) {
    small.push(await paint(browser, smallUrl));
    large.push(await paint(browser, largeUrl));
  }
  await browser.close();

  reportGoal("paint", median(large));
  reportGoal("paintRatio", median(large) / median(small));
}
