// Starts this version on data folders that earlier versions saved. Never edit a saved folder to
// make a test pass, because real Pis have the same data.

import assert from "node:assert/strict";
import { chmodSync, cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { HOUR_MS, SECOND_MS } from "#base/time/time";
import type { ActuatorDocument } from "#office/control/schemas";
import type { DeviceDocument } from "#office/devices/schemas";
import type { HistoryDocument } from "#office/history/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import { folder } from "../../support/cli-harness.ts";
import { ServedPlug } from "../../support/fakes/plug-network.ts";
import { FakePlug } from "../../support/fakes/plugs.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { until } from "../../support/until.ts";
import { ADMINISTRATOR, HOUR_START_MS, RELEASES, savedPi } from "./saved-pi.ts";

/** Copies a data folder, and restores its private permissions, which Git doesn't store. */
function copyPrivately(from: string, to: string): void {
  cpSync(from, to, { recursive: true });
  chmodSync(to, 0o700);
  for (const name of readdirSync(to)) chmodSync(join(to, name), 0o600);
}

/** Starts a Pi on a copy of a saved folder, half an hour after its first hour of readings. */
async function startSaved(context: TestContext, saved: string): Promise<NodeProcess> {
  const data = join(folder(context), "data");
  copyPrivately(saved, data);

  const pi = await savedPi(data, HOUR_START_MS + 1.5 * HOUR_MS);
  context.after(() => pi.end("SIGKILL"));
  await pi.up();
  return pi;
}

/** Checks everything that `save.ts` sets up. */
async function checkSavedOffice(pi: NodeProcess): Promise<void> {
  assert.match(await pi.text("/v1/targets/lab/temperature"), /"value":21.5/);
  assert.match(await pi.text("/v1/people"), /"Ana"/);
  assert.match(await pi.text("/v1/devices"), /"Box"/);
  assert.match(await pi.text("/v1/settings"), /"away_after":"20min"/);

  const chart = "/v1/history?room=lab&kind=temperature&from=-2h&step=1min";
  const { points = [] } = (await pi.get<HistoryDocument>(chart)) ?? {};
  assert.deepEqual([...new Set(points.map(([, value]) => value))], [19.5, 20.5]);

  // The password still works, and the API token is still there.
  await pi.send("POST", "/v1/sessions", ADMINISTRATOR);
  const removal = await pi.cli("tokens", "remove", "Wall");
  assert.equal(removal.code, 0, removal.stderr);
}

for (const version of readdirSync(RELEASES)) {
  test(`a Pi opens the data folder of ${version}, and loses nothing`, async (context) => {
    const pi = await startSaved(context, join(RELEASES, version));

    await checkSavedOffice(pi);
    assert.doesNotMatch(pi.log, /^\S+ (warn|error)/m);
  });
}

// This office also has two rules, a fan and a failing BME280. Version 0.5.0 created it. Version
// 0.6.0 converted it, and exported its settings to the YAML file of the same name.
test("converted rules still work, and the export of 0.6.0 still matches", async (context) => {
  const saved = join(RELEASES, "../rules-0.6.0");
  const pi = await startSaved(context, saved);
  await checkSavedOffice(pi);

  const devices = await pi.send<DeviceDocument[]>("GET", "/v1/devices");
  assert.deepEqual(devices.map(({ id }) => id).sort(), ["box", "climate", "fan"]);

  await pi.send("POST", "/v1/readings", { sensor: "box", kind: "co2", value: 1_500 });
  await until("one rule raises its alert", async () =>
    (await pi.text("/v1/alerts")).includes("Open a window."),
  );
  await until("the other rule asks for the fan", async () => {
    const fan = await pi.get<ActuatorDocument>("/v1/actuators/lab/fan");
    return fan?.desired === "on";
  });

  const before = await pi.send("GET", "/v1/office-file");
  const imported = await pi.cli("settings", "import", `${saved}.yaml`);
  assert.equal(imported.code, 0, imported.stderr);
  assert.deepEqual(await pi.send("GET", "/v1/office-file"), before);
});

/** The saved heaters are Shelly plugs on loopback, with consecutive ports from this one. */
const FIRST_PLUG_PORT = 19_050;
const HEATED_ROOMS = ["lab", "hall", "den"];

// Version 0.5.0 was killed while it was using this folder, 20 s after `HOUR_START_MS`:
//
// - The lab had a target but no mode, and was being heated. It only used the sensor "lab-air".
// - The hall had a target and the mode "off".
// - The den had a heater, but neither a target nor a mode.
// - The attic had a target, but no heater.
//
// Version 0.6.0 was then started once, and converted the folder.
test("a Pi takes over converted heaters without switching any relay", async (context) => {
  const data = join(folder(context), "data");
  copyPrivately(join(RELEASES, "../heating-0.6.0"), data);
  const pi = await savedPi(data, HOUR_START_MS + 25 * SECOND_MS);
  context.after(() => pi.end("SIGKILL"));
  await pi.up();

  const readModes = async () => {
    const thermostats = await pi.send<ThermostatDocument[]>("GET", "/v1/thermostats");
    return Object.fromEntries(thermostats.map(({ room, mode }) => [room, mode]));
  };
  assert.deepEqual(await readModes(), { lab: "heat", hall: "off", den: "off" });

  // After any restart, a heater needs a new reading. The plugs only answer once we have sent that.
  assert.equal(await pi.push("rack", 31), 202);
  for (const room of HEATED_ROOMS) assert.equal(await pi.push(`${room}-air`, 17), 202);

  const plugs = HEATED_ROOMS.map(
    (_, index) => new FakePlug("shelly-plus", { mac: `A8032A00000${index}` }),
  );
  const [labPlug = assert.fail()] = plugs;
  labPlug.startedMs -= HOUR_MS;
  labPlug.command("on", 100);
  const oldTimer = labPlug.timer;
  for (const [index, plug] of plugs.entries()) {
    const served = await ServedPlug.start(plug, "127.0.0.1", FIRST_PLUG_PORT + index);
    context.after(() => served.stop());
  }

  await until("the Pi has renewed the timer of the lab's plug", () => labPlug.timer !== oldTimer);
  await until("all heaters follow their thermostats", async () => {
    const heaters = await pi.send<ActuatorDocument[]>("GET", "/v1/actuators");
    return heaters.every(({ state, desired, mode }) => state === desired && mode === "automatic");
  });
  assert.deepEqual(
    plugs.map(({ changes }) => changes),
    [["on"], [], []],
  );

  const devices = await pi.send<{ id: string }[]>("GET", "/v1/devices");
  const savedIds = ["rack", ...HEATED_ROOMS.flatMap((room) => [`${room}-air`, `${room}-heater`])];
  assert.deepEqual(devices.map(({ id }) => id).sort(), savedIds.sort());
  assert.match(await pi.text("/v1/people"), /"Ana"/);

  const rooms = await pi.send<RoomDocument[]>("GET", "/v1/rooms");
  const temperatures = rooms.map(({ room, readings }) => [room, readings.temperature?.value]);
  assert.deepEqual(Object.fromEntries(temperatures), {
    attic: undefined,
    den: 17,
    hall: 17,
    lab: 17,
  });
});
