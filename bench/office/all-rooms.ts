// The history of all rooms: the cost of a week, and a lamp while guests ask for it without pause.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { writeSeries } from "#demo/past";
import { bucketOf, toSteps } from "#office/history/storage/bucket";
import { idOf } from "#test/support/example-views";
import { RealOffice } from "#test/support/real-office";
import { median, processorMs } from "../measuring.ts";
import { reportGoal } from "../report.ts";
import { type Pi, startPis } from "../service.ts";
import { Lamp, LIGHT_RULE, pushMotion, serveLamp } from "./lamp.ts";

const ROOMS = 100;
const GUESTS = 3;
const WEEK_MS = 7 * DAY_MS;
/** A step below an hour makes the Pi read every minute. */
const STEP_MINUTES = 30;

export async function measure(): Promise<void> {
  const lamp = new Lamp((motion) => pushMotion(pi, motion));
  const more = { history: { keep: "all" }, actuators: [await serveLamp(lamp)] };
  const [pi] = await startPis(new RealOffice(), [{ name: "desk", more }]);
  await pi.setOffice(LIGHT_RULE);
  await pi.end("SIGTERM");
  writeWeek(join(pi.plan.data, "history.db"));
  await pi.up();

  const beforeMs = processorMs(pi);
  await exportWeek(pi);
  reportGoal("allRooms", processorMs(pi) - beforeMs);

  let isAsking = true;
  const guests = Array.from({ length: GUESTS }, async () => {
    while (isAsking) await exportWeek(pi);
  });
  const times = await lamp.times();
  isAsking = false;
  await Promise.all(guests);
  reportGoal("allRoomsLampMedian", median(times));
  reportGoal("allRoomsLampWorst", Math.max(...times));
}

async function exportWeek(pi: Pi): Promise<void> {
  const url = `${pi.api}/v1/history/rooms?kind=temperature&from=-7d&step=${STEP_MINUTES}m`;
  const text = await (await fetch(url, { headers: { accept: "text/csv" } })).text();
  if (text.split("\n").length < (ROOMS * WEEK_MS) / (STEP_MINUTES * MINUTE_MS))
    throw new Error(`Rows are missing in the export: ${text.slice(0, 200)}`);
}

function writeWeek(path: string): void {
  const nowMs = Date.now();
  const kind = "temperature" as const;
  const series = Array.from({ length: ROOMS }, (_, at) => {
    const readings = Array.from({ length: WEEK_MS / MINUTE_MS }, (_, minute) =>
      bucketOf(
        nowMs - WEEK_MS + minute * MINUTE_MS,
        toSteps(kind, 22 + Math.sin(at + minute / 50)),
      ),
    );
    return { origin: idOf(1 + (at % 8)), sensor: `s${at}`, room: `room-${at}`, kind, readings };
  });
  rmSync(path, { force: true });
  writeSeries(path, series, nowMs);
}
