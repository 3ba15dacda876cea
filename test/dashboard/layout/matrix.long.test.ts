// "npm run tool -- test-layout [WORD...] [--shots FOLDER]": visits every page on each screen, in
// both themes and languages, in a good and a bad state. Words such as "phone pt" choose some.
import assert from "node:assert/strict";
import test from "node:test";
import { parseArgs } from "node:util";
import { launch, skip } from "../chromium.ts";
import { type Combination, faultsOfAllPages, nameOf } from "./tour.ts";

const { values, positionals: words } = parseArgs({
  options: { shots: { type: "string" } },
  allowPositionals: true,
});

const all = (["phone", "laptop", "wall"] as const).flatMap((screen) =>
  (["light", "dark"] as const).flatMap((theme) =>
    (["en", "pt"] as const).flatMap((language) =>
      (["good", "bad"] as const).map((state): Combination => ({ screen, theme, language, state })),
    ),
  ),
);
const chosen = all.filter((one) => words.every((word) => Object.values(one).includes(word)));
assert.ok(chosen.length > 0, `Choose words of one of these: ${all.map(nameOf).join(", ")}`);

for (const combination of chosen) {
  test(`every page looks right: ${nameOf(combination)}`, { skip }, async (context) => {
    const browser = await launch();
    context.after(() => browser.close());
    const faults = await faultsOfAllPages(context, browser, combination, values.shots);
    assert.ok(faults.length === 0, faults.join("\n"));
  });
}
