// The arguments with which the tools start Node.js's test runner.

/** A test on an emulated Pi, or of a simulated week, may take hours. */
const TEST_MS_MAX = 4 * 3_600_000;

/** Returns the arguments that run these test files, one at a time. */
export function testArgs(...patterns: string[]): string[] {
  return [
    "--experimental-config-file=node.config.json",
    "--test",
    "--test-concurrency=1",
    `--test-timeout=${TEST_MS_MAX}`,
    ...patterns,
  ];
}

/**
 * Returns the arguments for a folder in test/system, such as "esphome". With `words`, they only run
 * the files whose names contain one of these words.
 */
export function suiteArgs(folder: string, words: readonly string[] = []): string[] {
  const names = words.length === 0 ? ["*"] : words.map((word) => `*${word}*`);
  return testArgs(...names.map((name) => `test/system/${folder}/${name}.test.ts`));
}
