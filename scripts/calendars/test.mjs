// "npm run tool -- test-calendars": reads the calendars in the source archive of PyPI's
// recurring-ical-events, and compares our bookings with that library's. Then it serves each file,
// and some hostile ones, to the process that a Pi starts.

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { homedir } from "node:os";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { diagnosisIn } from "#base/problems/diagnoses";
import { bookingsIn } from "#office/calendars/feed/occurrences";
import { readFeed } from "#office/calendars/feed/start-reader";

const VERSION = "3.10.3";
const ZONE = "America/New_York";
const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache");
const folder = join(cache, "watercooler-calendars", VERSION);
const source = `recurring_ical_events-${VERSION}`;
const python = join(folder, "bin/python");
const run = (program, ...args) =>
  execFileSync(program, args, { maxBuffer: 2 ** 28, stdio: ["ignore", "pipe", "inherit"] });

/** The known kinds of difference, with their files. */
const EXPLANATIONS = {
  "the reference refuses a rule with a misspelt part, which we ignore": [
    "bad_rrule_missing_until_event",
  ],
  "an event that ends before its start books nothing; the reference swaps the two": [
    "end_before_start_event",
    "issue_132_swapped_start_and_end",
  ],
  "dates and times without a zone are in the office's; the reference takes that of the other end, or X-WR-TIMEZONE":
    [
      "issue_201_mixed_datetime_and_date",
      "issue_201_test_matrix",
      "issue_86_x_wr_timezone_without_time_zone_in_dt",
    ],
  "an event that lies after the end of its series still books the room": [
    "issue_117_until_before_dtstart",
    "issue_253_additional_recurrence_id",
  ],
  "a series that ends on a date includes that day": ["issue_75_range_parameter"],
};

function install() {
  console.log(`Installing recurring-ical-events ${VERSION} in ${folder} ...`);
  rmSync(folder, { recursive: true, force: true });
  run("python3", "-m", "venv", folder);
  const name = "recurring-ical-events";
  const pip = (command, ...args) => run(python, "-m", "pip", command, "--quiet", ...args);
  pip("install", `${name}==${VERSION}`);
  pip("download", "--no-deps", "--no-binary", name, "--dest", folder, `${name}==${VERSION}`);
  run("tar", "-xf", join(folder, `${source}.tar.gz`), "-C", folder);
  writeFileSync(join(folder, "installed"), "");
}

/** Copies the calendars. Many have only transparent events, so these get a second, opaque copy. */
function calendarFiles() {
  const from = join(folder, source, "recurring_ical_events/test/calendars");
  const to = join(folder, "ics");
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from).filter((one) => one.endsWith(".ics"))) {
    const bytes = readFileSync(join(from, name), "latin1");
    writeFileSync(join(to, name), bytes, "latin1");
    const opaque = bytes.replaceAll("TRANSP:TRANSPARENT", "TRANSP:OPAQUE");
    if (opaque !== bytes) writeFileSync(join(to, `${name}.opaque`), opaque, "latin1");
  }
  return readdirSync(to).map((name) => join(to, name));
}

function compare(files) {
  const script = fileURLToPath(new URL("reference.py", import.meta.url));
  const reference = JSON.parse(run(python, script, ZONE, ...files));
  const text = (span) => span.map((ms) => new Date(ms).toISOString().slice(0, 16)).join(" to ");
  const differing = new Map();
  let equal = 0;
  for (const file of files) {
    const differences = reference[file].flatMap(({ fromMs, toMs, bookings = [], error }) => {
      const found = bookingsIn(readFileSync(file, "latin1"), { fromMs, toMs, zone: ZONE });
      const ours = new Set(found.bookings.map((one) => text([one.fromMs, one.toMs])));
      const theirs = new Set(bookings.map(text));
      equal += [...ours].filter((one) => theirs.has(one)).length;
      if (error) return `the reference fails: ${error.slice(0, 100)}`;
      return [
        ...[...ours].filter((one) => !theirs.has(one)).map((one) => `only ours: ${one}`),
        ...[...theirs].filter((one) => !ours.has(one)).map((one) => `only theirs: ${one}`),
      ];
    });
    if (differences.length > 0) differing.set(basename(file).split(".ics")[0], differences);
  }
  console.log(`${equal} bookings are equal. ${differing.size} calendars differ.`);
  for (const [why, names] of Object.entries(EXPLANATIONS)) {
    console.log(`${names.filter((name) => differing.delete(name)).length}: ${why}`);
  }
  for (const [name, all] of differing) {
    console.log(
      `NOT EXPLAINED: ${name} (${all.length})\n  ${[...all.slice(0, 3), ...all.slice(3).slice(-2)].join("\n  ")}`,
    );
    process.exitCode = 1;
  }
}

const calendar = (events) => `BEGIN:VCALENDAR\n${events}END:VCALENDAR\n`;
const event = (lines) =>
  `BEGIN:VEVENT\nDTSTART:20000101T090000\nDURATION:PT1H\n${lines}\nEND:VEVENT\n`;
const described = (at) => event(`UID:${at}\nDESCRIPTION:${"a".repeat(400)}`);
const many = (count, make) => Array.from({ length: count }, (_, at) => make(at)).join("");
const HOSTILE = {
  "each second": () => calendar(event("RRULE:FREQ=SECONDLY")),
  "30 February": () => calendar(event("RRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30")),
  "9 MB": () => calendar(many(19_000, described)),
  "50 MB": () => calendar(many(100_000, described)),
  "10,000 rules for each second": () =>
    calendar(many(10_000, (at) => event(`UID:${at}\nRRULE:FREQ=SECONDLY`))),
};

/** Fails if a real calendar is refused, or if this process is held up while one is read. */
async function serve(files) {
  let body = "";
  const server = createServer((_, response) => response.end(body));
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = `http://127.0.0.1:${server.address().port}/`;
  const query = { address, fromMs: Date.UTC(2027, 0, 4), toMs: Date.UTC(2027, 0, 12), zone: ZONE };
  for (const file of files.filter((name) => name.endsWith(".ics"))) {
    body = readFileSync(file);
    const { ok, error } = await readFeed(query);
    if (!ok) console.log(`REFUSED: ${basename(file)}: ${diagnosisIn("en", error)}`);
    if (!ok) process.exitCode = 1;
  }
  for (const [name, make] of Object.entries(HOSTILE)) {
    body = Buffer.from(make());
    const startMs = performance.now();
    const before = process.cpuUsage();
    const { value, error } = await readFeed(query);
    const { user, system } = process.cpuUsage(before);
    const seconds = (performance.now() - startMs) / 1_000;
    const ownMs = (user + system) / 1_000;
    const result = error
      ? diagnosisIn("en", error)
      : `${value.count} bookings, ${value.skipped} skipped`;
    console.log(`${name}: ${result} (${seconds.toFixed(1)} s, ${ownMs.toFixed(0)} ms here)`);
    if (ownMs > 1_000) process.exitCode = 1;
  }
  server.close();
}

if (!existsSync(join(folder, "installed"))) install();
const files = calendarFiles();
compare(files);
if (process.argv[2] !== "--compare") await serve(files);
