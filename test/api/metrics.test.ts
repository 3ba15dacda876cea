import assert from "node:assert/strict";
import test from "node:test";
import { metricsText } from "#api/metrics";
import { peopleFeature } from "#office/people/feature";
import { readingMetrics } from "#office/rooms/metrics";
import { ask, serve } from "../support/api-harness.ts";
import { idOf, reading } from "../support/example-views.ts";

test("a reading has the documented labels", async () => {
  const text = await metricsText(
    readingMetrics([
      reading({ kind: "motion", value: true, node: idOf(2) }),
      reading({ kind: "motion", value: true }),
      reading({ kind: "temperature", simulated: true }),
    ]),
  );

  const labels = (kind: string) =>
    `{room="kitchen",kind="${kind}",device="climate",channel="${kind}"}`;
  assert.ok(text.includes(`\nwatercooler_reading${labels("motion")} 1\n`), text);
  assert.ok(text.includes(`\nwatercooler_reading${labels("temperature")} 21.5\n`), text);
  assert.ok(text.includes(`\nwatercooler_reading_age_seconds${labels("temperature")} 2\n`));
  assert.ok(text.includes(`\nwatercooler_reading_simulated${labels("temperature")} 1\n`));
  assert.equal(text.match(/^watercooler_reading\{/gm)?.length, 2, "no series comes twice");
  assert.equal(text.includes(`simulated${labels("motion")}`), false);
});

test("quotes, backslashes and line breaks in a label are escaped", async () => {
  const samples = [{ labels: { a: 'q"b\\s\nn' }, value: 1 }];
  const text = await metricsText([{ name: "x", help: "h", type: "gauge", samples }]);
  assert.ok(text.includes(`${String.raw`x{a="q\"b\\s\nn"} 1`}\n`), text);
});

test("two metrics with the same name are written once", async () => {
  const samples = [{ labels: {}, value: 1 }];
  const twice = { name: "x", help: "h", type: "gauge", samples } as const;
  assert.equal((await metricsText([twice, twice])).match(/^x 1$/gm)?.length, 1);
});

test("the process's memory and CPU metrics have the standard Prometheus names", async () => {
  const text = await metricsText([]);
  assert.match(text, /^process_resident_memory_bytes [1-9]\d+$/m);
  assert.match(text, /^# TYPE process_cpu_seconds_total counter$/m);
});

test("a label can't send control characters to a terminal", async () => {
  const samples = [{ labels: { a: "\u001b[2J" }, value: 1 }];
  const text = await metricsText([{ name: "x", help: "h", type: "gauge", samples }]);
  assert.match(text, /^x\{a="[^\p{Cc}\\]*"\} 1$/mu);
});

test("the metrics include targets, and count people and hosts without naming them", async (context) => {
  const { pi, port } = await serve(context);
  await pi.call("PUT /v1/targets/kitchen/temperature", { value: 22 });
  const people = pi.use(peopleFeature);
  const persons = [true, true, null].map((isIn) => ({ person: "Ana", in: isIn, devices: [] }));
  context.mock.method(people, "list", () => persons);
  const sightings = [{ mac: "3c:2a:f4:01:02:03", ip: "192.168.20.31" }];
  await pi.call("POST /v1/network/sightings?reporter=Router", { sightings });

  const { text } = await ask(port, "/metrics?scope=own");
  assert.deepEqual(text.match(/(?<=^watercooler_)(people|hosts|target)\{.*/gm), [
    'hosts{state="here"} 1',
    'hosts{state="gone"} 0',
    'hosts{state="unknown"} 0',
    'target{room="kitchen",kind="temperature"} 22',
    'people{state="in"} 2',
    'people{state="away"} 0',
    'people{state="unknown"} 1',
  ]);
  assert.doesNotMatch(text, /Ana/);
});
