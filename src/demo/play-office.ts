import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { base64urlnopad } from "@scure/base";
import { keyOfSeed, newKey } from "#api/client/keys";
import { keyOfPassword } from "#api/client/passwords";
import { SEED_BYTES } from "#base/change";
import type { OutputKind } from "#base/readings/output";
import { nameOfRoomKey } from "#base/text/room-name";
import { SECOND_MS } from "#base/time/time";
import { calendarChange } from "#office/calendars/changes";
import type { OutputDocument } from "#office/control/schemas";
import { deviceChange } from "#office/devices/changes";
import { labelChange } from "#office/network/changes";
import { phoneChange } from "#office/people/changes";
import { pictureChanges, placeChange, roomChange } from "#office/rooms/changes";
import { settingChanges } from "#office/settings/changes";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import { usualChanges, usualCoolingChange } from "#office/thermostats/changes";
import { FLOOR_PLANS, PLACES } from "./floor-plan.ts";
import { PHONES, PRINTER, SCREEN } from "./network.ts";
import type { DemoReading, DemoRoom } from "./office-day.ts";
import { COOLED_TO_DEGC, HEAD_START_MINUTES, HEATED_TO_DEGC } from "./past-outputs.ts";
import { WINDOW_MAC } from "./radio.ts";
import { DEMO_OWNER } from "./schemas.ts";

export const READING_MS = 5 * SECOND_MS;

/** People share the others. */
const BOOKABLE_ROOMS = ["meeting-room", "lab"];

const SETTINGS = {
  // A visitor does not wait for the advice.
  advice: {
    stuffy: { ...READY_RULES.stuffy, for: null },
    window: { ...READY_RULES.window, for: null },
    ac: { ...READY_RULES.ac, for: null },
    fan: READY_RULES.fan,
  },
  thermostat: { head_start: `${HEAD_START_MINUTES}min` },
  presence: { away_after: "1min" },
  calendars: { titles: true },
};

/** The recovery key of this run's office. */
export const RECOVERY_SEED = randomBytes(SEED_BYTES);
export const RECOVERY_SECRET = base64urlnopad.encode(RECOVERY_SEED);
/** The demo reads with a key, so that it goes on when somebody closes its office. */
export const WITH_KEY = { headers: { Authorization: `Bearer ${RECOVERY_SECRET}` } };
/** The administrator who has set up the office. */
const MARTA = newKey();

/** Sends a request to a Pi, as a script does. Throws if it is refused. */
export async function send(
  method: "PUT" | "POST",
  url: string,
  body: object = {},
  secret = MARTA.secret,
): Promise<void> {
  const headers = { "Content-Type": "application/json", Authorization: `Bearer ${secret}` };
  const ask = () => fetch(url, { method, headers, body: JSON.stringify(body) });
  // A kept connection can close at the moment of the request. The second one gets a new one.
  const reply = await ask().catch(ask);
  if (!reply.ok) throw new Error(`${method} ${url}: ${await reply.text()}`);
}

/** Names the owner, whose password everybody can read, and Marta. */
export async function appoint(api: string): Promise<void> {
  const key = await keyOfPassword({ ...DEMO_OWNER, office: keyOfSeed(RECOVERY_SEED).id });
  const changes = [
    { key: "owner", value: { name: DEMO_OWNER.name, key: key.id } },
    { key: "administrators", value: [{ name: "Marta", key: MARTA.id }] },
  ];
  await send("POST", `${api}/v1/changes`, { changes }, RECOVERY_SECRET);
}

/** They react at once, so that visitors can try them. */
const OUTPUT = { platform: "simulated_switch", shortest_run: "0s", shortest_pause: "0s" };
const OTHER_DEVICES = [
  { ...OUTPUT, name: "Cooler", kind: "cooling", room: "open-space" },
  { ...OUTPUT, name: "Fan", kind: "ventilation", room: "meeting-room" },
  { platform: "bluetooth", name: "Window", mac: WINDOW_MAC, room: "kitchen" },
];

