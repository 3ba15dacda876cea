// Adds a summary to Node.js's usual report: the mission's tour, the skipped tests, and the failed
// tests with the command that repeats each. CI sets FORBID_SKIPS, which makes a skip fail the run.
// CI and the long tests also collect the failures and skips in the file FAILURES_FILE.
import { appendFileSync } from "node:fs";
import { relative } from "node:path";
import { Readable } from "node:stream";
import type { EventData } from "node:test";
import { spec, type TestEvent } from "node:test/reporters";

const TOUR_FILE = "test/mission.test.ts";
const MESSAGE_LINES_MAX = 6;

class Summary {
  passed = 0;
  tour = "";
  readonly failures: string[] = [];
  readonly skips: string[] = [];
  /** The file, or the suite of a quick file, that is being reported. */
  private testFile = "";

  record({ type, data }: TestEvent): void {
    if (type === "test:stdout" && data.file.endsWith(TOUR_FILE)) this.tour += data.message;
    if (type === "test:start" && data.nesting === 0) this.testFile = testFileOf(data);
    if (type === "test:pass") this.recordPass(data);
    if (type === "test:fail") this.recordFailure(data);
  }

  private recordPass({ name, skip, todo, details }: EventData.TestPass): void {
    const reason = skip || todo;
    if (reason) this.skips.push(`skipped ${name} in ${this.testFile}: ${reason}\n`);
    else if (details.type !== "suite") this.passed += 1;
  }

  private recordFailure({ name, details: { error } }: EventData.TestFail): void {
    // The tests that have failed inside it are listed instead.
    if ("failureType" in error && error.failureType === "subtestsFailed") return;

    const message = String(error.cause ?? error).split("\n");
    const lines = [
      `failed ${name} in ${this.testFile}`,
      ...message.slice(0, MESSAGE_LINES_MAX),
      `To run this file alone: npm run test:files -- ${this.testFile}`,
    ];
    this.failures.push(`${lines.join("\n    ")}\n`);
  }
}

/** A helper may declare a test, so the place of the declaration isn't always the test's file. */
function testFileOf({ name, file = "", entryFile = file }: EventData.TestStart): string {
  return name.endsWith(".test.ts") ? name : relative("", entryFile);
}

export default async function* report(events: AsyncIterable<TestEvent>): AsyncIterable<string> {
  const summary = new Summary();
  const recorded = Readable.from(events).map((event: TestEvent) => {
    summary.record(event);
    return event;
  });
  yield* recorded.compose(spec());

  const { passed, tour, failures, skips } = summary;
  const { FAILURES_FILE, FORBID_SKIPS } = process.env;
  const problems = [...failures, ...skips].join("");
  if (FAILURES_FILE !== undefined) appendFileSync(FAILURES_FILE, problems);

  if (tour !== "") yield `\nThe tour of a real mesh, from ${TOUR_FILE}:\n${tour}`;
  yield `\n${problems}`;

  if (FORBID_SKIPS === "true" && skips.length > 0) {
    process.exitCode = 1;
    yield "In CI, a skipped test is a failure.\n";
  }
  // Node.js succeeds if a pattern matches no file.
  if (passed + failures.length + skips.length === 0) {
    process.exitCode = 1;
    yield "No test has run. Check the paths that you gave.\n";
  }
  yield `${passed} passed, ${failures.length} failed, ${skips.length} skipped\n`;
}
