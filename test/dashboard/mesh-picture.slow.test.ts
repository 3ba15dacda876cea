import assert from "node:assert/strict";
import test, { after, before, type TestContext } from "node:test";
import type { Browser, Page } from "playwright-core";
import { fault } from "#base/problems/fault";
import { problemOf } from "#base/problems/problem";
import type { MeshDocument } from "#office/nodes/schemas";
import { idOf, node } from "../support/api-fake-office.ts";
import { serveFake } from "../support/api-harness.ts";
import { accessibilityIssues, launch, PHONE, screenshot, skip, WALL } from "./chromium.ts";
import { LargeOffice } from "./large-office.ts";
import { openPage, staticDir } from "./six-rooms.ts";

let browser: Browser | undefined;
before(async () => {
  if (skip === false) browser = await launch();
});
after(() => browser?.close());

const ROOMS = ["open-space", "kitchen", "meeting-room", "lab", "hall", "library", "shop", "studio"];

/** Each Pi has links to two near and two far ones. The first serves the page. */
class LinkedOffice extends LargeOffice {
  constructor(count: number) {
    super(count);
    const steps = [1, count > 8 ? 67 : 3].flatMap((step) => [step, count * step - step]);
    this.nodeList = this.nodeList.map((_, at) => {
      const others = new Set(steps.map((step) => (at + step) % count).filter((to) => to !== at));
      const room = (count <= ROOMS.length && ROOMS[at]) || `room-${at}`;
      return node(at + 1, `${room}-pi`, { links: [...others].map((to) => idOf(to + 1)) });
    });
  }

  override mesh(): MeshDocument {
    const agreeing = this.nodeList.filter(({ state }) => state === "alive").length;
    const shared = agreeing === this.nodeList.length ? "all-agree" : "online-agree";
    const agreement = { state: agreeing === 1 ? "alone" : shared, agreeing } as const;
    return { ...super.mesh(), active: this.nodeList[0]?.links ?? [], agreement };
  }

  /** Loses one Pi, and gives the next one a problem. */
  breakAt(at: number): void {
    const { id = "", name = "", room = "" } = this.nodeList[at + 1] ?? {};
    const subject = { kind: "pi", id, name } as const;
    const problem = problemOf(fault("store-full", { entries: 9 }), { subject, room });
    this.problemList = [{ ...problem, audience: "everybody" }];
    this.nodeList = this.nodeList.map((pi, index) =>
      index === at ? { ...pi, state: "lost", links: [] } : pi,
    );
    this.changed("nodes", "mesh", "alerts");
  }
}

async function openPicture(context: TestContext, office: LinkedOffice) {
  const { port, stop } = await serveFake(context, { office, staticDir });
  const opened = await openPage(browser, context, port, { reducedMotion: "reduce" });
  await opened.page.evaluate(`location.hash = "#/pis"`);
  await opened.page.locator(".mesh-picture").waitFor();
  return { ...opened, stop };
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

function boxesOf(page: Page, selector: string): Promise<readonly Box[]> {
  return page.evaluate(`[...document.querySelectorAll("${selector}")]
    .map((one) => one.getBoundingClientRect().toJSON())`);
}

/** On a phone in the dark and on a laptop, all is inside the frame and nothing overlaps. */
async function assertTidy(page: Page, name: string): Promise<void> {
  for (const [colorScheme, viewport] of [
    ["dark", PHONE],
    ["light", WALL],
  ] as const) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    const [frame] = await boxesOf(page, ".mesh-picture");
    const boxes = await boxesOf(page, ".mesh-ring .pi-label, .mesh-ring .pi-disc, .pi-dot");
    await screenshot(page, `picture-${name}-${colorScheme}`);
    assert.ok(frame && frame.right <= viewport.width);
    for (const [at, box] of boxes.entries()) {
      assert.ok(box.left >= frame.left && box.right <= frame.right, `${name}: ${at} is inside`);
      const covers = (other: Box) =>
        Math.min(box.right, other.right) - Math.max(box.left, other.left) > 1 &&
        Math.min(box.bottom, other.bottom) - Math.max(box.top, other.top) > 1;
      assert.ok(!boxes.slice(at + 1).some(covers), `${name}, ${colorScheme}: ${at} is free`);
    }
  }
}

test("a lost Pi keeps its place and loses its links", { skip }, async (context) => {
  const office = new LinkedOffice(5);
  const { page, problems } = await openPicture(context, office);
  await page.getByRole("heading", { name: "All 5 Pis agree" }).waitFor();
  await page.getByRole("link", { name: /^open-space-pi Open space Serves this page/ }).waitFor();
  assert.equal(await page.locator(".mesh-links path").count(), 10);
  await assertTidy(page, "5");
  const places = await boxesOf(page, ".ring-field .pi-disc");

  office.breakAt(1);
  await page.getByRole("heading", { name: "The 4 online Pis agree" }).waitFor();
  await page.getByRole("link", { name: /^meeting-room-pi .* Needs attention/ }).waitFor();
  await page.getByRole("link", { name: "kitchen-pi Kitchen Lost contact", exact: true }).waitFor();
  assert.equal(await page.locator(".mesh-links path").count(), 6);
  assert.deepEqual(await boxesOf(page, ".ring-field .pi-disc"), places);
  await assertTidy(page, "5-broken");
  assert.deepEqual(await accessibilityIssues(page), []);

  await page.locator(".pi-disc.is-lost").click();
  await page.locator("#pi-title", { hasText: "kitchen-pi" }).waitFor();
  assert.deepEqual(problems, []);
});

test("the picture claims no agreement while no Pi answers", { skip }, async (context) => {
  const { page, stop } = await openPicture(context, new LinkedOffice(2));
  await page.getByRole("heading", { name: "Both Pis agree" }).waitFor();
  await stop();
  await page.locator(".mesh-picture").getByRole("heading", { name: "No Pi answers" }).waitFor();
  assert.equal(await page.getByText("Serves this page").count(), 0);
});

test("1 to 10 Pis fit on a phone, also with a long name", { skip }, async (context) => {
  const office = new LinkedOffice(1);
  const { page } = await openPicture(context, office);
  for (const count of [1, 2, 3, 8, 9, 10]) {
    const name = "second-floor-east-wing-meeting-room-pi";
    office.nodeList = new LinkedOffice(count).nodeList.map((pi, at) =>
      at === 8 ? { ...pi, name } : pi,
    );
    office.changed("nodes", "mesh");
    await page.locator(`.mesh-ring[data-pis="${count}"]`).waitFor();
    await assertTidy(page, String(count));
  }
});

test("200 Pis are dots on their floors, and the keyboard chooses one", {
  skip,
}, async (context) => {
  const office = new LinkedOffice(200);
  office.breakAt(120);
  const { page } = await openPicture(context, office);
  const picture = page.locator(".mesh-picture");
  assert.equal(await picture.getByRole("group", { name: "Floor 2" }).locator("input").count(), 50);
  await picture.locator(".mesh-links path").nth(3).waitFor({ state: "attached" });
  assert.equal(await picture.locator(".mesh-links path").count(), 4);
  await assertTidy(page, "200");

  await picture.locator(":checked").press("ArrowRight");
  await picture.getByRole("link", { name: /^room-1-pi .* Connected to room-0-pi/ }).waitFor();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await page.locator("#pi-title", { hasText: "room-1-pi" }).waitFor();
});
