import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import type { FileHandle } from "node:fs/promises";
import { mkdtemp, open, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { silentLog } from "#base/log";
import { englishOf } from "#base/problems/diagnosis";
import { SeededRandom } from "#base/random";
import type { Reading } from "#base/readings/reading";
import { systemTimers } from "#base/time/timers";
import { serialPort } from "#firmware-bridge/buses/serial/serial-port";
import type { SensorConfig } from "#firmware-bridge/catalogue";
import { createSensor } from "#firmware-bridge/sensors/sensors";
import { sentenceOfHealth } from "../../support/problems.ts";
import { until } from "../../support/until.ts";

const hasSocat = spawnSync("socat", ["-V"]).status === 0;
const skip = hasSocat ? false : "needs socat (apt install socat)";

interface Cable {
  readonly process: ChildProcess;
  /** The microcontroller's end. It stays open, because socat ends when nobody has it open. */
  readonly device: FileHandle;
}

/** Two connected pseudo-terminals: `host` and `device` in the folder. */
async function plugIn(folder: string): Promise<Cable> {
  const host = join(folder, "host");
  const device = join(folder, "device");
  const end = (path: string) => `pty,raw,echo=0,link=${path}`;
  const process = spawn("socat", [end(host), end(device)], { stdio: "ignore" });
  await until("the pseudo-terminals", () => existsSync(host) && existsSync(device));
  return { process, device: await open(device, "r+") };
}

async function unplug({ process, device }: Cable): Promise<void> {
  if (process.exitCode === null && process.signalCode === null) {
    const exit = once(process, "exit");
    process.kill();
    await exit;
  }
  await device.close();
}

test("a serial sensor on a real terminal survives garbage and being unplugged", {
  skip,
}, async () => {
  const folder = await mkdtemp(join(tmpdir(), "watercooler-serial-"));
  let cable = await plugIn(folder);
  const config: SensorConfig = {
    platform: "serial",
    name: "box",
    path: join(folder, "host"),
    baud: 115_200,
    mounted_on: "window",
    updateIntervalMs: 1_000,
    filters: {},
  };
  const clock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };
  const deps = { clock, timers: systemTimers, random: new SeededRandom(1), log: silentLog };
  const sensor = await createSensor(config, deps);
  const readings: Reading[] = [];

  try {
    sensor.start((reading) => readings.push(reading));
    const say = (text: string) => cable.device.write(text);
    await say('torn"}\n{"hello":"box","firmware":"1.0"}\n');
    // Repeated, because lines sent before the port is open are lost.
    const sayUntilRead = (sensor: string, kind: string, value: number) =>
      until(`the reading ${value}`, async () => {
        await say(`${JSON.stringify({ sensor, kind, value })}\n`);
        return readings.at(-1)?.value === value;
      });
    await sayUntilRead("noise", "sound", 41.5);

    await say(`${"x".repeat(70_000)}\nnot json\n{"sensor":"a","kind":"smell","value":1}\n`);
    await say('{"sensor":"air","kind":"co2","value":612}\n');
    await until("the reading after garbage", () => readings.at(-1)?.value === 612);
    assert.deepEqual(
      new Set(readings.map(({ sensor: name, kind, value }) => `${name} ${kind} ${value}`)),
      new Set(["box.noise sound 41.5", "box.air co2 612"]),
    );
    assert.deepEqual(sensor.health(), { state: "ok" });

    await unplug(cable);
    await until("health to say that it is gone", () => sensor.health().state === "failing");
    assert.match(
      sentenceOfHealth(sensor.health()),
      /Plug (?:it|the board) into the same USB socket/,
    );

    cable = await plugIn(folder);
    await until("the port to be opened again", () => sensor.health().state === "ok");
    await sayUntilRead("air", "co2", 900);
  } finally {
    await sensor.stop();
    await unplug(cable);
    await rm(folder, { recursive: true });
  }
});

test("a device that is unplugged between two reads is noticed", { skip }, async (context) => {
  const path = await mkdtemp(join(tmpdir(), "watercooler-serial-"));
  const cable = await plugIn(path);
  let reason: string | undefined;
  const stream = await serialPort({ path: join(path, "host"), baud: 9_600 })({
    // Block the event loop until the terminal has hung up.
    data: () => void spawnSync("sh", ["-c", `kill ${cable.process.pid}; sleep 0.3`]),
    closed: (why) => {
      reason = englishOf(why);
    },
  });
  context.after(async () => {
    await stream.close();
    await unplug(cable);
    await rm(path, { recursive: true });
  });

  await cable.device.write("x");
  await until("the port to say that it is gone", () => reason !== undefined);
  assert.match(reason ?? "", /Plug it into the same USB socket again/);
});

test("the errors for a missing port and for an ordinary file explain the problem", async () => {
  const folder = await mkdtemp(join(tmpdir(), "watercooler-serial-"));
  const events = { data: () => {}, closed: () => {} };
  try {
    const missing = serialPort({ path: join(folder, "none"), baud: 9_600 });
    await assert.rejects(missing(events), /^Error: Nothing is connected at .*Plug the board/);
    const file = join(folder, "file");
    await writeFile(file, "");
    await assert.rejects(serialPort({ path: file, baud: 9_600 })(events), /isn't a serial port/);
  } finally {
    await rm(folder, { recursive: true });
  }
});
