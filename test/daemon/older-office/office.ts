// Describes an office of three Pis whose data folders were written by version 0.5.0. `save.ts`
// furnishes it. Its keys and passwords belong to no real office.

import { chmodSync, cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { inRepository } from "../../support/repository.ts";

export const SAVED = inRepository("test/daemon/older-office");
/** The folders remember each other's addresses, so the ports are fixed. */
export const MESH_PORTS = { lab: 17_991, hall: 17_992, studio: 17_993 };
export type PiName = keyof typeof MESH_PORTS;
export const PI_NAMES = Object.keys(MESH_PORTS) as PiName[];

/** Returns the plan of a `NodeProcess` whose data folder is in `folder`. */
export function planOf(name: PiName, folder: string) {
  const meshPort = MESH_PORTS[name];
  const peerPorts = Object.values(MESH_PORTS).filter((port) => port !== meshPort);
  return { name, data: join(folder, name), meshPort, peerPorts, sensors: [] };
}

/** Copies a Pi's saved folder, and restores its private permissions, which Git doesn't store. */
export function copySaved(name: PiName, data: string): void {
  cpSync(join(SAVED, name), data, { recursive: true });
  chmodSync(data, 0o700);
  for (const file of readdirSync(data)) chmodSync(join(data, file), 0o600);
}
