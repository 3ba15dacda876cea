import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { utf8 } from "#base/bytes/bytes";
import { englishOf } from "#base/problems/diagnosis";
import { deviceFault } from "#base/problems/fault-error";
import { SeededRandom } from "#base/random";
import { LINE_LENGTH_MAX } from "#base/readings/lines/read-line";
import type { Passage } from "#base/readings/passage";
import type { Reading } from "#base/readings/reading";
import { readSerialLine, TextLines } from "#firmware-bridge/buses/serial/serial-line";
import { openingError } from "#firmware-bridge/buses/serial/serial-port";
import { SerialDriver } from "#firmware-bridge/sensors/serial";
import { MemoryDevice } from "../../support/fakes/byte-stream.ts";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";
import { settle } from "../../support/settle.ts";

test("a line that is longer than the limit is skipped", () => {
  const fits = JSON.stringify("x".repeat(LINE_LENGTH_MAX - 2));
  const lines = new TextLines();
  assert.equal(fits.length, LINE_LENGTH_MAX);
  assert.equal(lines.feed(utf8(`${fits}\r\n`))[0]?.type, "line");

  const feed = (text: string) =>
    lines
      .feed(utf8(text))
      .map((event) => (event.type === "line" ? Number(event.text) : event.reason));
  assert.deepEqual(feed(`${fits} \n1\n`), ["too long", 1]);
  assert.deepEqual(feed("y".repeat(2 * LINE_LENGTH_MAX)), ["too long"]);
  assert.deepEqual(feed("yy\n2\n"), [2]);
  assert.deepEqual(feed("\ufeff3\r4\r\n\n  \n\t5\n"), [3, 4, 5], "old line ends, blank lines");
});

test("a line that isn't UTF-8 is skipped, and the next one is read", () => {
  const bytes = Buffer.concat([Buffer.from("21.5°C\n", "latin1"), utf8("21.5°C\n")]);
  const types = new TextLines().feed(bytes).map(({ type }) => type);
  assert.deepEqual(types, ["skipped", "line"]);
});

test("any bytes give the same lines, however they are split into chunks", async () => {
  const piece = fc.oneof(
    fc.uint8Array({ maxLength: 700 }),
    fc.json({ maxDepth: 1 }).map((text) => utf8(`${text}\n`)),
  );
  await fc.assert(
    fc.property(
      fc.array(piece),
      fc.iterator(fc.integer({ min: 1, max: 90 }), { minLength: Infinity }),
      (pieces, cuts) => {
        const bytes = Uint8Array.from(pieces.flatMap((item) => [...item]));
        const whole = new TextLines().feed(bytes);

        const parser = new TextLines();
        const cut = [];
        for (let offset = 0; offset < bytes.length;) {
          const size = cuts.next().value ?? 1;
          cut.push(...parser.feed(bytes.subarray(offset, offset + size)));
          offset += size;
        }
        assert.deepEqual(cut, whole);
      },
    ),
  );
});

test("any JSON value gives readings, errors or a greeting", async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      const line = readSerialLine({ name: "box" }, JSON.stringify(value), 0);
      assert.ok(line.type === "hello" || line.readings.length + line.errors.length > 0);
    }),
  );
});

function fixture() {
  const clock = new ManualClock();
  const timers = new ManualTimers(clock);
  const device = new MemoryDevice();
  const logged: string[] = [];
  const readings: Reading[] = [];
  const driver = new SerialDriver({ name: "box", updateIntervalMs: 10_000 }, device.open, {
    clock,
    timers,
    random: new SeededRandom(1),
    log: {
      write: (_level, message, fields) => logged.push(`${message} ${JSON.stringify(fields)}`),
    },
  });
  return { timers, device, logged, readings, driver };
}

const skipReasons = (logged: readonly string[]) =>
  logged.flatMap(
    (line) => /^skipped a line .*"reason":"([^.]*)/.exec(line)?.[1]?.replaceAll("\\", "") ?? [],
  );

