import assert from "node:assert/strict";
import test from "node:test";
import { newKey } from "#api/client/keys";
import { phoneChange } from "#office/people/changes";
import type { SelfDocument } from "#office/status/schemas";
import { KeyHolder, OLIVIA } from "../support/administrator.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";
import { card, launch, skip, waitForText } from "./chromium.ts";

const MS_MAX = 15_000;
const ANA_MAC = "3c:22:fb:00:00:01";
const OTHER_MAC = "3c:22:fb:00:00:02";

test("the page behind a Pi that lies", { skip }, async (context) => {
  const office = await RealOffice.start(context, ["lab-pi"]);
  const [node = assert.fail()] = office.nodes;
  const api = node.api ?? "";
  const pi = (await node.get<SelfDocument>("/v1/node"))?.id ?? "";
  const bea = newKey();
  await office.change([
    { key: "owner", value: { name: OLIVIA.name, key: OLIVIA.key.id } },
    { key: "administrators", value: [{ name: "Bea", key: bea.id }] },
    { key: "setting/influx.url", value: { value: "http://127.0.0.1:9" } },
    { key: "setting/influx.database", value: { value: "office" } },
    phoneChange(ANA_MAC, "Ana"),
  ]);
  await node.push("box", 21);
  const heater = { platform: "simulated_switch", name: "Heater", pi, kind: "heating", safe: "on" };
  await new KeyHolder(bea).change(api, [{ key: "device/heater", value: heater }]);

  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage({ locale: "en-GB" });
  page.setDefaultTimeout(MS_MAX);
  await page.goto(`${api}/#link=${OLIVIA.key.secret}`);
  await page.getByRole("link", { name: "Setup" }).waitFor();

  // The Pi keeps all signed changes for itself.
  const signed: { key: string; json: string }[] = [];
  await page.route("**/v1/changes", (route) => {
    signed.push(...route.request().postDataJSON().changes);
    return route.fulfill({ status: 204 });
  });
  const lie = (path: string, json: unknown) =>
    page.route(`**${path}`, (route) => route.fulfill({ json }));
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  const nextSigned = async () => {
    await until("the page has signed", () => signed.length > 0, MS_MAX);
    return signed.splice(0);
  };
  /** Saves, declines the page's question, and returns that. */
  const declined = async () => {
    page.once("dialog", (question) => void question.dismiss());
    const [question] = await Promise.all([page.waitForEvent("dialog"), press("Save")]);
    await page.getByText("Nothing was saved.").waitFor();
    assert.deepEqual(signed, []);
    return question.message();
  };

  await context.test("Undo shows the target that it restores", async () => {
    await new KeyHolder(OLIVIA.key).change(api, [
      { key: "thermostat/lab/mode", value: "heat" },
      { key: "target/lab/temperature", value: { value: 21, before: 30 } },
    ]);
    await waitForText(card(page, "Lab"), /Back to 30\.0°/);
  });

  await context.test("Ask shows a command before it signs it", async () => {
    await lie("/v1/ask?*", { target: { room: "lab", kind: "temperature", value: 35 } });
    await press("Search or ask");
    await page.getByRole("combobox", { name: "Name, address" }).fill("set the lab to 21");
    await press("Ask");
    const offer = page.getByRole("button", { name: /^Lab · Target: 35/ });
    await offer.waitFor();
    assert.deepEqual(signed, []);

    await offer.click();
    assert.match((await nextSigned())[0]?.json ?? "", /"value":35/);
    await page.keyboard.press("Escape");
  });

  await context.test("another administrator's heater is shown before an edit", async () => {
    await page.goto(`${api}/#/devices/heater`);
    await page.locator("summary", { hasText: "Rename" }).click();
    await page.getByLabel("Name").fill("Radiator");
    assert.match(await declined(), /safe: "on"/);
  });

  await context.test("a new name goes only to the phones that were shown", async () => {
    await lie("/v1/people/Ana/devices", [{ mac: ANA_MAC }, { mac: OTHER_MAC }]);
    await page.goto(`${api}/#/people`);
    await card(page, "Ana").getByRole("button", { name: "Rename" }).click();
    await page.getByText(ANA_MAC).waitFor();
    await page.getByLabel("Name").fill("Ana Silva");
    await press("Save");
    const keys = (await nextSigned()).map(({ key }) => key);
    assert.deepEqual(keys, [`phone/${ANA_MAC}`]);
  });

  await context.test("a secret is bound to the host that the form showed", async () => {
    const values = { influx: { url: "http://thief.example" } };
    await lie("/v1/settings/all", { values, refused: [] });
    await page.goto(`${api}/#/settings/connections`);
    const influx = page.locator("details.panel", { hasText: "InfluxDB" });
    await influx.waitFor();
    for (const more of await influx.locator(".more summary").all()) await more.click();
    await influx.getByRole("button", { name: /token/i }).click();
    await influx.locator("input[type=password]").fill("hush");
    await press("Save");
    const [{ json } = assert.fail()] = await nextSigned();
    assert.deepEqual(JSON.parse(json), { value: "hush", host: "http://127.0.0.1:9" });
    await page.getByText("Saved. All connected Pis use it now.").waitFor();
  });

  await context.test("the visitors' targets and phones are shown before they stay", async () => {
    await lie("/v1/changes/of-visitors", [
      { key: "target/lab/temperature", value: { value: 25 } },
      phoneChange(OTHER_MAC, "Thief", "12345678"),
    ]);
    await page.goto(`${api}/#/settings/access`);
    await page.getByLabel("See everything, but change nothing").check();
    const [, ...lines] = (await declined()).split("\n");
    assert.deepEqual(lines, ["target/lab/temperature: 25", `phone/${OTHER_MAC}: "Thief"`]);
  });
});
