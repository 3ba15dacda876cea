import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import type { Browser, CDPSession, Page } from "playwright-core";
import { type Kind, unitOf } from "#base/readings/kind";
import type { HistoryQuery } from "#office/history/charts";
import type { FullRoomView, ReadingView } from "#office/rooms/views";
import { FakeOffice, idOf, node, WALL_MS } from "../support/api-fake-office.ts";
import { serveFake } from "../support/api-harness.ts";
import { inRepository } from "../support/repository.ts";
import { WALL } from "./chromium.ts";

const ROOMS = 200;
const ROOMS_PER_FLOOR = 50;
const KINDS: readonly Kind[] = ["temperature", "humidity", "co2", "sound", "light"];
const WAIT_MS_MAX = 120_000;
/** How much slower a cheap phone or a Pi's own browser is. */
export const SLOWDOWN = 4;

const nameOf = (at: number) => `node-${at}-pi`;

/** A fake office: rooms with five sensors each, and a day of history. */
export class LargeOffice extends FakeOffice {
  /** Kept until the readings change, as a real node does. */
  private roomList: readonly FullRoomView[] | undefined;

  override history = {
    chart: async (ask: HistoryQuery) => {
      const steps = Math.floor((ask.toMs - ask.fromMs) / ask.stepMs);
      const points = Array.from({ length: steps }, (_, at) => {
        const mean = 21 + Math.sin(at / 9);
        return { atMs: ask.fromMs + at * ask.stepMs, mean, min: mean - 0.2, max: mean + 0.2 };
      });
      return { ...ask, points };
    },
    segments: () => [],
  };

  constructor(private readonly count: number) {
    super();
    this.nodeList = Array.from({ length: count }, (_, at) => node((at % 250) + 1, nameOf(at)));
    this.set(0);
  }

  override rooms(): readonly FullRoomView[] {
    const floorOf = (at: number) => String(1 + Math.floor(at / ROOMS_PER_FLOOR));
    this.roomList ??= super.rooms().map((room, at) => ({ floor: floorOf(at), ...room }));
    return this.roomList;
  }

  /** Each turn changes a seventh of the rooms. */
  set(turn: number): void {
    this.roomList = undefined;
    this.readingList = Array.from({ length: this.count }, (_, at) => at).flatMap((at) =>
      KINDS.map((kind, which): ReadingView => {
        const moved = (at + turn) % 7 === 0 ? turn : 0;
        return {
          node: idOf((at % 250) + 1),
          sensor: `${nameOf(at)}/climate`,
          sensorKey: `climate-${at}`,
          room: `room-${at}`,
          kind,
          value: 20 + ((at + which + moved) % 40) / 10,
          unit: unitOf(kind),
          atWallMs: WALL_MS,
          ageMs: 1_000,
          stale: false,
          simulated: false,
        };
      }),
    );
  }
}

export interface Served {
  readonly office: LargeOffice;
  readonly url: string;
}

export async function serveLarge(context: TestContext, rooms = ROOMS): Promise<Served> {
  const office = new LargeOffice(rooms);
  const staticDir = inRepository("dist/dashboard");
  const { port } = await serveFake(context, { office, staticDir });
  return { office, url: `http://127.0.0.1:${port}/` };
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

export function quantile(numbers: readonly number[], share: number): number {
  const sorted = [...numbers].sort((left, right) => left - right);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}
