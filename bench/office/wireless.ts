import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { connect } from "mqtt";
import { type Change, SEED_BYTES } from "../../src/base/change.ts";
import type { HistoryDocument } from "../../src/office/history/schemas.ts";
import type { ReadingDocument } from "../../src/office/rooms/schemas.ts";
import { settingChanges } from "../../src/office/settings/changes.ts";
import { mintCertificates } from "../../src/trust/keys/certificate.ts";
import { identityOfSeed } from "../../src/trust/keys/identity.ts";
import { enrol } from "../../src/trust/members/enrol.ts";
import { footprint } from "../fleet.ts";
import { ROOT, SERVICE_ENV } from "../systems.ts";
import { until } from "../waiting.ts";
import {
  ADDRESS,
  bareLoad,
  children,
  folder,
  freePort,
  load,
  log,
  mebibytes,
  SEND_STEP_MS,
} from "./processes.ts";
import { replayedBluez } from "./replayed-bluez.ts";

const USAGE = `npm run bench -- wireless: what each of 8 Pis costs with 500 wireless devices.

Each device sends five changed values every 10 s, to mosquitto or by Bluetooth. Three Pis hear each
Bluetooth device, and the last Pi hears none. A bare WebSocket server receives a message for each
value, five at a time. Needs mosquitto, dbus-daemon and unshare.

  --mqtt 250      devices that use MQTT; the others use Bluetooth
  --warm-up 120   seconds before the measurement
  --seconds 60    length of the measurement; a Pi saves to its disk once a minute
`;
const [PIS, DEVICES, ROOMS, LISTENERS] = [8, 500, 100, 3];
const PERIOD_MS = 10_000;
const START_MS_MAX = 180_000;
const CHANGES_AT_ONCE = 100;
/** Values go up and down by `step`, so that none is dropped as unchanged. */
const KINDS = [
  { kind: "temperature", start: 21, step: 0.2, unit: "°C", bthome: [0x02, 2, 100] },
  { kind: "humidity", start: 45, step: 1, unit: "%", bthome: [0x03, 2, 100] },
  { kind: "pressure", start: 1_010, step: 0.5, unit: "hPa", bthome: [0x04, 3, 100] },
  { kind: "light", start: 300, step: 60, unit: "lx", bthome: [0x05, 3, 100] },
  { kind: "co2", start: 600, step: 30, unit: "ppm", bthome: [0x12, 2, 1] },
] as const;
const DEVICE_CLASSES: Record<string, string> = { light: "illuminance", co2: "carbon_dioxide" };

const { values: options } = parseArgs({
  options: {
    mqtt: { type: "string", default: "250" },
    "warm-up": { type: "string", default: "120" },
    seconds: { type: "string", default: "60" },
    help: { type: "boolean", default: false },
  },
});
const [byMqtt, warmUpS] = [Number(options.mqtt), Number(options["warm-up"])];
const seconds = Number(options.seconds);
if (options.help || !(byMqtt >= 0 && byMqtt <= DEVICES && warmUpS >= 0 && seconds > 0)) {
  console.log(USAGE);
  process.exit(options.help ? 0 : 2);
}

const seed = randomBytes(SEED_BYTES);
const devices = Array.from({ length: DEVICES }, (_, at) => {
  const hex = at.toString(16).padStart(4, "0");
  // Neighbours in this list differ in their way, so that both ways are busy all the time.
  const isMqtt = (at * byMqtt) % DEVICES < byMqtt;
  const address = `a4:c1:38:00:${hex.slice(0, 2)}:${hex.slice(2)}`;
  return { at, isMqtt, address, id: `air-${at}`, zigbeeId: `zigbee2mqtt_0x00124b000000${hex}` };
});
type BenchDevice = (typeof devices)[number];

