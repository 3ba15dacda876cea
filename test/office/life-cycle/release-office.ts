// An office with one running actuator, and a stand-in for the hardware of each switching platform.

import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import "#firmware-bridge/actuators/mqtt";
import "#firmware-bridge/actuators/shelly";
import "#firmware-bridge/actuators/tasmota";
import "#firmware-bridge/actuators/url";
import "#firmware-bridge/mqtt/switch";
import type { Problem } from "#base/problems/problem";
import type { Switched } from "#base/readings/actuator";
import { SECOND_MS } from "#base/time/time";
import { WEEKDAYS } from "#base/time/week";
import { FakeActuator } from "../../support/fakes/actuator.ts";
import type { FakePlug, PlugModel } from "../../support/fakes/plugs.ts";
import { announceZigbee, ZIGBEE_MODELS, zigbeeId } from "../../support/fakes/zigbee.ts";
import { ZigbeePlug } from "../../support/fakes/zigbee-devices.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

export const ADDRESS = "192.0.2.50";
export const OTHER_ADDRESS = "192.0.2.51";
export const PASSWORD = "frozen-peas";
export const ALWAYS_OPEN = Object.fromEntries(WEEKDAYS.map((day) => [day, "00:00-24:00"]));
export const PATH = "/v1/devices/freezer";

export interface StandIn {
  readonly settings: object;
  /** The edit that makes the device refer to other hardware. */
  readonly elsewhere: object;
  changes(): readonly Switched[];
  hasTimer(): boolean;
  setContact(contact: "away" | "back"): void;
  loseCommand(): void;
}
type Connect = (office: MemoryOffice, pi: MemoryPi) => StandIn;

export function hasTimer(plug: FakePlug): boolean {
  return plug.tasmota.pulse > 0 || plug.timerLeftS > 0;
}

function onPlug(plug: FakePlug, settings: object, elsewhere: object): StandIn {
  return {
    settings,
    elsewhere,
    changes: () => plug.changes,
    hasTimer: () => hasTimer(plug),
    setContact: (contact) => Object.assign(plug, { fault: contact === "away" ? "slow" : "none" }),
    loseCommand: () => Object.assign(plug, { loseCommands: 1 }),
  };
}

export function connectPlug(model: PlugModel) {
  return (office: MemoryOffice) => {
    const plug = office.addPlug(ADDRESS, model, { password: PASSWORD });
    office.addPlug(OTHER_ADDRESS, model, { password: PASSWORD, mac: "A8032ABE54DD" });
    const platform = model === "tasmota" ? "tasmota" : "shelly";
    const settings = { platform, address: ADDRESS, password: PASSWORD };
    return { ...onPlug(plug, settings, { address: OTHER_ADDRESS }), plug };
  };
}

const connectUrls: Connect = (office) => {
  const urlsAt = (address: string) => ({
    on_url: `http://${address}/relay/0?turn=on&timer={seconds}`,
    off_url: `http://${address}/relay/0?turn=off`,
  });
  office.addPlug(OTHER_ADDRESS, "shelly1");
  const plug = office.addPlug(ADDRESS, "shelly1");
  return onPlug(plug, { platform: "http", ...urlsAt(ADDRESS) }, urlsAt(OTHER_ADDRESS));
};

function connectZigbee(settings: object, elsewhere: object): Connect {
  return ({ broker }) => {
    announceZigbee(broker, 1, "plug", ZIGBEE_MODELS.plug);
    const plug = new ZigbeePlug(broker, "zigbee2mqtt/plug", (answer) => answer());
    const changes: Switched[] = [];
    const hear = broker.onPublish;
    broker.onPublish = (topic, text) => {
      if (topic.startsWith("zigbee2mqtt/plug/")) hear(topic, text);
      if (plug.state !== (changes.at(-1) ?? "off")) changes.push(plug.state);
    };
    return {
      settings,
      elsewhere,
      changes: () => changes,
      hasTimer: () => false,
      setContact: (contact) =>
        Object.assign(plug, { answers: contact === "away" ? "nothing" : "all" }),
      loseCommand: () => Object.assign(plug, { loseCommands: 1 }),
    };
  };
}

