// The office that Watercooler and Home Assistant both get: 500 devices that each send five changed
// values every 10 s, a motion sensor and a lamp. All are announced as Zigbee2MQTT does it.
import { spawn, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "mqtt";
import { freePorts } from "../../test/support/node-process.ts";
import { mean, median, nowMs, sum, until } from "../measuring.ts";
import { atRate } from "../office/bare-ws.ts";
import { Lamp } from "../office/lamp.ts";
import { progress, reportColumn, rounded } from "../report.ts";

export const PERIOD_MS = 10_000;
/** Values go up and down by `step`, so that none is dropped as unchanged. */
export const KINDS = [
  { kind: "temperature", start: 21, step: 0.2, unit: "°C", bthome: [0x02, 2, 100] },
  { kind: "humidity", start: 45, step: 1, unit: "%", bthome: [0x03, 2, 100] },
  { kind: "pressure", start: 1_010, step: 0.5, unit: "hPa", bthome: [0x04, 3, 100] },
  { kind: "light", start: 300, step: 60, unit: "lx", bthome: [0x05, 3, 100] },
  { kind: "co2", start: 600, step: 30, unit: "ppm", bthome: [0x12, 2, 1] },
] as const;
const DEVICE_CLASSES: Record<string, string> = { light: "illuminance", co2: "carbon_dioxide" };
export const deviceIds = (length: number) => Array.from({ length }, (_, at) => `air-${at}`);
export const DEVICES = deviceIds(500);
export const SERIES = DEVICES.length * KINDS.length;

export function requireMosquitto(): void {
  if (spawnSync("mosquitto", ["-h"]).error === undefined) return;
  throw new Error('mosquitto is not installed. Install it with "sudo apt install mosquitto".');
}

/** Makes all devices send, one after the other. */
export function startDevices(
  ids: readonly string[],
  send: (id: string, values: number[], round: number) => void,
): void {
  atRate((ids.length * 1_000) / PERIOD_MS, (count) => {
    const round = Math.floor(count / ids.length);
    const values = KINDS.map(({ start, step }) => start + step * (round % 2));
    send(ids[count % ids.length] ?? "", values, round);
  });
}

/** Starts mosquitto, and announces these devices, the sensor "motion" and the switch "lamp". */
export async function startBroker(ids: readonly string[]) {
  const [port] = await freePorts(1);
  const file = join(tmpdir(), "mosquitto.conf");
  // The default of 1,000 is less than the announcements that a new client gets at once.
  const queue = "max_queued_messages 10000";
  writeFileSync(file, `listener ${port} 127.0.0.1\nallow_anonymous true\n${queue}\n`);
  const mosquitto = spawn("mosquitto", ["-c", file], { stdio: "ignore" });
  const url = `mqtt://127.0.0.1:${port}`;
  const client = connect(url, { queueQoSZero: false }).on("error", () => {});
  await until("mosquitto answers", () => client.connected);
  const announce = (component: string, id: string, part: string, entity: object) => {
    const device = { identifiers: [id], name: id };
    const config = { device, unique_id: `${id}_${part}`, state_topic: `office/${id}`, ...entity };
    const topic = `homeassistant/${component}/${id}/${part}/config`;
    client.publish(topic, JSON.stringify(config), { retain: true });
  };
  announce("binary_sensor", "motion", "motion", { name: null, device_class: "motion" });
  announce("switch", "lamp", "switch", { name: null, command_topic: "office/lamp/set" });
  for (const id of ids) {
    for (const { kind, unit } of KINDS) {
      announce("sensor", id, kind, {
        device_class: DEVICE_CLASSES[kind] ?? kind,
        unit_of_measurement: unit,
        value_template: `{{ value_json["${kind}"] }}`,
      });
    }
  }
  const lamp = new Lamp((motion) => client.publish("office/motion", motion.toUpperCase()));
  client.publish("office/lamp", "OFF", { retain: true });
  client.on("message", (_topic, state) => {
    lamp.emit(String(state).toLowerCase());
    client.publish("office/lamp", state, { retain: true });
  });
  await client.subscribeAsync("office/lamp/set");
  const send = (id: string, values: readonly number[]) => {
    const state = Object.fromEntries(KINDS.map(({ kind }, at) => [kind, values[at]]));
    client.publish(`office/${id}`, JSON.stringify(state));
  };
  return { mosquitto, url, lamp, send };
}

interface Costs {
  /** The share of a core that each process of the system uses. */
  readonly percents: readonly number[];
  readonly memoriesMiB: readonly number[];
  readonly broker: { readonly percent: number; readonly memoryMiB: number };
  readonly lampsMs: { readonly mqtt: readonly number[]; readonly http: readonly number[] };
  readonly start: { readonly ms: number; readonly processorMs: number };
}

export function reportCosts(column: string, costs: Costs): void {
  const { percents, memoriesMiB, broker, lampsMs, start } = costs;
  const times = (ms: readonly number[]) => `${rounded(median(ms))}; ${rounded(Math.max(...ms))}`;
  reportColumn("500 devices", column, {
    "% of a core, average machine": mean(percents),
    "% of a core, busiest machine": Math.max(...percents),
    "% of a core, all machines and mosquitto": sum(percents) + broker.percent,
    "MiB of memory, fullest machine": Math.max(...memoriesMiB),
    "MiB of memory, all machines and mosquitto": sum(memoriesMiB) + broker.memoryMiB,
    "restart, s": start.ms / 1_000,
    "restart, s of processor time": start.processorMs / 1_000,
    "motion to lamp by MQTT, ms: median; worst": times(lampsMs.mqtt),
    "motion to lamp by HTTP, ms: median; worst": times(lampsMs.http),
  });
}

/** The things that people do with the office. Each returns false or throws if it fails. */
export interface Uses {
  readRoom(): Promise<boolean>;
  readChart(): Promise<boolean>;
  /** The number of devices with a value that is newer than this time. */
  devicesSince(wallMs: number): Promise<number>;
  /** Uses a sensor that only the dying machine has. */
  useOwnSensor(): Promise<boolean>;
  readonly lamps: { readonly mqtt: Lamp; readonly http: Lamp };
}

/** Checks that everything works, kills a machine, and tries everything again for `seconds`. */
export async function reportDeath(
  column: string,
  uses: Uses,
  kill: () => Promise<unknown>,
  seconds: number,
): Promise<void> {
  let sinceMs = Date.now() - PERIOD_MS;
  const tries = Object.entries({
    "read a room": uses.readRoom,
    "read a chart": uses.readChart,
    "new values of all 500 devices": async () =>
      (await uses.devicesSince(sinceMs)) === DEVICES.length,
    "motion to lamp by MQTT": async () => (await uses.lamps.mqtt.tryOnce()) < Infinity,
    "motion to lamp by HTTP": async () => (await uses.lamps.http.tryOnce()) < Infinity,
    "a sensor of the dead machine": uses.useOwnSensor,
  });
  await Promise.all(tries.map(([what, works]) => until(`"${what}" works`, works, 1_000)));
  progress(`killing: ${column}; trying everything for up to ${seconds} s`);
  await kill();
  // Values that were on their way don't count.
  sinceMs = Date.now() + 1_000;
  const killMs = nowMs();
  const answer = async (works: () => Promise<boolean>, limitS: number) => {
    for (let isFirst = true; isFirst || nowMs() - killMs < limitS * 1_000; isFirst = false) {
      const afterS = (nowMs() - killMs) / 1_000;
      if (await works().catch(() => false)) {
        return isFirst ? "yes" : `yes, after ${Math.round(afterS)} s`;
      }
      await sleep(1_000);
    }
    return "no";
  };
  // No other machine can take over a wired sensor, so one try is enough.
  const answers = tries.map(async ([what, works]) => [
    what,
    await answer(works, works === uses.useOwnSensor ? 0 : seconds),
  ]);
  const table = "What still works after a machine dies";
  reportColumn(table, column, Object.fromEntries(await Promise.all(answers)));
}
