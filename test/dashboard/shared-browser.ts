import { after } from "node:test";
import type { Browser } from "playwright-core";
import { launch, skip } from "./chromium.ts";

/**
 * One Chromium for all tests of this process. Each `browser.newPage()` has its own cookies and
 * storage. Without Chromium this is undefined, so every test that uses it needs the option `skip`.
 */
export const browser = (skip === false ? await launch() : undefined) as Browser;

after(() => browser?.close());
