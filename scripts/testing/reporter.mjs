// Reports one process: a line for each test that passed, and the whole error of each that failed.
// For run-job.mjs, a line announces each test that starts, and the last has the results as JSON.
import { relative } from "node:path";
import { processState } from "./process-time.mjs";

export const STARTED = "#started ";
export const RESULTS = "#results ";
const MESSAGE_LINES_MAX = 12;
const PLACES_MAX = 3;
const LINE_CHARS_MAX = 200;
const OWN_SOURCE = /^(?!.*node_modules).*\.tsx?:\d+/;

/** The first lines of an error's message, and the places in this project where it was thrown. */
function summaryOf(error) {
  const lines = String(error?.stack ?? error).split("\n");
  const isPlace = (line) => /^\s+at /.test(line);
  const message = lines.filter((line) => line !== "" && !isPlace(line));
  const places = lines.filter((line) => isPlace(line) && OWN_SOURCE.test(line));
  return [
    ...message.slice(0, MESSAGE_LINES_MAX),
    ...places.slice(0, PLACES_MAX).map((line) => line.replace(`${process.cwd()}/`, "")),
  ].map((line) => line.slice(0, LINE_CHARS_MAX));
}

const fileOf = (test) => relative("", test.file?.replace(/^file:\/\//, "") ?? "");
const titleOf = (test) => `${test.name} in ${fileOf(test)}`;

export default async function* report(events) {
  const results = { passed: 0, failed: [], skipped: [], fileMs: {} };
  for await (const { type, data } of events) {
    // Node.js reports an error that comes after its test has ended in this way.
    if (type === "test:diagnostic" && /^(Error|Warning):/.test(data.message))
      yield `${data.message}\n`;
    if (type === "test:dequeue") yield `\n${STARTED}${JSON.stringify(titleOf(data))}\n`;
    if (type !== "test:pass" && type !== "test:fail") continue;

    const file = fileOf(data);
    const title = titleOf(data);
    if (data.nesting === 0) {
      results.fileMs[file] = (results.fileMs[file] ?? 0) + data.details.duration_ms;
    }

    const indent = "  ".repeat(data.nesting);
    const reason = data.skip || data.todo;
    if (reason) {
      results.skipped.push(reason === true ? title : `${title}: ${reason}`);
    } else if (type === "test:pass") {
      results.passed += 1;
      yield `${indent}✔ ${data.name} (${Math.round(data.details.duration_ms)} ms)\n`;
    } else {
      const cause = data.details.error?.cause ?? data.details.error;
      results.failed.push({ title, summary: summaryOf(cause) });
      yield `${indent}✖ ${data.name}\n${cause?.stack ?? cause}\n`;
    }
  }
  yield `\n${RESULTS}${JSON.stringify({ ...results, cpuS: processState("self").cpuS })}\n`;
}
