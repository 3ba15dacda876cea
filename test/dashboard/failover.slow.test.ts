import assert from "node:assert/strict";
import { createServer, type IncomingMessage } from "node:http";
import test, { type TestContext } from "node:test";
import type { NodeProcess } from "../support/node-process.ts";
import { RealOffice } from "../support/real-office.ts";
import { until, WAIT_MS_MAX } from "../support/until.ts";
import { openView, skip, WALL } from "./chromium.ts";
import { inspect } from "./inspect.ts";
import { browser } from "./shared-browser.ts";
import { openSignedIn, signedIn } from "./sign-in.ts";

/** Starts two Pis, and opens the first one's dashboard as an administrator. */
async function openOffice(context: TestContext) {
  const office = await RealOffice.start(context, ["lab", "hall"]);
  const [lab, hall] = office.nodes as [NodeProcess, NodeProcess];
  const page = await browser.newPage({ viewport: WALL });
  context.after(() => page.close());
  page.setDefaultTimeout(WAIT_MS_MAX);

  await openSignedIn(page, `${lab.api}/#/pis`, await office.addAdministrator());
  return { office, lab, hall, page };
}

/** Impersonates a Pi of the office at a dead Pi's address. Returns the requests that arrive. */
function impersonatePi(context: TestContext, api: string, office: string) {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    requests.push(request);
    response.end(JSON.stringify({ office }));
  });
  server.listen(Number(new URL(api).port), "127.0.0.1");
  context.after(() => server.close().closeAllConnections());
  return requests;
}

test("a session survives a reload, one 401 and a failover, and isn't sent to a dead Pi's address", {
  skip,
}, async (context) => {
  const { office, lab, hall, page } = await openOffice(context);
  await page.reload();
  await signedIn(page);

  // A Pi that hasn't received the session from the other Pis yet refuses it at first.
  await page.route("**/v1/tokens", (route) => route.fulfill({ status: 401 }), { times: 1 });
  await page.evaluate("location.hash = '#/access'");
  await page.getByText("You were signed out").waitFor();
  await page.getByText("You were signed out").waitFor({ state: "detached" });
  await signedIn(page);

  const address = lab.api ?? "";
  await lab.end("SIGTERM");
  await page.getByText("1 of 2 Pis online").waitFor({ state: "attached" });
  await hall.createToken({ name: "After the failover", role: "view" });
  await openView(page, "Pis");
  // The list of tokens is only loaded again if the page has really left it.
  await page.locator("#tokens").waitFor({ state: "detached" });
  await page.evaluate("location.hash = '#/access'");
  await page.getByRole("rowheader", { name: "After the failover", exact: true }).waitFor();

  const requests = impersonatePi(context, address, office.root.id);
  await hall.end("SIGKILL");
  const sockets = () => requests.filter(({ url }) => url === "/v1/live");
  await until("the page has tried the old address twice", () => sockets().length >= 2);
  assert.doesNotMatch(JSON.stringify(requests.map(({ headers }) => headers)), /wcs_/);
});

test("removing a stolen Pi also revokes all open join codes and the ticked accounts and tokens", {
  skip,
}, async (context) => {
  const { office, lab, hall, page } = await openOffice(context);
  await hall.addAdministrator({ name: "Mallory", password: "a password of a thief" });
  await hall.createToken({ name: "Backdoor", role: "admin" });
  await hall.createToken({ name: "Wall screen", role: "view" });
  await hall.send("POST", "/v1/join-codes", {});
  await office.agreed();
  await hall.end("SIGTERM");
  await page.getByText("1 of 2 Pis online").waitFor({ state: "attached" });

  await page.evaluate("location.hash = '#/pis/hall'");
  await page.route("**/v1/full-access?*", (route) => route.abort());
  await page.getByRole("button", { name: "Remove or replace" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByText("Yes", { exact: true }).click();
  await dialog.getByRole("alert").waitFor();

  await page.unroute("**/v1/full-access?*");
  await dialog.getByRole("button", { name: "Try again" }).click();
  for (const name of [/^Mallory/, /^Backdoor/]) {
    await dialog.getByRole("checkbox", { name }).check();
  }
  await inspect(page, "remove-pi");
  await dialog.getByRole("button", { name: "Remove hall" }).click();
  await page.getByText(/hall was removed.*Change every administrator/).waitFor();

  const listed = async (path: string, field: string) =>
    (await lab.get<Record<string, string>[]>(path))?.map((item) => item[field]);
  assert.deepEqual(await listed("/v1/administrators", "name"), ["Olivia"]);
  assert.deepEqual(await listed("/v1/tokens", "name"), ["Wall screen"]);
  assert.deepEqual(await listed("/v1/join-codes", "state"), ["revoked"]);
  assert.deepEqual(await listed("/v1/nodes?all=yes", "name"), ["lab"]);
});

test("the open dashboard of a removed Pi explains how to add the Pi again", {
  skip,
}, async (context) => {
  const { lab, hall, page } = await openOffice(context);
  const removed = await lab.get<{ id: string }>("/v1/nodes/self/status");

  await hall.send("DELETE", `/v1/nodes/${removed?.id}`);

  await page.getByRole("heading", { name: "This Pi was removed from the office" }).waitFor();
  await page.getByText("sudo watercooler join CODE").waitFor();
});