async function startPis() {
  const places = [];
  for (let at = 0; at < PIS; at++) {
    const [name, dataDir] = [`pi-${at}`, join(folder, `pi-${at}`)];
    const identity = enrol(dataDir, identityOfSeed(seed), [name], at);
    const [mesh, api] = [`${ADDRESS}:${await freePort()}`, `${ADDRESS}:${await freePort()}`];
    places.push({ name, dataDir, identity, mesh, api, bluez: await replayedBluez(dataDir) });
  }
  await mintCertificates(places, join(ROOT, "dist/app/mint-certificate.js"));
  const peers = places.map(({ mesh }) => mesh);
  return places.map(({ name, dataDir, identity: { id }, mesh, api, bluez }) => {
    const file = join(dataDir, "watercooler.yaml");
    const config = {
      node: { name },
      data: dataDir,
      mesh: { listen: mesh, peers: peers.filter((one) => one !== mesh), discovery: "off" },
      api: { listen: api },
      neighbours: { read: false },
      log: { level: "warn" },
    };
    writeFileSync(file, JSON.stringify(config));
    const [command, ...args] = bluez.prefix;
    args.push(process.execPath, join(ROOT, "bin/watercooler.js"), "up", "--config", file);
    const child = spawn(command, args, { stdio: ["ignore", "ignore", 2], env: SERVICE_ENV });
    children.push(child);
    return { name, id, bluez, pid: child.pid ?? 0, url: `http://${api}` };
  });
}

/** Starts mosquitto, and announces the devices as Zigbee2MQTT does. */
async function startBroker() {
  const port = await freePort();
  const env = { PATH: `${process.env.PATH}:/usr/sbin` };
  children.push(spawn("mosquitto", ["-p", String(port)], { stdio: "ignore", env }));
  const url = `mqtt://${ADDRESS}:${port}`;
  const client = connect(url, { reconnectPeriod: 100 }).on("error", () => {});
  await until("mosquitto answers", START_MS_MAX, async () => client.connected);
  for (const { id, zigbeeId } of devices.filter(({ isMqtt }) => isMqtt)) {
    for (const { kind, unit } of KINDS) {
      const entity = {
        device: { identifiers: [zigbeeId], name: id, model: "Air monitor" },
        device_class: DEVICE_CLASSES[kind] ?? kind,
        unique_id: `${zigbeeId}_${kind}`,
        unit_of_measurement: unit,
        state_topic: `zigbee2mqtt/${id}`,
        value_template: `{{ value_json["${kind}"] }}`,
      };
      const topic = `homeassistant/sensor/${id}/${kind}/config`;
      client.publish(topic, JSON.stringify(entity), { retain: true });
    }
  }
  return { url, client };
}

const broker = await startBroker();
const pis = await startPis();
const [first, last] = [pis[0], pis.at(-1)];
if (first === undefined || last === undefined) throw new Error("There is no Pi.");
const listenersOf = ({ at }: BenchDevice) =>
  Array.from({ length: LISTENERS }, (_, place) => pis[(at + place) % (PIS - 1)] ?? first);

function send(device: BenchDevice, round: number): void {
  const values = KINDS.map(({ start, step }) => start + step * (round % 2));
  if (device.isMqtt) {
    const state = Object.fromEntries(KINDS.map(({ kind }, at) => [kind, values[at]]));
    broker.client.publish(`zigbee2mqtt/${device.id}`, JSON.stringify(state));
    return;
  }
  const objects = KINDS.map(({ bthome: [id, length, factor] }, at) => {
    const bytes = Buffer.alloc(1 + length, id);
    bytes.writeUIntLE(Math.round((values[at] ?? 0) * factor), 1, length);
    return bytes;
  });
  // Version 2 without encryption, and a packet number.
  const packet = Buffer.concat([Buffer.of(0x40, 0x00, round % 256), ...objects]);
  for (const [place, { bluez }] of listenersOf(device).entries()) {
    bluez.hear(device.address, -55 - 12 * place, packet);
  }
}

async function get<T>(url: string): Promise<T | undefined> {
  const response = await fetch(url).catch(() => undefined);
  return response?.ok ? ((await response.json()) as T) : undefined;
}

async function store(url: string, changes: readonly Change[]): Promise<void> {
  const authorization = `Bearer ${seed.toString("base64url")}`;
  const headers = { "Content-Type": "application/json", authorization };
  const body = JSON.stringify({ changes });
  const response = await fetch(`${url}/v1/changes`, { method: "POST", headers, body });
  if (!response.ok) throw new Error(await response.text());
}

