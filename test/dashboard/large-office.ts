import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { Browser, CDPSession, Page } from "playwright-core";
import { nodesFeature } from "#office/nodes/feature";
import type { NodeView } from "#office/nodes/node-views";
import { roomChange } from "#office/rooms/changes";
import { node } from "../support/example-views.ts";
import type { MemoryPi } from "../support/memory-office.ts";
import { WALL } from "./chromium.ts";
import { serveDashboard, startOffice } from "./served-office.ts";

const ROOMS = 200;
const ROOMS_PER_FLOOR = 50;
const KINDS = ["temperature", "humidity", "co2", "sound", "light"];
const WAIT_MS_MAX = 120_000;

/** Puts the rooms on floors of 50 each, in their order. */
export async function assignFloors(pi: MemoryPi, rooms: readonly string[]): Promise<void> {
  for (let from = 0; from < rooms.length; from += ROOMS_PER_FLOOR) {
    const floor = String(1 + from / ROOMS_PER_FLOOR);
    const onFloor = rooms.slice(from, from + ROOMS_PER_FLOOR);
    await pi.change(onFloor.map((room) => roomChange({ room }, { floor })));
  }
}

/** A view of a Pi for each room. The first is the Pi that serves the dashboard. */
export function nodesIn(pi: MemoryPi, rooms: readonly string[]): readonly NodeView[] {
  return rooms.map((room, at) =>
    node((at % 250) + 1, `${room}-pi`, { api: [], ...(at === 0 && { id: pi.host.id }) }),
  );
}

/**
 * Serves rooms with five values each. One Pi measures them all, and only lists a Pi for each room,
 * because hundreds of running Pis would take minutes to start.
 */
export async function serveLarge(context: TestContext, count = ROOMS) {
  const rooms = Array.from({ length: count }, (_, at) => `room-${at}`);
  const [pi] = await startOffice(context, ["room-0"]);
  await assignFloors(pi, rooms.toSorted());
  const nodes = nodesIn(pi, rooms);
  context.mock.method(pi.use(nodesFeature), "list", () => nodes);

  const measure = (at: number, turn: number) => {
    const values = KINDS.map((kind, which) => [kind, 20 + ((at + which + turn) % 40) / 10]);
    pi.measureAll(Object.fromEntries(values), { room: `room-${at}`, sensor: `climate-${at}` });
  };
  for (const at of rooms.keys()) measure(at, 0);

  const { port, refresh } = await serveDashboard(context, pi);
  /** Each turn changes two sevenths of the rooms, and sends them without the usual wait. */
  const changeRooms = (turn: number) => {
    for (const at of rooms.keys()) if ((at + turn) % 7 < 2) measure(at, turn);
    refresh("rooms");
  };
  return { url: `http://127.0.0.1:${port}/`, changeRooms };
}

export interface Tab {
  readonly page: Page;
  readonly tools: CDPSession;
  close(): Promise<void>;
}

/** Opens a new tab without cookies or cache. `slowdown` makes its processor slower. */
export async function tab(browser: Browser | undefined, slowdown = 1): Promise<Tab> {
  assert.ok(browser);
  const session = await browser.newContext({ viewport: WALL });
  const page = await session.newPage();
  page.setDefaultTimeout(WAIT_MS_MAX);
  const tools = await session.newCDPSession(page);
  await tools.send("Emulation.setCPUThrottlingRate", { rate: slowdown });
  return { page, tools, close: () => session.close() };
}
