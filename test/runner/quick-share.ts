import { globSync } from "node:fs";
import { describe } from "node:test";

const SHARES = 3;
/** The folders in test/system need other programs, and the mission's test has its own process. */
const OTHERS = ["**/*.{essential,slow,long}.test.ts", "test/system/*/*", "test/mission.test.ts"];

/**
 * Runs every third quick test file in this process, because loading the program takes longer than
 * most files do. Each file becomes a suite, so its hooks only apply to its own tests.
 */
export function runShare(share: 1 | 2 | 3): void {
  const files = globSync("test/**/*.test.ts", { exclude: OTHERS }).sort();

  for (const file of files.filter((_, index) => index % SHARES === share - 1)) {
    describe(file, () => import(`../../${file}`));
  }
}