await until("the Pis have met", START_MS_MAX, async () => {
  return (await get<{ nodes: number }>(`${first.url}/v1/mesh`))?.nodes === PIS;
});
const mqtt = { url: broker.url };
if (byMqtt > 0) await store(first.url, settingChanges({ values: {}, refused: [] }, { mqtt }, ""));
const changes = devices.map((device) => {
  const way = device.isMqtt
    ? { platform: "mqtt_sensor", discovery_id: device.zigbeeId }
    : { platform: "bluetooth", mac: device.address };
  const place = { pi: listenersOf(device)[0]?.id, room: `room-${device.at % ROOMS}` };
  return { key: `device/${device.id}`, value: { ...way, ...place, name: device.id } };
});

const startMs = performance.now();
let sent = 0;
setInterval(() => {
  const due = Math.floor(((performance.now() - startMs) / PERIOD_MS) * DEVICES);
  // On a busy machine, catching up would never end.
  for (sent = Math.max(sent, due - DEVICES); sent < due; sent++) {
    const device = devices[sent % DEVICES];
    if (device !== undefined) send(device, Math.floor(sent / DEVICES));
  }
}, SEND_STEP_MS);
const series = DEVICES * KINDS.length;
for (let at = 0; at < DEVICES; at += CHANGES_AT_ONCE) {
  await store(first.url, changes.slice(at, at + CHANGES_AT_ONCE));
  await sleep(PERIOD_MS);
}
await until("the last Pi has all values", START_MS_MAX, async () => {
  await sleep(PERIOD_MS);
  const { length } = (await get<ReadingDocument[]>(`${last.url}/v1/readings`)) ?? [];
  log(`${length} of ${series} values`);
  return length === series;
});
log(`Warming up for ${warmUpS} s ...`);
await sleep(warmUpS * 1_000);

log(`Measuring for ${seconds} s ...`);
const [bare = 0, ...loads] = await Promise.all([
  bareLoad((series * 1_000) / PERIOD_MS, seconds),
  ...pis.map(({ pid }) => load(pid, seconds)),
]);
const memory = pis.map(({ pid }) => mebibytes(footprint(pid).rssBytes));
console.log(`A bare WebSocket server needs ${bare.toFixed(1)} ms of processor time a second.\n`);
console.log("| Pi | listens to, Bluetooth | MQTT | ms a second | against bare | MiB |");
console.log("| --- | ---: | ---: | ---: | ---: | ---: |");
for (const [at, { name, url }] of pis.entries()) {
  const metrics = await (await fetch(`${url}/metrics?scope=own`)).text();
  const count = (platform: string) => metrics.split(`platform="${platform}"} 1`).length - 1;
  const used = loads[at] ?? Number.NaN;
  const figures = [used.toFixed(1), (used / bare).toFixed(2), memory[at]];
  console.log(`| ${[name, count("bluetooth"), count("mqtt_sensor"), ...figures].join(" | ")} |`);
}

// A Pi that dropped values would be cheap, so the charts must have nearly all of them.
const spanS = Math.ceil(seconds + warmUpS);
const counts: number[] = [];
for (const { id } of devices) {
  for (const { kind, step } of KINDS) {
    const path = `/v1/history?device=${id}&kind=${kind}&from=-${spanS}s&step=1s`;
    const means = (await get<HistoryDocument>(last.url + path))?.points.map(([, mean]) => mean);
    const isChange = (mean: number, at: number) =>
      Math.abs(mean - (means?.[at - 1] ?? mean)) > step / 2;
    counts.push(means?.filter(isChange).length ?? 0);
  }
}
const charts = counts.filter((count) => count > 0).length;
const share = counts.reduce((sum, count) => sum + count) / ((series * spanS * 1_000) / PERIOD_MS);
console.log(`\n${charts} of ${series} series have a chart on ${last.name}.`);
console.log(`They show ${Math.round(100 * share)} % of the changes in the last ${spanS} s.`);
process.exit(charts === series ? 0 : 1);
