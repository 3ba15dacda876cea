// The things that happen to an office's hardware: failures, repairs, and Pis that are replaced.

import assert from "node:assert/strict";
import { MINUTE_MS } from "#base/time/time";
import type { MemoryPi } from "../../support/memory-office.ts";
import { deletion, type Fields, listThings } from "./ledger.ts";
import { TEMPERATURES } from "./requests.ts";
import type { Site } from "./site.ts";
import type { Action, Turn } from "./turn.ts";

const FRIDGE_DEG_C = 3;

export const EVENTS = {
  "cut a Pi off": [6, ({ site, pi }) => site.isolate(pi)],
  "heal the network": [2, ({ site }) => site.heal()],
  "restart a Pi": [2, restartPi],
  "switch a Pi off or on": [2, togglePower],
  "interrupt the power": [2, interruptPower],
  "change a temperature": [2, (turn) => setRoomProbe(turn, turn.pick(TEMPERATURES))],
  "break a thermometer": [2, (turn) => setRoomProbe(turn, undefined)],
  "put a probe in the fridge": [1, addFridgeProbe],
  "remove a Pi": [1, removePi],
} satisfies Record<string, Action>;

async function restartPi({ site, pi }: Turn) {
  site.tell(`${pi.host.name} shuts down`);
  await site.office.wait(pi.stop());
  await site.switchOn(pi);
}

async function togglePower({ site, pi }: Turn) {
  const stopped = site.members.find(({ host }) => !host.isRunning);
  if (stopped !== undefined) await site.switchOn(stopped);
  if (stopped !== undefined || site.running.length === 1) return;

  // A Pi saves the others' changes once a minute. The ledger assumes that it has just done so.
  pi.context.mesh.saveAll();
  site.cutPower(pi);
}

/** The Pi forgets what it has heard lately, so the others must be there to tell it again. */
async function interruptPower({ site, pi }: Turn) {
  if (site.groups[0]?.length !== site.members.length || site.members.length === 1) return;

  site.cutPower(pi);
  await site.switchOn(pi);
}

function setRoomProbe(turn: Turn, degC: number | undefined) {
  const serial = String(turn.pickSubject(turn.thermometers)?.fields.id);
  const probe = turn.site.probes.get(serial);
  if (probe?.place === "room" && probe.degC !== undefined) turn.site.setProbe(serial, degC);
}

/** The first thermometer of a room counts by itself, so this needs a room that already has one. */
async function addFridgeProbe({ site, pi, shown, thermometers }: Turn) {
  const room = shown.things.get(`pi/${pi.host.id}`)?.room;
  const isMeasuring = (fields: Fields) => site.readProbes().get(String(fields.id))?.degC;
  const hasThermometer = thermometers.some(
    ({ fields }) => fields.room === room && fields.counts_for_room !== false && isMeasuring(fields),
  );
  if (!hasThermometer) return;

  const serial = site.addProbe(pi, "fridge", FRIDGE_DEG_C);
  const deadlineMs = site.nowMs + 2 * MINUTE_MS;
  while (!JSON.stringify(await pi.call("GET /v1/device-settings")).includes(serial)) {
    assert.ok(site.nowMs < deadlineMs, "not found: the Pi hasn't added the probe");
    // A Pi searches more often while someone looks at this list.
    await pi.call("POST /v1/discovered-devices/scan");
    await site.converge();
  }
}

/** Unplugs another Pi, and removes it from the office. Half of the time, a new Pi replaces it. */
async function removePi(turn: Turn) {
  const { site, pi, shown } = turn;
  const old = turn.pickSubject(site.members.filter((other) => other !== pi));
  if (old === undefined || site.removed !== undefined) return;

  if (old.host.isRunning) site.cutPower(old);
  site.removed = old;

  const key = `pi/${old.host.id}`;
  const { name, room } = shown.things.get(key) ?? {};
  const request = `DELETE /v1/nodes/${old.host.id}`;
  const devices = listThings(shown, "device/").filter(({ fields }) => fields.node === old.host.id);

  if (site.isIsolated(pi) || turn.pick(["remove", "replace"]) === "remove") {
    // A probe that nobody has edited disappears with its Pi. Other devices stay in their rooms.
    const stored = devices.filter(({ key }) => site.ledgerOf(pi).has(key));
    const pinned = stored.map(({ key, fields }) => turn.edit(key, { room: fields.room ?? room }));
    assert.ok(await turn.ask(request, undefined, deletion(key), ...pinned));
    return;
  }

  // A Pi can only be replaced once the others have noticed that it is off.
  await site.office.run(MINUTE_MS);
  const successor = await site.addPi("hall");
  await site.converge();

  const { id } = successor.host;
  const naming = turn.edit(`pi/${id}`, { name, room });
  const handover = turn.edit(`successor/${old.host.id}`, id);
  assert.ok(
    await turn.ask(`${request}?successor=${id}`, undefined, deletion(key), naming, handover),
  );
  moveProbes(site, old, successor);
}

function moveProbes(site: Site, from: MemoryPi, to: MemoryPi) {
  for (const [serial, probe] of site.probes) {
    if (probe.pi !== from) continue;

    // The old Pi can still read them, as it could if they were wireless.
    probe.pi = to;
    site.setProbe(serial, probe.degC);
  }
}