/** The memory office replaces these platforms' drivers, and finds the fake by the device's ID. */
function connectFake(platform: string, settings: object, elsewhere: object): Connect {
  return (office, pi) => {
    const fake = new FakeActuator(() => office.world.scheduler.nowMs, platform);
    const pis = platform === "esphome_switch" ? office.pis : [pi];
    for (const { devices } of pis) devices.set("freezer", fake).set("successor", fake);
    return {
      settings: { platform, ...settings },
      elsewhere,
      changes: () => fake.changes.map(({ state }) => state),
      hasTimer: () => false,
      setContact: (contact) => Object.assign(fake, { isBroken: contact === "away" }),
      loseCommand: () => Object.assign(fake, { loseCommands: 1 }),
    };
  };
}

export const ESPHOME_BOARD = { address: "192.0.2.60", mac: "a8:03:2a:be:54:60" };

/** The keys begin with the name of the platform. */
export const NETWORK_SWITCHES = {
  "shelly of the first generation": connectPlug("shelly1"),
  "shelly of a later generation": connectPlug("shelly-plus"),
  tasmota: connectPlug("tasmota"),
  http: connectUrls,
  mqtt: connectZigbee(
    { platform: "mqtt", topic: "zigbee2mqtt/plug/set", state_topic: "zigbee2mqtt/plug" },
    { topic: "zigbee2mqtt/other/set", state_topic: "zigbee2mqtt/other" },
  ),
  mqtt_switch: connectZigbee(
    { platform: "mqtt_switch", discovery_id: zigbeeId(1), entity: "switch" },
    { discovery_id: zigbeeId(2) },
  ),
  esphome_switch: connectFake("esphome_switch", { ...ESPHOME_BOARD, entity: "a" }, { entity: "b" }),
};

export const WIRED_SWITCHES = {
  relay: connectFake("relay", { pin: 17 }, { pin: 27 }),
  simulated_switch: connectFake("simulated_switch", {}, { platform: "relay", pin: 27 }),
  ir: connectFake("ir", { on_code: "nec:0x1", off_code: "nec:0x2" }, { device: "/dev/lirc1" }),
};

/** Returns two Pis and a freezer that a rule keeps on. The Pi `attic` drives it. */
export async function runningFreezer<S extends StandIn>(
  context: TestContext,
  connect: (office: MemoryOffice, pi: MemoryPi) => S,
  more: object = {},
) {
  const office = new MemoryOffice(context);
  const hall = await office.add("hall-pi", "hall");
  const attic = await office.add("attic-pi", "attic");
  const hardware = connect(office, attic);
  await office.run(5 * SECOND_MS);

  const device = { name: "Freezer", kind: "switch", room: "hall", node: attic.host.id };
  const settings = { ...device, ...hardware.settings, ...more };
  await hall.call(`PUT ${PATH}`, settings);
  await hall.setOffice({
    week: ALWAYS_OPEN,
    rules: { cold: { hours: "working", switch: "switch" } },
  });
  await office.run(15 * SECOND_MS);
  assert.deepEqual(hardware.changes(), ["on"]);
  return { office, hall, attic, hardware, settings };
}

export async function listReleaseAlerts(pi: MemoryPi): Promise<readonly Problem[]> {
  const alerts = await pi.call<Problem[]>("GET /v1/alerts");
  return alerts.filter(({ type }) => type === "plug-not-released");
}

/** Whether any entry that a Pi holds still has the plug's password in it. */
export function holdsPassword({ context }: MemoryPi): boolean {
  const entries = [...context.replica.live("")].map(({ entry }) => entry);
  return entries.some(({ value }) => Buffer.from(value ?? []).includes(PASSWORD));
}

export function assertReleased(hardware: StandIn): void {
  assert.deepEqual([hardware.changes(), hardware.hasTimer()], [["on", "off"], false]);
}
