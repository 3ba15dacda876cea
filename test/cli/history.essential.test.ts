import assert from "node:assert/strict";
import test from "node:test";
import { fakeNode, run, SELF } from "../support/cli-harness.ts";

const PATH = "/v1/history?room=lab&kind=temperature&step=600&summary=yes&from=-2h";
const STATUS = "/v1/nodes/self/status";
const timeAt = (minutes: number) => new Date(Date.UTC(2026, 10, 21, 8, minutes)).toISOString();
const SERIES = {
  room: "lab",
  kind: "temperature",
  unit: "degC",
  from: timeAt(0),
  to: timeAt(120),
  complete: true,
  step_s: 600,
  summary: { min: 19, mean: 25, max: 32, duration_s: 5_400 },
  points: [0, 1, 2, 3, 7, 8, 9, 10, 11].map((step) => [timeAt(10 * step), 20 + step, 19, 32]),
};
const CSV =
  "time,room,kind,value,min,max,unit,duration_s,room_name,device\r\n" +
  '2026-11-21T08:00:00Z,lab,temperature,20,19,32,degC,600,"Lab",\r\n';
const ARGS = ["history", "lab", "temperature", "--from", "-2h", "--step", "10min"];

test("history draws a chart with gaps, the value range and a time axis", async (context) => {
  const { url, asked } = await fakeNode(context, { [PATH]: SERIES, [STATUS]: SELF });
  const env = { TZ: "UTC" };
  const drawn = await run([...ARGS, "--node", url], env);
  assert.equal(drawn.code, 0, drawn.stderr);

  const lines = drawn.stdout.split("\n");
  assert.equal(lines[0], "Lab, temperature: 31 °C (min 19 °C, average 25 °C, max 32 °C)");
  assert.match(lines[1] ?? "", /^31 °C {10,}.*█$/);
  assert.match(lines[8] ?? "", /^20 °C ▁[▁-█]{3}···█{5}$/);
  assert.match(lines[9] ?? "", /^ {6}08:00 +10:00$/);
  assert.deepEqual(new Set(asked), new Set([PATH, STATUS, "/v1/rooms", "/v1/rooms/lab"]));
});

test("history uses the terminal's locale and the office's time zone", async (context) => {
  const points = [[timeAt(0), 21.5, 21.5, 21.5]];
  const { url } = await fakeNode(context, {
    [PATH]: { ...SERIES, points },
    [STATUS]: { ...SELF, time_zone: "Asia/Tokyo" },
  });
  const terminals = [
    [{ LANG: "de_DE@euro", TZ: "Europe/Berlin" }, /21,5 °C.*17:00/s],
    [{ LANG: "en_US.UTF-8", TZ: "America/St_Johns" }, /21\.5 °C.*5:00\sPM/s],
    // This is a valid locale for the system, but not a language tag.
    [{ LANG: "de_DE.UTF-8", LC_ALL: "POSIX", TZ: "UTC" }, /21\.5 °C.*17:00/s],
  ] as const;

  for (const [env, expected] of terminals) {
    const { stdout, stderr } = await run([...ARGS, "--node", url], env);
    assert.match(stdout + stderr, expected);
  }
});

test("history --json and --csv print the node's response unchanged", async (context) => {
  const { url } = await fakeNode(context, {
    [PATH]: SERIES,
    [PATH.replace("&summary=yes", "")]: (_: unknown, response: { end(text: string): void }) =>
      response.end(CSV),
  });

  const json = await run([...ARGS, "--json", "--node", url]);
  assert.deepEqual(JSON.parse(json.stdout), SERIES);
  assert.equal((await run([...ARGS, "--csv", "--node", url])).stdout, CSV);
});

test("history says when there are no readings, and shows boolean readings as percentages", async (context) => {
  const empty = await fakeNode(context, {
    [PATH]: { ...SERIES, summary: null, points: [] },
    [STATUS]: SELF,
  });
  const nothing = await run([...ARGS, "--node", empty.url], { TZ: "UTC" });
  assert.match(
    nothing.stdout,
    /^Lab has no temperature readings from 2026-11-21 08:00 to 2026-11-21 10:00\.\n$/,
  );

  const path = PATH.replace("temperature", "motion");
  const points = [[timeAt(0), 0.25, 0, 1]];
  const summary = { min: 0, mean: 0.25, max: 1, duration_s: 600 };
  const motion = await fakeNode(context, {
    [path]: { ...SERIES, kind: "motion", unit: "boolean", summary, points },
  });
  const args = ARGS.map((word) => (word === "temperature" ? "motion" : word));
  const drawn = await run([...args, "--node", motion.url]);
  assert.match(drawn.stdout, /^Lab, motion: 25 % \(min 0 %, average 25 %, max 100 %\)/);
});