export function addDevices(api: string, pi: string, { name: room, sensors }: DemoRoom) {
  const push = { platform: "push", pi, room, update_interval: `${READING_MS / SECOND_MS}s` };
  const changes = [
    ...sensors.map((word) =>
      deviceChange(`${room}-${word}`, { ...push, name: `${nameOfRoomKey(room)} ${word}` }),
    ),
    ...OTHER_DEVICES.filter((one) => one.room === room).map((one) =>
      deviceChange(one.name.toLowerCase(), { ...one, pi }),
    ),
  ];
  return send("POST", `${api}/v1/changes`, { changes }, RECOVERY_SECRET);
}

/** Does what people do in their first week: registers phones, sets targets, draws the plans. */
export async function furnish(
  api: string,
  rooms: readonly string[],
  outside: string,
): Promise<void> {
  const announce = [{ to: "webhook", url: outside }];
  const existing = <T>(byRoom: Readonly<Record<string, T>>) =>
    Object.entries(byRoom).filter(([room]) => rooms.includes(room));
  const changes = [
    ...settingChanges({ values: {}, refused: [] }, { ...SETTINGS, announce }, "demo"),
    ...PHONES.map(({ mac, person }) => phoneChange(mac, person)),
    labelChange(PRINTER.mac, { name: "Printer", watched: true }),
    labelChange(SCREEN.mac, { name: "Meeting room screen" }),
    ...existing(HEATED_TO_DEGC).flatMap(([room, degC]) => usualChanges(room, degC)),
    ...existing(COOLED_TO_DEGC).map(([room, degC]) => usualCoolingChange(room, degC)),
    ...existing(PLACES).flatMap(([room, { floor, x, y }]) => [
      roomChange({ room }, { floor, bookable: BOOKABLE_ROOMS.includes(room) }),
      placeChange(room, { x, y }),
    ]),
    ...Object.entries(FLOOR_PLANS).flatMap(([floor, svg], slot) =>
      pictureChanges({ slot, id: `demo${floor}`, floor, type: "image/svg+xml" }, Buffer.from(svg)),
    ),
    ...(rooms.includes("meeting-room") ? [calendarChange("meeting-room", outside)] : []),
  ];
  await send("POST", `${api}/v1/changes`, { changes });
}

/** Sends the readings of a room to its Pi, until the Pi or the demo ends. */
export async function sendReadings(
  api: string,
  room: DemoRoom,
  signal: AbortSignal,
): Promise<void> {
  let inside = 0;
  while (!signal.aborted) {
    const readings = room.measure(Date.now(), await runningIn(api, room.name));
    const body = readings.flatMap((reading) => pushed(reading, inside));
    const counted = readings.find(({ kind }) => kind === "count")?.value ?? 0;
    // A Pi that was switched off gets no readings.
    const sent = send("POST", `${api}/v1/readings`, body, RECOVERY_SECRET);
    inside = await sent.then(
      () => counted,
      () => inside,
    );
    await delay(READING_MS, undefined, { signal });
  }
}

/** The outputs that are on in a room, so that they change its air. */
async function runningIn(api: string, room: string): Promise<readonly OutputKind[]> {
  const reply = await fetch(`${api}/v1/outputs`, WITH_KEY).catch(() => undefined);
  const all = reply?.ok === true ? ((await reply.json()) as readonly OutputDocument[]) : [];
  return all.filter((one) => one.room === room && one.state === "on").map(({ kind }) => kind);
}

/** The body of a request. A door counter sends the people who went through since the last one. */
function pushed({ sensor, kind, value }: DemoReading, inside: number): readonly object[] {
  const reading = { sensor, kind, value, simulated: true };
  if (kind !== "count") return [reading];
  if (value === inside) return [];
  return [{ ...reading, value: Math.abs(value - inside), passage: value > inside ? "in" : "out" }];
}
