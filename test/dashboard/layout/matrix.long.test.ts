// Visits every page on each screen size, in both themes and both languages, with the office in a
// good and in a bad state.
//
// Run it with `npm run tool -- test-layout [WORD...] [--shots FOLDER]`. Words such as "phone pt"
// limit the run to the matching combinations.

import assert from "node:assert/strict";
import test from "node:test";
import { parseArgs } from "node:util";
import { launch, skip } from "../chromium.ts";
import { type Combination, faultsOfAllPages, nameOf } from "./tour.ts";

const { values, positionals: words } = parseArgs({
  options: { shots: { type: "string" } },
  allowPositionals: true,
});

const combinations = (["phone", "laptop", "wall"] as const).flatMap((screen) =>
  (["light", "dark"] as const).flatMap((theme) =>
    (["en", "pt"] as const).flatMap((language) =>
      (["good", "bad"] as const).map((state): Combination => ({ screen, theme, language, state })),
    ),
  ),
);
const chosen = combinations.filter((combination) =>
  words.every((word) => Object.values(combination).includes(word)),
);
assert.ok(
  chosen.length > 0,
  `Choose words of one of these: ${combinations.map(nameOf).join(", ")}`,
);

for (const combination of chosen) {
  test(`no page has layout faults (${nameOf(combination)})`, { skip }, async (context) => {
    const browser = await launch();
    context.after(() => browser.close());
    const faults = await faultsOfAllPages(context, browser, combination, values.shots);
    assert.ok(faults.length === 0, faults.join("\n"));
  });
}
