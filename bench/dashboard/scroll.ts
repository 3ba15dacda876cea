// How smoothly the cards of 200 rooms scroll on a slow device.
import assert from "node:assert/strict";
import type { Browser } from "playwright-core";
import { card, launch, WHOLE_CHROMIUM, waitForText } from "#test/dashboard/chromium";
import { type Tab, tab } from "#test/dashboard/large-office";
import { median } from "../measuring.ts";
import { reportGoal } from "../report.ts";
import { SLOWDOWN, serveRooms } from "./office.ts";

/** People notice a longer frame. It takes the time of three frames at 60 Hz. */
const SLOW_FRAME_MS = 50;
/** A quick turn of the wheel. */
const SPEED_PX_S = 2_400;
const DISTANCE_PX = 9_600;
/** The first round also loads the history of each room. */
const ROUNDS = 3;
/** A fifth of the frames in four seconds. With fewer the measurement is useless. */
const FRAMES_MIN = 48;

/** Script for the page: stores the time between its frames. */
const START = `window.spans = []; window.watching = true; (() => {
  let before;
  const frame = (now) => {
    if (before !== undefined) window.spans.push(now - before);
    before = now;
    if (window.watching) requestAnimationFrame(frame);
  };
  requestAnimationFrame(frame);
})()`;

interface Frames {
  /** Time between pictures on the screen, in milliseconds. */
  readonly drawn: number[];
  /** Time between frames of the page's main thread, which fills new cards. In milliseconds. */
  readonly made: number[];
}

/** Scrolls with a simulated mouse wheel, and measures each frame. */
async function scroll(browser: Browser, { page, tools }: Tab, into: Frames): Promise<void> {
  await page.bringToFront();
  await page.evaluate("window.scrollTo(0, 0)");
  await browser.startTracing(page, { categories: ["cc"] });
  await page.evaluate(START);
  await tools.send("Input.synthesizeScrollGesture", {
    x: 600,
    y: 500,
    yDistance: -DISTANCE_PX,
    speed: SPEED_PX_S,
    gestureSourceType: "mouse",
  });
  into.made.push(...((await page.evaluate("window.watching = false; window.spans")) as number[]));
  into.drawn.push(...drawnIn(await browser.stopTracing()));
  const top = Number(await page.evaluate("window.scrollY"));
  assert.ok(top > DISTANCE_PX * 0.7, `scrolled ${top} pixels`);
}

interface TraceEvent {
  readonly name: string;
  readonly ts: number;
}

/** Times between frames of the compositor, which scrolls independently of the main thread. */
function drawnIn(trace: Buffer): readonly number[] {
  const { traceEvents } = JSON.parse(trace.toString()) as { traceEvents: readonly TraceEvent[] };
  const atMs = traceEvents
    .filter(({ name }) => name === "ProxyImpl::ScheduledActionDraw")
    .map(({ ts }) => ts / 1_000)
    .sort((left, right) => left - right);
  return atMs.slice(1).map((at, which) => at - (atMs[which] ?? at));
}

const slowShare = (spans: readonly number[]) =>
  spans.filter((span) => span > SLOW_FRAME_MS).length / spans.length;

export async function measure(): Promise<void> {
  const browser = await launch({ program: WHOLE_CHROMIUM });
  const office = await tab(browser, SLOWDOWN);
  await office.page.goto(`${await serveRooms(200)}#/?view=cards`);
  await waitForText(card(office.page, "Room 0"), /°C/);
  await card(office.page, "Room 199").waitFor({ state: "attached" });

  // An empty page of the same height shows how many slow frames the machine itself causes.
  const empty = await tab(browser, SLOWDOWN);
  const height = await office.page.evaluate("document.documentElement.scrollHeight");
  await empty.page.setContent(`<div style="height:${height}px"></div>`);

  const rooms: Frames = { drawn: [], made: [] };
  const nothing: Frames = { drawn: [], made: [] };
  for (let round = 0; round < ROUNDS; round++) {
    await scroll(browser, empty, nothing);
    await scroll(browser, office, rooms);
  }
  await browser.close();

  const counts = [rooms, nothing].flatMap(({ drawn, made }) => [drawn.length, made.length]);
  const fewest = Math.min(...counts);
  assert.ok(fewest > FRAMES_MIN, `Only ${fewest} frames were measured. Is the machine busy?`);

  reportGoal("slowFrames", 100 * (slowShare(rooms.drawn) - slowShare(nothing.drawn)));
  reportGoal("cardDelay", median(rooms.made));
}
