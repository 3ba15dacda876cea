// Compares what each actuator platform claims about a failure of all Pis with its real driver, and
// checks that relays reach their safe level when the service is killed.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { failsSafely, locateBroker, mayKeepHeating } from "#base/readings/fail-safe";
import {
  ACTUATOR_PLATFORMS,
  actuatorSettingsOf,
  createActuator,
} from "#firmware-bridge/actuators/catalogue";
import { startGuard } from "#firmware-bridge/buses/gpio/line-guard";
import { parseDevice } from "#firmware-bridge/catalogue";
import { folder } from "../../support/cli-harness.ts";
import { idOf } from "../../support/example-views.ts";
import { FakeBroker } from "../../support/fakes/broker.ts";
import { zigbeeId } from "../../support/fakes/zigbee.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { readDirective } from "../../support/service-unit.ts";

type PlatformName = keyof typeof ACTUATOR_PLATFORMS;

const IN_LAN = { address: "127.0.0.1", mac: "ec:da:3b:00:00:01" };
const ON_BROKER = { discovery_id: zigbeeId(1), entity: "main" };
const URLS = { on_url: "http://127.0.0.1/on", off_url: "http://127.0.0.1/off" };

/** Example settings for every platform, each with whether a heater needs a cut-off of its own. */
const EXAMPLES: Record<PlatformName, readonly (readonly [object, "asks" | "quiet"])[]> = {
  relay: [[{ pin: 17 }, "quiet"]],
  simulated_switch: [[{}, "quiet"]],
  shelly: [
    [IN_LAN, "quiet"],
    [{ ...IN_LAN, safe: "on" }, "quiet"],
  ],
  tasmota: [
    [IN_LAN, "quiet"],
    [{ ...IN_LAN, safe: "on" }, "asks"],
  ],
  http: [
    [URLS, "asks"],
    [{ ...URLS, on_url: `${URLS.on_url}?for={seconds}` }, "quiet"],
    [{ ...URLS, off_url: `${URLS.off_url}?for={seconds}` }, "asks"],
    [{ ...URLS, off_url: `${URLS.off_url}?for={seconds}`, safe: "on" }, "quiet"],
  ],
  mqtt: [
    [{ topic: "plug" }, "asks"],
    [{ topic: "plug", on_text: "ON {seconds}" }, "quiet"],
    [{ topic: "plug", on_text: "ON {seconds}", safe: "on" }, "asks"],
  ],
  mqtt_switch: [[ON_BROKER, "asks"]],
  esphome_switch: [[{ ...IN_LAN, entity: "plug" }, "asks"]],
  ir: [[{ on_code: "nec:0x1", off_code: "nec:0x2" }, "asks"]],
  mqtt_valve: [[ON_BROKER, "quiet"]],
  mqtt_climate: [[{ ...ON_BROKER, may_heat: true }, "quiet"]],
  esphome_climate: [[{ ...IN_LAN, entity: "unit", may_heat: true }, "quiet"]],
};

for (const [platform, { failSafe, isInNetwork }] of Object.entries(ACTUATOR_PLATFORMS)) {
  test(`${platform} says what its driver does when all Pis fail`, async () => {
    for (const [example, expected] of EXAMPLES[platform as PlatformName]) {
      const use = "safe" in actuatorSettingsOf(platform) && { kind: "heating" };
      const settings = { platform, name: "Heater", pi: idOf(1), ...use, ...example };
      const device = parseDevice("heater", settings);
      assert.ok(device.ok && device.value.role === "actuator", JSON.stringify(device));

      const driver = await createActuator(device.value.config, {
        clock: new ManualClock(),
        timers: { set: () => () => {} },
        random: new SeededRandom(1),
        log: silentLog,
        openBroker: new FakeBroker().opener({ host: { process: 1 } }),
      });
      await driver.close();

      const isWired = failSafe.type === "wiring" && !isInNetwork;
      const hasTimer = "switch" in driver && driver.hasTimer;
      assert.equal(failsSafely(failSafe, settings, "may-be-on-pi"), isWired || hasTimer);
      const hasWill = "keepWill" in driver;
      assert.equal(failsSafely(failSafe, settings, "separate"), isWired || hasTimer || hasWill);
      assert.equal(failSafe.type === "thermostat", "set" in driver);
      assert.equal(
        mayKeepHeating(failSafe, { ...settings, kind: "heating" }, "may-be-on-pi"),
        expected === "asks",
      );
      assert.equal(mayKeepHeating(failSafe, { ...settings, kind: "light" }, "may-be-on-pi"), false);
    }
  });
}

test("a broker only counts as separate if it has an IP address that no Pi has", () => {
  const pis = [{ addresses: ["192.0.2.20:7400"] }];
  for (const url of ["", "mqtt://192.0.2.20:1883", "mqtt://127.0.0.1", "mqtts://hall.local"]) {
    assert.equal(locateBroker(url, pis), "may-be-on-pi", url);
  }
  assert.equal(locateBroker("mqtt://192.0.2.2:1883", pis), "separate");
});

/** Makes guards behave as under systemd, until the test ends. Returns the folder of their copies. */
function setRuntimeDirectory(context: TestContext): string {
  const former = process.env.RUNTIME_DIRECTORY;
  context.after(() => {
    if (former === undefined) delete process.env.RUNTIME_DIRECTORY;
    else process.env.RUNTIME_DIRECTORY = former;
  });

  process.env.RUNTIME_DIRECTORY = folder(context);
  return process.env.RUNTIME_DIRECTORY;
}

/** Runs the unit's `ExecStopPost`. systemd removes its leading "-", and replaces "$$" with "$". */
function runStopCommand(): void {
  const command = readDirective("ExecStopPost").slice(1).split("$$").join("$");
  // The command looks for `sh` in the search path.
  execFileSync("/bin/sh", ["-c", command], { env: { ...process.env, PATH: "/bin" } });
}

test("systemd gives every open relay its own safe level, and leaves closed ones alone", async (context) => {
  const copies = setRuntimeDirectory(context);
  const pins = folder(context);
  const openRelay = (name: string, safe: string) => {
    // A file plays the pin.
    const pin = join(pins, `the ${name}'s pin`);
    return { pin, guard: startGuard('read -r _; printf %s "$1" >"$2"', [safe, pin]) };
  };

  const lamp = openRelay("lamp", "off");
  const relays = [openRelay("heater", "off"), lamp, openRelay("fan", "on")];
  const closeAll = () => Promise.all(relays.map(({ guard }) => guard.finish()));
  const readPins = () => relays.map(({ pin }) => readFileSync(pin, "utf8"));
  // The guards are still waiting, so only their copies can set a level, as after SIGKILL.
  const stopService = () => {
    for (const { pin } of relays) writeFileSync(pin, "unchanged");
    runStopCommand();
    return readPins();
  };

  try {
    assert.deepEqual(stopService(), ["off", "off", "on"]);

    await lamp.guard.finish();
    assert.deepEqual(stopService(), ["off", "unchanged", "on"]);
  } finally {
    await closeAll();
  }
  assert.deepEqual(readdirSync(copies), []);
});
