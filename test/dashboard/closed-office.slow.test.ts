import assert from "node:assert/strict";
import test from "node:test";
import { newKey } from "#api/client/keys";
import type { AccessDocument } from "#office/access/schemas";
import { pictureChanges } from "#office/rooms/changes";
import { run } from "../support/cli-harness.ts";
import type { NodeProcess } from "../support/node-process.ts";
import { RealOffice } from "../support/real-office.ts";
import { accessibilityIssues, card, launch, PHONE, screenshot, skip } from "./chromium.ts";
import { KEY_MS_MAX, signedIn } from "./sign-in.ts";

const CLOSED = "You need a link to see this office";
const PLAN = '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"/>';

test("a closed office asks for a link, and with one all of it works", { skip }, async (context) => {
  const office = await RealOffice.start(context, ["lab", "hall"]);
  const [lab, hall] = office.nodes as [NodeProcess, NodeProcess];
  const link = newKey();
  const picture = { slot: 0, id: "ground", floor: "", type: "image/svg+xml" } as const;
  await office.change([
    { key: `link/${link.id}`, value: { name: "Wall", role: "view", endsMs: null } },
    ...pictureChanges(picture, new TextEncoder().encode(PLAN)),
  ]);
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({ viewport: { width: 1_366, height: 768 } });
  await page.goto(`${lab.api}/wall`);
  await page.getByText("Hall").first().waitFor();

  await lab.setOffice({ access: { visitors: "none" } });
  await page.getByText(CLOSED).waitFor();
  assert.equal(await page.getByText("Hall").count(), 0);
  assert.deepEqual(await accessibilityIssues(page), []);
  await screenshot(page, "closed-wall");
  await page.setViewportSize(PHONE);
  await page.goto(`${lab.api}/sign`);
  await page.getByText(CLOSED).waitFor();
  await screenshot(page, "closed-phone");

  const refused = await run(["rooms", "--node", lab.api ?? ""]);
  assert.match(refused.stderr, /use a link.*sudo.*watercooler login/);

  await page.goto(`${lab.api}/#link=${link.secret}`);
  await card(page, "Hall").waitFor();
  await lab.push("box", 21);
  await office.agreed();
  const history = page.waitForResponse(/\/v1\/history/);
  await page.evaluate("location.hash = '#/room/lab'");
  assert.equal((await history).status(), 200);
  await page.evaluate("location.hash = '#/plan'");
  await page.locator(".plan img").waitFor();
  assert.ok(await page.evaluate("document.querySelector('.plan img').decode().then(() => true)"));

  await lab.end("SIGKILL");
  await office.change([{ key: "room/hall", value: { name: "Lobby" } }], hall);
  await page.getByText("Lobby").first().waitFor();
  await office.change([{ key: `link/${link.id}` }], hall);
  await page.getByText(CLOSED).waitFor();
});

test("the first owner can set up an office from another network", { skip }, async (context) => {
  const [pi] = await RealOffice.empty(context).add({ name: "lab", office: undefined, sensors: [] });
  await pi.up();
  const { hash } = new URL((await pi.get<AccessDocument>("/v1/access"))?.setup_link ?? "");
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({ extraHTTPHeaders: { via: "1.1 proxy" } });
  page.setDefaultTimeout(KEY_MS_MAX);

  await page.goto(`${pi.api}/${hash}`);
  await page.getByText(CLOSED).waitFor();
  await page.getByRole("dialog").getByLabel("Name").fill("Nora");
  await page.getByRole("dialog").locator("button[type=submit]").click();
  await signedIn(page);
});
