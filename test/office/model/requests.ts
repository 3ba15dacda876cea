// The things that people ask of an office. Each action sends a request to the API, and tells the
// ledger what the documentation promises for it. An action that finds no subject does nothing.

import { creation, deletion, type Fields, listThings, roomOf, type Wish } from "./ledger.ts";
import type { OfficeFile } from "./read-shown.ts";
import { type Action, isEmpty, type Turn } from "./turn.ts";

/** The Pis are in these rooms. The third room, the store, comes and goes. */
export const LASTING_ROOMS = ["lab", "hall"];
/**
 * Each is at least one degree from every target and limit, so hysteresis and offsets don't matter.
 */
export const TEMPERATURES = [3, 12, 12, 12, 19, 19, 24];
const TARGETS = [17, 22, 26];
const KINDS = ["heating", "heating", "switch"];

export const REQUESTS = {
  "add a plug": [3, (turn) => turn.add("POST /v1/devices", "device/", describeNewPlug(turn))],
  "edit a plug": [8, editPlug],
  "delete a plug": [3, deletePlug],
  "reuse the ID of a plug": [3, reuseId],
  "switch a plug": [4, switchPlug],
  "add a thermometer": [1, (turn) => addThermometer(turn, turn.pick(turn.rooms))],
  "edit a thermometer": [4, editThermometer],
  "delete a thermometer": [1, deleteThermometer],
  "add or delete the store": [2, toggleStore],
  "edit a room": [3, editRoom],
  "set a mode": [5, setMode],
  "set a comfort temperature": [1, setComfort],
  "set or clear a target": [3, setTarget],
  "add a rule": [3, addRule],
  "edit a rule": [3, editRule],
  "delete a rule": [1, deleteRule],
  "edit a Pi": [2, editPi],
  "import a partial file": [3, importPartialFile],
  "import with prune": [1, importWithPrune],
} satisfies Record<string, Action>;

export function describeNewPlug(turn: Turn): Fields {
  return {
    platform: "shelly",
    name: "Plug",
    node: turn.pi.host.id,
    address: turn.site.addPlug(),
    kind: turn.pick(KINDS),
    room: turn.pick(turn.rooms),
  };
}

function pickPlugPatch(turn: Turn): Fields {
  return turn.pick([
    { name: turn.pick(["Plug", "Heater", "Radiator"]) },
    { kind: turn.pick(KINDS) },
    { room: turn.pick(turn.rooms) },
    { max_run_time: turn.pick(["2h", "3h"]) },
  ]);
}

async function editPlug(turn: Turn) {
  const plug = turn.pickSubject(turn.plugs);
  if (plug === undefined) return;

  const node = turn.pick(turn.site.members).host.id;
  const more = turn.pick([{}, {}, {}, { node }, { room: null }, { max_run_time: null }]);
  const patch = { ...pickPlugPatch(turn), ...more };
  await turn.ask(`PATCH /v1/devices/${plug.id}`, patch, turn.edit(plug.key, patch));
}

async function deletePlug(turn: Turn) {
  const plug = turn.pickSubject(turn.plugs);
  if (plug) await turn.ask(`DELETE /v1/devices/${plug.id}`, undefined, deletion(plug.key));
}

/** Gives the ID of a deleted plug to a different plug. */
async function reuseId(turn: Turn) {
  const deleted = turn.site
    .ledgerOf(turn.pi)
    .changes.filter(({ key, fields }) => "address" in fields && !turn.shown.things.has(key));
  const old = turn.pickSubject(deleted);
  if (old === undefined) return;

  const id = old.key.slice("device/".length);
  const plug = { ...describeNewPlug(turn), kind: old.fields.kind };
  const [request, body] = turn.pick<[string, object]>([
    [`PUT /v1/devices/${id}`, plug],
    ["PUT /v1/office-file", { devices: { [id]: plug } }],
  ]);
  await turn.ask(request, body, creation(old.key, plug));
}