test("the driver reports readings, and logs why it skips invalid lines", async () => {
  const { timers, device, logged, readings, driver } = fixture();
  driver.start((reading) => readings.push(reading));
  await settle();

  device.send('{"hello":"box","firmware":"1.0"}\ngarbage\n');
  device.send('{"sensor":"noise","kind":"sound","value":41.5}\n');
  device.send('Altitude: 5 m\n{"sensor":"x","kind":"smell","value":1}\n{]\n');
  device.send(
    '{"sensor":"No!","kind":"sound","value":1}\n{"sensor":"x","kind":"co2","value":"five"}\n',
  );
  device.send('{"sensor":"pir","kind":"motion","value":true}\n');

  assert.deepEqual(
    readings.map(({ sensor, kind, value }) => [sensor, kind, value]),
    [
      ["box.noise", "sound", 41.5],
      ["box.x", "co2", Number.NaN],
      ["box.pir", "motion", 1],
    ],
  );
  assert.deepEqual(skipReasons(logged), [
    "No readings were found",
    `"smell" isn't a kind of reading`,
    "This isn't valid JSON",
    'The field "sensor" is invalid',
    '"five" is not a number',
  ]);

  await driver.stop();
  assert.equal(timers.count, 0);
});

test("an incomplete first line is ignored, and good lines don't hide a missing unit", async () => {
  const { timers, device, readings, driver } = fixture();
  driver.start((reading) => readings.push(reading));
  await settle();

  device.send("temp: 3\nDHT test!\nTemp: 68\nHumidity: 44\n");
  timers.advance(10_000);

  assert.deepEqual(
    readings.map(({ kind, value }) => [kind, value]),
    [
      ["temperature", Number.NaN],
      ["humidity", 44],
    ],
  );
  assert.match(englishOf(readings[0]?.unreadable ?? ""), /68.* has no unit/);
  await driver.stop();
});

test("a serial board can report people passing through a door", async () => {
  const { device, logged, readings, driver } = fixture();
  const passages: Passage[] = [];
  driver.onPassage((passage) => passages.push(passage));
  driver.start((reading) => readings.push(reading));
  await settle();
  const line = (value: number, passage: unknown, kind = "count") =>
    device.send(`${JSON.stringify({ sensor: "door", kind, value, passage })}\n`);

  line(1, "in");
  line(2, "out");
  for (const bad of [0, -1, 1.5, 101]) line(bad, "in");
  line(1, "through");
  line(20, "in", "temperature");

  assert.deepEqual(passages, [
    { sensor: "box.door", ins: 1, outs: 0 },
    { sensor: "box.door", ins: 0, outs: 2 },
  ]);
  assert.equal(readings.length, 2);
  assert.deepEqual(skipReasons(logged), Array(6).fill('The field "passage" is invalid'));
  await driver.stop();
});

test("retries of a port back off to 30 s, and speed up again after a success", async () => {
  const { timers, device, readings, driver } = fixture();
  device.unplug("no device");
  driver.start((reading) => readings.push(reading));
  await settle();
  const attemptsWithin = async (spanMs: number) => {
    const before = device.attempts;
    for (let passed = 0; passed < spanMs; passed += 100) {
      timers.advance(100);
      await settle();
    }
    return device.attempts - before;
  };

  const early = await attemptsWithin(10_000);
  assert.deepEqual(driver.health(), { state: "failing", fault: deviceFault("no device") });
  assert.ok(early >= 3 && early <= 4, `${early} in the first 10 s`);
  await attemptsWithin(50_000);
  const late = await attemptsWithin(150_000);
  assert.ok(late >= 4 && late <= 6, `${late} in 150 s`);

  device.plugIn();
  assert.equal(await attemptsWithin(36_000), 1);
  assert.deepEqual(driver.health(), { state: "ok" });

  device.send('{"sensor":"a","kind":"count","value":1}\n');
  device.unplug("gone");
  assert.deepEqual(driver.health(), { state: "ok" }, "the last reading is fresh");
  device.plugIn();
  assert.equal(await attemptsWithin(1_300), 1);
  device.send('{"sensor":"a","kind":"count","value":2}\n');
  assert.equal(readings.length, 2);

  device.unplug("gone");
  await attemptsWithin(5_100);
  assert.deepEqual(driver.health(), { state: "failing", fault: deviceFault("gone") });

  await driver.stop();
  assert.equal(timers.count, 0);
  assert.equal(device.isOpen, false);
});

test("each serial port error explains how to fix it", () => {
  const path = "/dev/ttyACM0";
  assert.match(englishOf(openingError(path, "EACCES")), /to use \/dev\/ttyACM0\. Add its user to/);
  assert.match(englishOf(openingError(path, "ENOENT")), /Plug the board into the same USB socket/);
  assert.match(
    englishOf(openingError(path, "Error Resource temporarily unavailable Cannot lock port")),
    /Another program is using/,
  );
});
