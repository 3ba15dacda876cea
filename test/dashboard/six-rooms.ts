import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { Browser, Page } from "playwright-core";
import type { NodeId } from "#base/id";
import { fault } from "#base/problems/fault";
import type { ReadingView } from "#office/rooms/views";
import { FakeOffice, idOf, node, output, reading } from "../support/api-fake-office.ts";
import { WAIT_MS_MAX } from "../support/api-harness.ts";
import { inRepository } from "../support/repository.ts";
import { roomProblem } from "./fake-problems.ts";

/** The address of the other Pis. Nothing answers there. */
const OTHER_PI = "http://127.0.0.1:9";

/** The built dashboard. */
export const staticDir = inRepository("dist/dashboard");

interface OpenedPage {
  readonly page: Page;
  /** Errors, requests to other hosts, and violations of the Content-Security-Policy. */
  readonly problems: readonly string[];
}

type ContextOptions = Parameters<Browser["newContext"]>[0];

export async function openPage(
  browser: Browser | undefined,
  context: TestContext,
  port: number,
  options: ContextOptions = {},
): Promise<OpenedPage> {
  assert.ok(browser);
  const session = await browser.newContext({
    viewport: { width: 1_100, height: 900 },
    locale: "en-GB",
    ...options,
  });
  context.after(() => session.close());
  const page = await session.newPage();
  page.setDefaultTimeout(WAIT_MS_MAX * 4);
  const problems: string[] = [];
  page.on("request", (request) => {
    const { host } = new URL(request.url());
    const isPi = host === `127.0.0.1:${port}` || request.url() === `${OTHER_PI}/v1/health`;
    if (!isPi) problems.push(`request to ${request.url()}`);
  });
  page.on("pageerror", (error) => problems.push(`error: ${error.message}`));
  page.on("console", (message) => {
    if (/Content.Security.Policy|Refused to/i.test(message.text())) problems.push(message.text());
  });
  await page.goto(`http://127.0.0.1:${port}/`);
  return { page, problems };
}

const NAMES = ["boardroom-pi", "hall-pi", "kitchen-pi", "library-pi", "studio-pi", "workshop-pi"];

export function sixRoomOffice(): FakeOffice {
  const office = new FakeOffice();
  const ids: readonly NodeId[] = NAMES.map((_, index) => idOf(index + 1));
  office.nodeList = NAMES.map((name, at) => {
    const links = [1, 2, 4, 5].map((step) => ids[(at + step) % ids.length] ?? idOf(1));
    // Nothing listens on this port, so the page fails to connect at once.
    return node(at + 1, name, { links, api: [OTHER_PI] });
  });
  const of = (at: number, over: Partial<ReadingView> & { kind: ReadingView["kind"] }) => {
    const name = NAMES[at] ?? "";
    const room = name.replace("-pi", "");
    return reading({ node: idOf(at + 1), room, sensor: `${name}/climate`, ...over });
  };
  office.readingList = [
    of(0, { kind: "temperature", value: 24.3 }),
    of(0, { kind: "humidity", value: 38.4 }),
    of(0, { kind: "co2", value: 1_340 }),
    of(0, { kind: "motion", value: true }),
    of(1, { kind: "temperature", value: 19.84, ageMs: 12_000 }),
    of(1, { kind: "contact", value: false, ageMs: 12_000 }),
    of(1, { kind: "light", value: 312, ageMs: 12_000 }),
    of(2, { kind: "temperature", value: 21.5 }),
    of(2, { kind: "humidity", value: 44 }),
    of(2, { kind: "co2", value: 640 }),
    of(2, { kind: "motion", value: false }),
    of(3, { kind: "temperature", value: 20.9, stale: true, ageMs: 400_000 }),
    of(3, { kind: "humidity", value: 41, stale: true, ageMs: 400_000 }),
    of(4, { kind: "temperature", value: 22.2, simulated: true }),
    of(4, { kind: "co2", value: 930, simulated: true }),
    of(5, { kind: "temperature", value: 17.6, ageMs: 40_000 }),
    of(5, { kind: "sound", value: 51, ageMs: 40_000 }),
    of(5, { kind: "humidity", value: 52, stale: true, ageMs: 900_000 }),
  ];
  office.problemList = [
    roomProblem("library", fault("room-silent")),
    roomProblem("boardroom", fault("room-stuffy", { ppm: 1_340 })),
    roomProblem("studio", fault("room-stuffy", { ppm: 930 })),
    roomProblem("workshop", fault("room-cold", { temperature_c: 17.6, limit_c: 19 })),
  ];
  const fan = { room: "boardroom", node: "boardroom-pi", output: "fan" };
  office.outputList = [
    output({ ...fan, kind: "ventilation", state: "on" }),
    output({
      mode: "by-hand",
      who: "Ana",
      until: new Date(Date.now() + 3_000_000).toISOString(),
      state: "on",
    }),
    output({ output: "coffee-machine", kind: "switch", state: null }),
  ];
  return office;
}
