// The office of 500 devices on 8 Pis.
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { HistoryDocument } from "../../src/office/history/schemas.ts";
import type { ReadingDocument } from "../../src/office/rooms/schemas.ts";
import { RealOffice } from "../../test/support/real-office.ts";
import { corePercent, mean, memoryMiB, nowMs, processorMs, until } from "../measuring.ts";
import { startBareWs } from "../office/bare-ws.ts";
import { Lamp, LIGHT_RULE, pushMotion, serveLamp } from "../office/lamp.ts";
import { profile } from "../profile.ts";
import { progress, reportGoal, rounded } from "../report.ts";
import type { Options } from "../sections.ts";
import { type Pi, startPis } from "../service.ts";
import {
  DEVICES,
  KINDS,
  PERIOD_MS,
  reportCosts,
  reportDeath,
  requireMosquitto,
  SERIES,
  startBroker,
  startDevices,
} from "./office.ts";
import { replayedBluez } from "./replayed-bluez.ts";

const PIS = 8;
const USUAL_SIZE = { devices: DEVICES, rooms: 100 };
/** The number of Pis that hear each Bluetooth device. */
const LISTENERS = 3;
const CHANGES_AT_ONCE = 20;
/** Twice the time in which other Pis take over the devices of a dead one. */
const TRYING_S = 50;

export const install = requireMosquitto;

export async function measure(options: Options): Promise<void> {
  const { warmUpS, seconds } = options;
  const { pis, first, mosquitto, lamps } = await startOffice(options.bluetooth);
  const bare = await startBareWs((SERIES * 1_000) / PERIOD_MS);
  progress(`warming up for ${warmUpS} s, then measuring for ${seconds} s`);
  await sleep(warmUpS * 1_000);
  const [least = 0, percent = 0, ...percents] = await Promise.all(
    [bare, mosquitto, ...pis].map((one) => corePercent(one, seconds)),
  );
  const memoriesMiB = pis.map(memoryMiB);
  const broker = { percent, memoryMiB: memoryMiB(mosquitto) };
  const most = Math.max(...percents);
  const detail = `${rounded(mean(percents))} and ${rounded(least)} % of a core`;
  reportGoal("devices", mean(percents) / least, `${detail}; the busiest Pi ${rounded(most)}`);
  await profile("devices", pis[percents.indexOf(most)] ?? first, options);
  const lampsMs = { mqtt: await lamps.mqtt.times(), http: await lamps.http.times() };
  await checkCharts(first, Math.ceil(warmUpS + seconds) + 30);

  const last = pis.at(-1) ?? first;
  await last.end("SIGTERM");
  const startMs = nowMs();
  await last.up();
  const start = { ms: nowMs() - startMs, processorMs: processorMs(last) };
  reportCosts("Watercooler, 8 Pis", { percents, memoriesMiB, broker, lampsMs, start });

  const usesWith = (victim: Pi) => ({
    lamps,
    readRoom: async () => (await first.text("/v1/rooms/room-1")).includes('"temperature"'),
    readChart: async () => (await changesIn(first, "room=room-1", KINDS[0], 600)) > 0,
    devicesSince: async (wallMs: number) => {
      const fresh = (await readingsOf(first)).filter(({ at }) => Date.parse(at) > wallMs);
      return new Set(fresh.map(({ device }) => device)).size;
    },
    useOwnSensor: async () => (await victim.push("box", 21)) > 0,
  });
  // The worst case: the Pi that dies switches the lamp. It also serves its share of the devices.
  const [, second = first, third = first] = pis;
  const killPi = () => second.end("SIGKILL");
  await reportDeath("Watercooler: a Pi", usesWith(second), killPi, TRYING_S);
  const killBoth = () => Promise.all([mosquitto.kill("SIGKILL"), third.end("SIGKILL")]);
  await reportDeath("Watercooler: the Pi with mosquitto", usesWith(third), killBoth, TRYING_S);
}

/**
 * Starts mosquitto, 8 Pis and the devices, of which this many use Bluetooth. Returns as soon as the
 * first Pi has a value of each. The second Pi switches the lamps.
 */
