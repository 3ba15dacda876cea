import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { guideCalls } from "./guide.ts";
import { GuideBroker } from "./guide-broker.ts";
import { NAMES, Zigbee2mqtt } from "./zigbee2mqtt.ts";

const installed = process.env.ZIGBEE2MQTT_FOLDER;
const skip = installed === undefined && "needs Zigbee2MQTT. Run: npm run tool -- test-zigbee2mqtt";
const PLUG_ID = `zigbee2mqtt_0x00124b000000000${NAMES.indexOf("plug") + 1}`;

/** One Pi, whose heater on a Zigbee plug has just been switched on. */
async function heatedLab(context: TestContext, model: Parameters<Zigbee2mqtt["start"]>[0]) {
  const broker = new GuideBroker();
  const zigbee = new Zigbee2mqtt(installed ?? "");
  context.after(() => zigbee.remove());
  context.after(() => broker.remove());

  await broker.start();
  const [office] = await Promise.all([RealOffice.start(context, ["lab"]), zigbee.start(model)]);
  const [pi = assert.fail()] = office.nodes;
  const cli = async (...words: readonly string[]) => {
    const ended = await pi.cli(...words);
    assert.equal(ended.code, 0, JSON.stringify(ended));
  };
  const plugHas = (attribute: string, value: number, limitMs?: number) =>
    until(
      `${attribute} is ${value}`,
      () => zigbee.commands("plug").at(-1)?.[attribute] === value,
      limitMs,
    );

  for (const words of guideCalls("watercooler", "mqtt.url")) await cli(...words);
  const settings = [`discovery_id=${PLUG_ID}`, "entity=switch", "kind=heating", "min_off_time=0s"];
  await cli("devices", "add", "mqtt_switch", ...settings, "--name", "heater", "--has-cut-off");
  await plugHas("onOff", 0);
  await cli("actuators", "switch", "lab", "heater", "on");
  await plugHas("onOff", 1);
  return { zigbee, pi, plugHas };
}

test("the broker stops a Sonoff plug's heater after kill -9 of its only Pi", {
  skip,
}, async (context) => {
  const { zigbee, pi, plugHas } = await heatedLab(context, "S60ZBTPF");
  await until("it would start off", () => zigbee.settings("plug").startUpOnOff === 0);

  await pi.end("SIGKILL");
  const killedMs = performance.now();
  await plugHas("onOff", 0, 2 * MINUTE_MS);
  const seconds = Math.round((performance.now() - killedMs) / SECOND_MS);
  context.diagnostic(`The heater stopped after ${seconds} s.`);
  assert.ok(seconds > 60 && seconds <= 120, `${seconds} s`);
});

test("a Tuya plug's heater gets a countdown, and starts off after a power cut", {
  skip,
}, async (context) => {
  const { zigbee, plugHas } = await heatedLab(context, "TS011F");
  await until("it would start off", () => zigbee.settings("plug").moesStartUpOnOff === 0);
  await plugHas("onTime", 120);

  zigbee.report("plug", "genOnOff", { onTime: 90 });
  const count = zigbee.commands("plug").length;
  await until(
    "the countdown is renewed",
    () => zigbee.commands("plug").length >= count + 2,
    MINUTE_MS,
  );
  await plugHas("onTime", 120);
});
