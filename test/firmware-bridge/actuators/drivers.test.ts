import assert from "node:assert/strict";
import { chmod, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { InfraredActuator } from "#firmware-bridge/actuators/infrared";
import { MqttActuator } from "#firmware-bridge/actuators/mqtt";
import { UrlActuator } from "#firmware-bridge/actuators/url";
import { ServedPlug } from "../../support/fakes/plug-network.ts";
import { FakePlug } from "../../support/fakes/plugs.ts";
import { problemPattern } from "../../support/problems.ts";
import { driverFor, MODELS } from "./plug-driver.ts";
import { ZIGBEE } from "./zigbee-heater.ts";

for (const model of MODELS) {
  test(`a ${model} plug works over HTTP, with special characters in its password`, async () => {
    const password = "Água & 100 %";
    const plug = new FakePlug(model, { password });
    const served = await ServedPlug.start(plug);
    const driver = driverFor(model, { address: served.address, password });

    try {
      await driver.switch("on", 600_000);
      assert.equal((await driver.read()).state, "on");
      await driver.switch("off", 0);
      assert.deepEqual(plug.changes, ["on", "off"]);
    } finally {
      served.stop();
    }
    await assert.rejects(
      driver.read(),
      problemPattern("device-unreachable", { reason: /.*connection refused.*/ }),
    );
  });
}

test("an HTTP actuator checks both the status and the text of the response", async () => {
  const replies = new Map([
    ["/on", "200 ok"],
    ["/off", "200 error"],
    ["/gone", "404 no"],
    ["/on?key=a%26b", "200 ok"],
  ]);
  const server = createServer((request, response) => {
    const [status, text] = (replies.get(request.url ?? "") ?? "500 ?").split(" ");
    response.writeHead(Number(status)).end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const urls = { safe: "off", on_url: `${base}/on`, off_url: `${base}/off`, expect: "ok" } as const;

  try {
    const driver = new UrlActuator(urls);
    await driver.switch("on", 0);
    await assert.rejects(driver.switch("off", 0), /doesn't contain "ok"/);
    const on_url = `${base}/on?key={password}`;
    await new UrlActuator({ ...urls, on_url, password: "a&b" }).switch("on", 0);
    const gone = new UrlActuator({ ...urls, on_url: `${base}/gone` });
    await assert.rejects(gone.switch("on", 0), /HTTP 404\. Check the URL that turns it on/);
  } finally {
    server.close();
  }
});

test("an MQTT actuator reads common state reports, but only if it has a state topic", async () => {
  let hear = (_: string) => {};
  const broker = {
    connect: async () => {},
    publish: async () => {},
    leaveWill: () => assert.fail(),
    close: () => {},
  };
  const driver = new MqttActuator(ZIGBEE, {
    openBroker: (subscription) => {
      hear = (text) => subscription?.hear({ topic: ZIGBEE.state_topic, text, isRetained: false });
      return broker;
    },
  });

  for (const [text, state] of [
    ["ON", "on"],
    ["offline", undefined],
    ['{"POWER":"OFF"}', "off"],
    ['{"power":1,"state":"OFF"}', "off"],
    ['{"id":0,"output":true,"apower":0}', "on"],
    ['{"power":0,"update":{"state":"idle"}}', "on"],
    ["0", "off"],
    ["10", undefined],
  ] as const) {
    hear(text);
    assert.deepEqual(await driver.read?.(), state && { state }, text);
  }

  const plain = {
    topic: "cmnd/heater/Power",
    on_text: "ON",
    off_text: "OFF",
    safe: "off",
  } as const;
  const withoutStateTopic = new MqttActuator(plain, { openBroker: () => broker });
  assert.deepEqual(
    [withoutStateTopic.read, withoutStateTopic.hasTimer, driver.hasTimer],
    [undefined, false, true],
  );
});

test("an infrared actuator sends scancodes with ir-ctl, and writes raw pulses directly", async () => {
  const folder = await mkdtemp(join(tmpdir(), "watercooler-ir-"));
  const log = join(folder, "log");
  const device = join(folder, "lirc0");
  const script = `#!/bin/sh
    case "$*" in *0xbad*) echo "/dev/lirc0: failed to send: Input/output error" >&2; exit 74;; esac
    echo "$*" >> ${log}`;
  await writeFile(join(folder, "ir-ctl"), script);
  await chmod(join(folder, "ir-ctl"), 0o755);
  const path = process.env.PATH;
  const codes = { on_code: "nec:0x40bf", off_code: "+9000 -4500 +560 -125000", device };

  try {
    const driver = new InfraredActuator(codes);
    process.env.PATH = "/nonexistent";
    await assert.rejects(driver.switch("on"), /sudo apt-get install v4l-utils" on the Pi\.$/);

    process.env.PATH = `${folder}:${path}`;
    await driver.switch("on");
    await assert.rejects(driver.switch("off"), /no such file/);
    await writeFile(device, "");
    await driver.switch("off");

    const broken = new InfraredActuator({ ...codes, on_code: "nec:0xbad" });
    await assert.rejects(broken.switch("on"), /failed to send/);
    assert.equal(await readFile(log, "utf8"), `--device ${device} --scancode=nec:0x40bf\n`);
    assert.deepEqual(await readFile(device), Buffer.from(Uint32Array.of(9_000, 4_500, 560).buffer));
  } finally {
    process.env.PATH = path;
    await rm(folder, { recursive: true });
  }
});
