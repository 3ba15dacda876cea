import assert from "node:assert/strict";
import { once } from "node:events";
import test from "node:test";
import { GuideOffice, guideOfficeMissing, LAPTOP_ADDRESS, NORA } from "../support/guide-office.ts";
import { CHROMIUM } from "./chromium.ts";
import { sendPassword, signedIn } from "./sign-in.ts";

/** The browser counts this address as secure, as it would a proxy's HTTPS address. */
const PROXY_URL = "http://localhost:8000";

/** A script for a proxy that forwards requests to a Pi without encryption. */
const proxyScript = (host: string) => `
  const http = require("node:http");
  http.createServer((request, response) => {
    const { method, url: path } = request;
    const headers = { ...request.headers, "x-forwarded-for": "10.77.0.60" };
    const forward = (reply) => reply.pipe(response.writeHead(reply.statusCode, reply.headers));
    // Don't reuse connections, because the Pi closes one after refusing its WebSocket.
    const options = { host: "${host}", port: 8080, method, path, headers, agent: false };
    request.pipe(http.request(options, forward).on("error", () => response.destroy()));
  }).listen(${new URL(PROXY_URL).port}, () => console.log("listening"));
`;

test("behind a proxy that isn't trusted, the dashboard shows the Pi's refusal", {
  skip: guideOfficeMissing(),
}, async (context) => {
  const office = new GuideOffice();
  context.after(() => office.remove());
  const pi = office.newMachine();
  await office.startAgain(pi);
  await pi.addAdministrator(NORA);
  await once(office.runOnLaptop(proxyScript(pi.address)).stdout ?? assert.fail(), "data");
  await office.launchBrowser(CHROMIUM);
  const page = await (await office.newProfile()).newPage();
  const refusal = page.getByRole("alert").filter({ hasText: `The proxy at ${LAPTOP_ADDRESS}` });

  await page.goto(PROXY_URL);
  await page.getByRole("button", { name: "Sign in" }).click();
  await sendPassword(page, NORA.name, NORA.password);
  await refusal.waitFor();

  await pi.setOffice({ access: { trusted_proxies: [LAPTOP_ADDRESS] } });
  await sendPassword(page, NORA.name, NORA.password);
  await signedIn(page);

  // A stored session would cross the network with every request, so the page forgets it.
  await pi.setOffice({ access: { trusted_proxies: [] } });
  await page.reload();
  await refusal.waitFor();
  assert.equal(await page.evaluate("localStorage.getItem('watercooler.session')"), null);
});
