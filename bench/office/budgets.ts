// The budgets that need no long measurement.
import { setTimeout as sleep } from "node:timers/promises";
import { launch } from "#test/dashboard/chromium";
import { tab } from "#test/dashboard/large-office";
import { PROGRAM } from "#test/support/cli-harness";
import { RealOffice } from "#test/support/real-office";
import { WATCH } from "../dashboard/paint.ts";
import { exactProcessorMs, measureNode, median, nowMs, sum } from "../measuring.ts";
import { reportGoal, rounded } from "../report.ts";
import { type Pi, startPis } from "../service.ts";
import { type DemoPi, startDemoPi } from "./demo-pi.ts";
import { measureReport, startPiWithMonth } from "./first-report.ts";

const ROOMS = 60;
const COMMANDS = 7;
const REQUESTS = 25;
/** Readings arrive during this pause, so that a request can't merely reuse the last answer. */
const PAUSE_MS = 200;

/** Script for the page: the bytes of each file that it asked for before its first value. */
const DOWNLOADS = `window.painted.then((paintedMs) => performance.getEntries()
  .filter((one) => one.transferSize && one.startTime <= paintedMs && !one.name.includes("/v1/"))
  .map((one) => one.transferSize))`;

export async function measure(): Promise<void> {
  await measureSmallOffice();
  await measureReports();

  const pi = await startDemoPi();
  await measureRequests(pi);
  await measureDownloads(pi);
}

async function measureSmallOffice(): Promise<void> {
  const office = new RealOffice();
  const [lab] = await startPis(office, [
    { name: "lab" },
    { name: "hall" },
    { name: "desk" },
    { name: "attic" },
  ]);
  const readyMs = nowMs();
  await office.agreed();
  reportGoal("equalState", (nowMs() - readyMs) / 1_000);

  await lab.push("box", 21);
  await measureCommand(lab);
  await office.remove();
}

async function measureCommand({ api = "" }: Pi): Promise<void> {
  const command: number[] = [];
  const empty: number[] = [];
  while (command.length < COMMANDS) {
    command.push(await measureNode(PROGRAM, "rooms", "--node", api));
    empty.push(await measureNode("--eval", "0"));
  }

  const detail = `${rounded(median(command))} against ${rounded(median(empty))} ms`;
  reportGoal("command", median(command) / median(empty), detail);
}

async function measureReports(): Promise<void> {
  const pi = await startPiWithMonth(ROOMS);
  reportGoal("firstReport", (await measureReport(pi, ROOMS)) / 1_000);
  await pi.end("SIGTERM");

  // After a restart, the Pi still has its summaries of the days, but not the finished report.
  await pi.up();
  reportGoal("laterReport", (await measureReport(pi, ROOMS)) / 1_000);
  await pi.end("SIGTERM");
}

async function measureRequests(pi: DemoPi): Promise<void> {
  const get = <T>(path: string) => pi.session.send<T>(pi.api, "GET", path);
  const [first] = await get<{ room: string }[]>("/v1/rooms");
  const chart = `/v1/history?room=${first?.room}&kind=temperature&from=-24h`;
  const { points } = await get<{ points: unknown[] }>(chart);
  if (points.length < 50) throw new Error("The room's chart is nearly empty.");

  for (const [goal, path] of [
    ["rooms", "/v1/rooms"],
    ["roomChart", chart],
  ] as const) {
    const times: number[] = [];
    while (times.length < REQUESTS) {
      await sleep(PAUSE_MS);
      const beforeMs = exactProcessorMs(pi);
      await get(path);
      times.push(exactProcessorMs(pi) - beforeMs);
    }
    reportGoal(goal, median(times));
  }
}

async function measureDownloads({ api }: DemoPi): Promise<void> {
  const browser = await launch();
  const { page } = await tab(browser);
  await page.addInitScript(WATCH);
  await page.goto(api);
  const sizes = await page.evaluate<number[]>(DOWNLOADS);
  await browser.close();

  reportGoal("downloads", sum(sizes) / 1_000, `${sizes.length} files`);
}
