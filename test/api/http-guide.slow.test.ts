import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { promisify } from "node:util";
import { launch, skip } from "../dashboard/chromium.ts";
import { RealOffice } from "../support/real-office.ts";
import { inRepository } from "../support/repository.ts";

const guide = readFileSync(inRepository("docs/http.md"), "utf8");

test("the guide's commands work, and its page shows a reading live", { skip }, async (context) => {
  const office = RealOffice.empty(context);
  const more = { sensors: [{ platform: "push", name: "desk" }] };
  const [node] = await office.add({ name: "lab", office: undefined, more });
  await node.up();
  const secretFor = async (role: string): Promise<string> =>
    JSON.parse((await node.cli("access", "add", role, "--role", role, "--json")).stdout).secret;
  const view = await secretFor("view");
  const env = { PATH: process.env.PATH, SECRET: await secretFor("push") };
  const shell = async (script: string) => (await promisify(exec)(script, { env })).stdout;

  const local = guide.replaceAll("watercooler.local", new URL(node.api ?? "").host);
  const blocks = [...local.matchAll(/^```\w+\n(.*?)^```/gms)].map(([, text]) => text);
  const [questions = "", push = "", html = ""] = blocks;
  assert.match(await shell(questions), /^(?:\[.*\]\n){3}$/);
  await shell(push);

  const file = join(office.folder, "office.html");
  writeFileSync(file, html.replace("SECRET", view));
  const browser = await launch();
  context.after(() => browser.close());
  const page = await browser.newPage();
  await page.goto(`file://${file}`);
  await page.getByText(": 21.5 °C").waitFor();
  await shell(push.replace("21.5", "22"));
  await page.getByText(": 22 °C").waitFor();

  const statusOf = (path: string, headers: Record<string, string> = {}) =>
    page.evaluate(async (sent) => (await fetch(sent.url, sent)).status, {
      url: node.api + path,
      headers,
    });
  assert.equal(await statusOf("/v1/rooms", { Authorization: `Bearer ${view}` }), 200);
  assert.equal(await statusOf("/openapi.json"), 200);
  await assert.rejects(statusOf("/v1/rooms"), /Failed to fetch/);
});
