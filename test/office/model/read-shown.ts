// Reads everything that people can edit from a Pi's API, in the form that the oracle compares.

import { Refused } from "#feature/operation";
import type { MemoryPi } from "../../support/memory-office.ts";
import { type Conflict, type Fields, flatten, type Shown } from "./ledger.ts";

export interface OfficeFile {
  readonly devices: Record<string, Fields>;
  readonly rooms: Record<string, { readonly thermostat?: Fields }>;
  readonly rules: Record<string, Fields>;
}

export async function readShown(pi: MemoryPi): Promise<Shown> {
  const file = await pi.call<OfficeFile>("GET /v1/office-file");
  const devices = await pi.call<OfficeFile["devices"]>("GET /v1/device-settings");
  const things = new Map<string, Fields>();

  for (const [id, settings] of Object.entries(devices)) {
    things.set(`device/${id}`, flatten(settings));
  }
  for (const [id, rule] of Object.entries(file.rules)) {
    if (rule.switch !== undefined) things.set(`setting/rules.${id}`, rule);
  }
  for (const [room, { thermostat = {} }] of Object.entries(file.rooms)) {
    for (const [field, value] of Object.entries(thermostat)) {
      things.set(`thermostat/${room}/${field}`, flatten(value));
    }
  }
  for (const { id, name, room } of await pi.call<Fields[]>("GET /v1/nodes?all=yes")) {
    things.set(`pi/${id}`, { name, room });
  }
  for (const { room, name, floor } of await pi.call<Fields[]>("GET /v1/rooms")) {
    things.set(`room/${room}`, flatten({ name, floor }));

    const target = await pi
      .call<Fields>(`GET /v1/targets/${room}/temperature`)
      .catch(ignoreMissing);
    if (target && !target.comfort) things.set(`target/${room}/temperature`, flatten(target.value));
  }

  const conflicts = await pi.call<Conflict[]>("GET /v1/conflicts");
  return { things, conflicts };
}

function ignoreMissing(error: unknown): undefined {
  if (error instanceof Refused && error.status === 404) return undefined;
  throw error;
}