async function switchPlug(turn: Turn) {
  const plug = turn.pickSubject(turn.plugs);
  if (plug === undefined) return;

  const body = { state: turn.pick(["on", "on", "off", "auto"]) };
  const request = `PUT /v1/actuators/${roomOf(turn.shown, plug.fields)}/${plug.id}`;
  await turn.ask(request, body, turn.edit(`override/${plug.id}`, body));
}

export async function addThermometer(turn: Turn, room: string) {
  const id = turn.site.addProbe(turn.pi, "room", turn.pick(TEMPERATURES));
  const settings = { platform: "w1", name: "Air", node: turn.pi.host.id, id, room };
  await turn.add("POST /v1/devices", "device/", settings);
}

async function editThermometer(turn: Turn) {
  const thermometer = turn.pickSubject(turn.thermometers);
  if (thermometer === undefined) return;

  const patch = turn.pick([
    { counts_for_room: thermometer.fields.counts_for_room === false },
    { counts_for_room: turn.pick([true, false]) },
    { offsets: { [turn.pick(["temperature", "humidity"])]: turn.pick([0.1, 0.2, 0.3]) } },
    { room: turn.pick(turn.rooms) },
  ]);
  await turn.ask(`PATCH /v1/devices/${thermometer.id}`, patch, turn.edit(thermometer.key, patch));
}

async function deleteThermometer(turn: Turn) {
  const thermometer = turn.pickSubject(turn.thermometers);
  if (thermometer === undefined) return;

  turn.site.setProbe(String(thermometer.fields.id), undefined);
  await turn.ask(`DELETE /v1/devices/${thermometer.id}`, undefined, deletion(thermometer.key));
}

/** A room takes its thermostat and target with it, and a new room starts without them. */
export async function toggleStore(turn: Turn) {
  const parts = ["thermostat/store/mode", "thermostat/store/comfort", "target/store/temperature"];
  if (!turn.rooms.includes("store")) {
    const room = { name: "Store" };
    await turn.ask("POST /v1/rooms", room, creation("room/store", room), ...parts.map(deletion));
    return;
  }

  const wishes = ["room/store", ...parts].map(deletion);
  await turn.ask("DELETE /v1/rooms/store", undefined, ...wishes);
}

function pickRoomPatch(turn: Turn, room: string): Fields {
  const number = turn.pick(["1", "2", "3"]);
  return turn.pick([{ name: `The ${room} ${number}` }, { floor: number }]);
}

/** Editing a deleted room that is still visible, because a device is in it, adds it again. */
function wishForRoom(turn: Turn, room: string, patch: Fields): Wish {
  const key = `room/${room}`;
  if (!turn.site.ledgerOf(turn.pi).isGone(key)) return turn.edit(key, patch);

  const before = turn.shown.things.get(key) ?? {};
  const unchanged = Object.keys(before).filter((field) => !(field in turn.edit(key, patch).fields));
  return { ...creation(key, { ...before, ...patch }), unchanged };
}

async function editRoom(turn: Turn) {
  const room = String(turn.pickSubject(turn.rooms));
  const patch = pickRoomPatch(turn, room);
  await turn.ask(`PATCH /v1/rooms/${room}`, patch, wishForRoom(turn, room, patch));
}

function pickHeatedRoom(turn: Turn): unknown {
  const heater = turn.pickSubject(turn.plugs.filter(({ fields }) => fields.kind === "heating"));
  return heater ? roomOf(turn.shown, heater.fields) : "lab";
}

async function setMode(turn: Turn) {
  const room = pickHeatedRoom(turn);
  const mode = turn.pick(["heat", "heat", "off"]);
  const wish = turn.edit(`thermostat/${room}/mode`, mode);
  await turn.ask(`PATCH /v1/thermostats/${room}`, { mode }, wish);
}