export async function startOffice(bluetooth: number, { devices, rooms } = USUAL_SIZE) {
  const series = devices.length * KINDS.length;
  // Neighbours in the list differ in their way, so that both ways are busy all the time.
  const isRadio = (id: string) => (devices.indexOf(id) * bluetooth) % devices.length < bluetooth;
  const broker = await startBroker(devices.filter((id) => !isRadio(id)));
  const names = Array.from({ length: PIS }, (_, at) => `pi-${at}`);
  const radios = await Promise.all(
    bluetooth > 0 ? names.map((name) => replayedBluez(join(tmpdir(), name))) : [],
  );
  const office = new RealOffice();
  const wishes = names.map((name, at) => ({ name, prefix: radios[at]?.prefix ?? [] }));
  const pis = await startPis(office, wishes);
  const [first, second] = pis;
  if (first === undefined || second === undefined) throw new Error("There are too few Pis.");
  await office.agreed();
  await first.setOffice({ mqtt: { url: broker.url }, ...LIGHT_RULE });

  const lamps = { mqtt: broker.lamp, http: new Lamp((motion) => pushMotion(first, motion)) };
  const motion = { platform: "mqtt_sensor", name: "motion", discovery_id: "motion", room: "hall" };
  const relay = { platform: "mqtt_switch", name: "relay", discovery_id: "lamp", entity: "switch" };
  const outputs = [{ ...relay, kind: "light", room: "hall" }, await serveLamp(lamps.http)];
  await first.change(await second.devices({ sensors: [motion], outputs }));

  const macOf = (at: number) =>
    `a4:c1:38:00:${Buffer.of(at >> 8, at)
      .toString("hex")
      .replace(/^../, "$&:")}`;
  startDevices(devices, (id, values, round) => {
    if (!isRadio(id)) return broker.send(id, values);
    const at = devices.indexOf(id);
    for (let place = 0; place < LISTENERS; place++) {
      radios[(at + place) % PIS]?.hear(macOf(at), -55 - 12 * place, bthomePacket(values, round));
    }
  });
  const ids = await Promise.all(pis.map((pi) => pi.get<{ id: string }>("/v1/node")));
  const changes = devices.map((id, at) => {
    const way = isRadio(id)
      ? { platform: "bluetooth", mac: macOf(at) }
      : { platform: "mqtt_sensor", discovery_id: id };
    const place = { pi: ids[at % PIS]?.id, room: `room-${at % rooms}` };
    return { key: `device/${id}`, value: { ...way, ...place, name: id } };
  });
  progress("adding the devices");
  for (let at = 0; at < changes.length; at += CHANGES_AT_ONCE) {
    const store = () => office.change(changes.slice(at, at + CHANGES_AT_ONCE));
    // A Pi on a busy machine can close an idle connection just as the request arrives.
    await store().catch(store);
    await sleep(1_000);
  }
  const hasAll = async () => {
    const { length } = await readingsOf(first);
    progress(`${length} of ${series} values`);
    return length === series;
  };
  await until("a Pi has all values", hasAll, PERIOD_MS / 2);
  return { office, pis, first, mosquitto: broker.mosquitto, lamps };
}

/** BTHome version 2 without encryption, with a packet number. */
function bthomePacket(values: readonly number[], round: number): Buffer {
  const objects = KINDS.map(({ bthome: [id, length, factor] }, at) => {
    const bytes = Buffer.alloc(1 + length, id);
    bytes.writeUIntLE(Math.round((values[at] ?? 0) * factor), 1, length);
    return bytes;
  });
  return Buffer.concat([Buffer.of(0x40, 0x00, round % 256), ...objects]);
}

/** The newest values of the devices, as this Pi has them. */
export async function readingsOf(pi: Pi): Promise<readonly ReadingDocument[]> {
  const all = (await pi.get<ReadingDocument[]>("/v1/readings")) ?? [];
  return all.filter(({ device }) => device.startsWith("air-"));
}

/** Counts how often the chart of the last seconds goes up or down. */
async function changesIn(
  pi: Pi,
  of: string,
  { kind, step }: (typeof KINDS)[number],
  spanS: number,
) {
  const path = `/v1/history?${of}&kind=${kind}&from=-${spanS}s&step=1s`;
  const means = (await pi.get<HistoryDocument>(path))?.points?.map(([, value]) => value) ?? [];
  return means.filter((value, at) => Math.abs(value - (means[at - 1] ?? value)) > step / 2).length;
}

/** A Pi that dropped values would be cheap, so the charts must have nearly all of them. */
async function checkCharts(pi: Pi, spanS: number): Promise<void> {
  progress(`reading ${SERIES} charts`);
  const counts: number[] = [];
  for (const id of DEVICES) {
    for (const kind of KINDS) counts.push(await changesIn(pi, `device=${id}`, kind, spanS));
  }
  const percent = Math.round((100 * mean(counts) * PERIOD_MS) / (spanS * 1_000));
  const missing = counts.filter((count) => count === 0).length;
  reportGoal("charts", missing, `the charts show ${percent} % of the changes`);
}
