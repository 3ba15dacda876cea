import assert from "node:assert/strict";
import test from "node:test";
import { keyOfPassword } from "#api/client/passwords";
import { RealOffice } from "../support/real-office.ts";
import { addPi, agree, joinWith } from "../trust/joining-nodes.ts";
import { accessibilityIssues, launch, PHONE, screenshot, skip } from "./chromium.ts";
import { KEY_MS_MAX, signIn } from "./sign-in.ts";

const NORA = { name: "Nora", password: "plum tractor seven oboe lantern mist" };
const DESK = { width: 1_366, height: 800 };

test("the page asks which Pis stay when a Pi or a join code ends", { skip }, async (t) => {
  const office = RealOffice.empty(t);
  const [first, ...others] = await office.add(
    { name: "first", peerPorts: [], sensors: [] },
    ...["hall", "lab", "stolen"].map((name) => ({ name, office: undefined, sensors: [] })),
  );
  await first.up();
  const { code } = await addPi(first, "--uses", "5");
  const { id } = await keyOfPassword({ office: office.root.id, ...NORA });
  await office.change([{ key: "owner", value: { name: NORA.name, key: id } }]);
  for (const pi of others) {
    pi.prepare();
    assert.equal((await joinWith(pi, code, first.plan.meshPort)).code, 0);
    await pi.up();
  }
  await agree([first], "first,hall,lab,stolen");

  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage({ viewport: DESK });
  page.setDefaultTimeout(KEY_MS_MAX / 2);
  page.on("dialog", (question) => question.accept());
  const click = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const look = async (name: string) => {
    await page.getByText("Tick those that you know").waitFor();
    assert.deepEqual(await accessibilityIssues(page), []);
    for (const viewport of [PHONE, DESK]) {
      await page.setViewportSize(viewport);
      await screenshot(page, `${name}-${viewport.width}`);
    }
  };
  await page.goto(first.api ?? "");
  await signIn(page, NORA.name, NORA.password);

  await page.goto(`${first.api}/#/access`);
  await click("Revoke");
  await look("staying-of-code");
  await page.getByRole("checkbox", { name: /^hall/ }).uncheck();
  await click("Revoke");
  await agree([first], "first,lab,stolen");

  await page.getByRole("link", { name: "Pis", exact: true }).click();
  await page.getByRole("link", { name: "stolen", exact: true }).last().click();
  await page.getByText("Remove or replace").click();
  await click("Remove stolen");
  await look("staying-of-pi");
  await click("Remove stolen");
  await page.getByText("stolen was removed.").waitFor();
  await agree([first], "first,lab");
});