/** A new comfort temperature also ends the target for today. */
async function setComfort(turn: Turn) {
  const room = pickHeatedRoom(turn);
  const comfort = turn.pick(TARGETS);
  const wish = turn.edit(`thermostat/${room}/comfort`, comfort);
  if (isEmpty(wish)) return;

  const ending = turn.edit(`target/${room}/temperature`, null);
  await turn.ask(`PATCH /v1/thermostats/${room}`, { comfort }, wish, ending);
}

async function setTarget(turn: Turn) {
  const path = `${turn.pickSubject(turn.rooms)}/temperature`;
  const value = turn.pick([...TARGETS, null, null]);
  const wish = turn.edit(`target/${path}`, value);

  if (value === null) await turn.ask(`DELETE /v1/targets/${path}`, undefined, wish);
  else await turn.ask(`PUT /v1/targets/${path}`, { value }, wish);
}

export async function addRule(turn: Turn) {
  const plug = turn.pickSubject(turn.plugs.filter(({ fields }) => fields.kind === "switch"));
  const forRoom = { switch: "switch", room: turn.pick(turn.rooms) };
  const scope = plug ? turn.pick([{ switch: plug.id }, forRoom]) : forRoom;
  const rule = { kind: "temperature", below: turn.pick(TARGETS), ...scope };
  await turn.add("POST /v1/rules", "setting/rules.", rule);
}

async function editRule(turn: Turn) {
  const rule = turn.pickSubject(turn.rules);
  if (rule === undefined) return;

  const patch = turn.pick([{ below: turn.pick(TARGETS) }, { room: turn.pick(turn.rooms) }]);
  const [request, body] = turn.pick<[string, object]>([
    [`PUT /v1/rules/${rule.id}`, { ...rule.fields, ...patch }],
    ["PATCH /v1/settings", { rules: { [rule.id]: patch } }],
    ["PUT /v1/office-file", { rules: { [rule.id]: patch } }],
  ]);
  await turn.ask(request, body, turn.edit(rule.key, patch));
}

async function deleteRule(turn: Turn) {
  const rule = turn.pickSubject(turn.rules);
  if (rule) await turn.ask(`DELETE /v1/rules/${rule.id}`, undefined, deletion(rule.key));
}

async function editPi(turn: Turn) {
  const pi = turn.pickSubject(listThings(turn.shown, "pi/"));
  if (pi === undefined) return;

  const name = `desk-${turn.site.story.length}`;
  const patch = turn.pick([{ name }, { room: turn.pick(LASTING_ROOMS) }]);
  await turn.ask(`PATCH /v1/nodes/${pi.id}`, patch, turn.edit(pi.key, patch));
}

/** Imports a file like those that people write by hand, which leaves most settings out. */
async function importPartialFile(turn: Turn) {
  const plug = turn.pickSubject(turn.plugs);
  if (plug === undefined) return;

  const { platform, node, address, kind } = plug.fields;
  const device = { platform, node, address, kind, ...pickPlugPatch(turn) };
  const room = turn.pick(turn.rooms);
  const place = pickRoomPatch(turn, room);
  const mode = turn.pick(["heat", "off"]);

  await turn.ask(
    "PUT /v1/office-file",
    { devices: { [plug.id]: device }, rooms: { [room]: { ...place, thermostat: { mode } } } },
    turn.edit(plug.key, device),
    wishForRoom(turn, room, place),
    turn.edit(`thermostat/${room}/mode`, mode),
  );
}

/** Exports the devices, takes one plug out of the file, and imports the rest. */
async function importWithPrune(turn: Turn) {
  const plug = turn.pickSubject(turn.plugs);
  if (plug === undefined) return;

  const file = await turn.pi.call<OfficeFile>("GET /v1/office-file");
  const { [plug.id]: _removed, ...devices } = file.devices;
  await turn.ask("PUT /v1/office-file?prune=yes", { devices }, deletion(plug.key));
}
