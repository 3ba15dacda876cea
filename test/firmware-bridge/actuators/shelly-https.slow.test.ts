// Tests the Shelly driver's real TLS connections. `plugs.test.ts` covers the rules for redirects.

import assert from "node:assert/strict";
import type { IncomingMessage, ServerResponse } from "node:http";
import test, { type TestContext } from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { askDevice } from "#firmware-bridge/actuators/device-request";
import { textPattern } from "../../support/catalogue-texts.ts";
import { ServedPlug } from "../../support/fakes/plug-network.ts";
import { FakePlug } from "../../support/fakes/plugs.ts";
import { privateCertificate } from "../../support/openssl-certificate.ts";
import { driverFor } from "./plug-driver.ts";

async function setUp(context: TestContext) {
  const plug = new FakePlug("shelly-plus", { password: "secret", restores: true });
  const served = await ServedPlug.start(plug);
  context.after(() => served.stop());
  const https = await served.serveHttps(privateCertificate());

  const handshakes: string[] = [];
  https.on("secureConnection", (socket) => {
    handshakes.push(socket.isSessionReused() ? "resumed" : "full");
  });
  const driver = driverFor("shelly-plus", { address: served.address, password: "secret" });
  return { plug, served, https, handshakes, driver };
}

test("a Shelly that keeps its connection open needs only one handshake", async (context) => {
  const { plug, handshakes, driver } = await setUp(context);
  await driver.switch("on", MINUTE_MS);
  assert.equal((await driver.read()).state, "on");
  assert.deepEqual([handshakes, plug.powerOn, plug.timer?.seconds], [["full"], "off", 60]);
});

test("a Shelly that closes each connection has its TLS session resumed", async (context) => {
  const { plug, https, handshakes, driver } = await setUp(context);
  https.prependListener("request", (_request: IncomingMessage, response: ServerResponse) => {
    response.setHeader("Connection", "close");
  });

  await driver.switch("on", MINUTE_MS);
  assert.deepEqual([plug.isOn, handshakes], [true, ["full", "resumed", "resumed"]]);
});

test("a command reaches a Shelly that has dropped its idle connection", async (context) => {
  const { plug, driver, https } = await setUp(context);
  await driver.switch("on", MINUTE_MS);

  https.closeAllConnections();
  await driver.switch("off", 0);
  assert.deepEqual(plug.changes, ["on", "off"]);
});

test("other kinds of device still need a certificate that the Pi trusts", async (context) => {
  const { served, driver } = await setUp(context);
  await driver.read();

  const asking = askDevice({ url: `https://127.0.0.1:${served.httpsPort}/shelly` });
  await assert.rejects(asking, textPattern("diagnoses", "certificate-self-signed"));
});
