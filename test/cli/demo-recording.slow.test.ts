import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { DAY_MS, HOUR_MS } from "#base/time/time";
import type { HistoryDocument } from "#office/history/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { run, start } from "../support/cli-harness.ts";
import { until } from "../support/until.ts";

test("demo: it refuses a malformed recording, and plays a good one with its gap", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "recording-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "office.csv");
  const command = ["demo", "--nodes", "2", "--port", "18880", "--recording", file];

  writeFileSync(file, "time,room,kind,value,unit\n2026-01-05,lab,co2,much,ppm\n");
  const refused = await run(command);
  assert.deepEqual([refused.code, refused.stdout], [1, ""]);
  assert.match(refused.stderr, /office\.csv, line 2, column 4: "much" is not a number/);

  const thisHourMs = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
  const time = (hour: number, daysAgo = 0) =>
    new Date(thisHourMs + hour * HOUR_MS - daysAgo * DAY_MS).toISOString();
  const hours = Array.from({ length: 80 }, (_, at) => 5 - at).filter((at) => at > -30 || at < -50);
  const rows = hours.map((at) => `${time(at, 400)},Blue Room,temperature,${at < 0 ? 68 : 77},°F`);
  writeFileSync(file, ["time,room,kind,value,unit", ...rows].join("\n"));
  const cli = start(context, [...command, "--json"], { TZ: "UTC" });
  await until("the office runs", () => cli.stdout.endsWith("}\n"));

  // The first Pi has the sensor.
  const { api } = JSON.parse(cli.stdout).nodes[1];
  const get = async <T>(path: string) => (await (await fetch(api + path)).json()) as T;
  await until("the other Pi has the live value", async () => {
    const [room, other] = await get<RoomDocument[]>("/v1/rooms");
    return !other && room?.name === "Blue Room" && room.readings.temperature?.value === 25;
  });

  const means = async (from: number, to: number) => {
    const query = `room=blue-room&kind=temperature&step=30m&from=${time(from)}&to=${time(to)}`;
    const { points } = await get<HistoryDocument>(`/v1/history?${query}`);
    return points.map(([, mean]) => mean);
  };
  assert.deepEqual(await means(-70, -60), Array(20).fill(20));
  assert.deepEqual(await means(-45, -31), []);
  assert.deepEqual(await means(-12, -2), Array(20).fill(20));
  assert.equal((await cli.interrupt()).code, 0);
});
