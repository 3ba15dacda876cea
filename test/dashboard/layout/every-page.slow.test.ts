// Checks the layout of every page in two of the combinations from `matrix.long.test.ts`. It also
// plants faults in a page, to prove that the layout checker finds them.

import assert from "node:assert/strict";
import test from "node:test";
import { skip } from "../chromium.ts";
import { serveKitchen } from "../served-office.ts";
import { browser } from "../shared-browser.ts";
import { Inspector } from "./inspector.ts";
import { type Combination, faultsOfAllPages, nameOf, SCREENS } from "./tour.ts";

const NARROW = "width: 3rem; white-space: nowrap";
const SHORTENED = `${NARROW}; overflow: hidden; text-overflow: ellipsis`;

/** Pairs of a kind of fault and HTML that has it. An empty string means that there is no fault. */
const PLANTED = [
  ["", "<p>Nothing is wrong</p>"],
  ["overlap", `<p>One text</p><p style="margin-top: -2.2rem">on another</p>`],
  ["overlap", `<p>Under a field</p><input title="A" style="display: block; margin-top: -3rem">`],
  ["cut off", `<p style="${NARROW}; overflow: hidden">Too long for its box</p>`],
  ["cut off", `<p style="height: 0.7rem; overflow: hidden">Too high</p>`],
  ["cut off", `<p style="${NARROW}; border: 1px solid">Over its border</p>`],
  ["cut off", `<p style="margin-left: -3rem">Left of the window</p>`],
  ["cut off", `<input title="A" placeholder="Too long for its field" style="width: 5rem">`],
  ["cut off", `<p style="${SHORTENED}">Our own words</p>`],
  ["", `<p style="${SHORTENED}">A long name</p>`],
  ["sideways", `<p style="width: 30rem">Wide</p>`],
  ["header", `<header><div class="bar"><b style="width: 100%">One</b><b>Two</b></div></header>`],
  ["axe", `<p style="color: #ddd">Pale</p>`],
] as const;

test("the layout checker finds a planted fault of each kind", { skip }, async (context) => {
  const { port } = await serveKitchen(context);
  const page = await browser.newPage({ viewport: SCREENS.phone, bypassCSP: true, locale: "en-GB" });
  context.after(() => page.close());
  const tab = await Inspector.of(page);
  await tab.load(`http://127.0.0.1:${port}/#/room/none`);
  await page.evaluate(`document.querySelector("main").insertAdjacentHTML("beforeend", "<div>")`);

  for (const [kind, html] of PLANTED) {
    const planted = `document.querySelector("main").lastElementChild`;
    await page.evaluate(`${planted}.innerHTML = ${JSON.stringify(html)}`);
    const faults = kind === "axe" ? await tab.axeFaults() : await tab.layoutFaults(["a long name"]);
    assert.equal([...new Set(faults.map((fault) => fault.split(":")[0]))].join(), kind, html);
  }
});

/** The task comes before its explanation, so one short sentence may stand above a first field. */
const INTRODUCTION_LENGTH_MAX = 80;

async function findLongIntroductions(tab: Inspector): Promise<string[]> {
  const texts = await tab.explore<string[]>("introductions");
  return texts
    .filter(({ length }) => length > INTRODUCTION_LENGTH_MAX)
    .map((text) => `explanation above the first field: ${text}`);
}

const COMBINATIONS: readonly Combination[] = [
  { screen: "phone", theme: "dark", language: "pt", state: "bad" },
  { screen: "laptop", theme: "light", language: "en", state: "good" },
];

for (const combination of COMBINATIONS) {
  test(`no page has layout faults (${nameOf(combination)})`, { skip }, async (context) => {
    const checked = { ...combination, moreFaults: findLongIntroductions };
    assert.deepEqual(await faultsOfAllPages(context, browser, checked), []);
  });
}
