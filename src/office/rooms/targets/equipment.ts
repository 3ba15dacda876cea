// Finds each room's equipment, which is the actuators that heat or cool it. A room with equipment
// has a thermostat. Heating and cooling are called the two jobs. A shared device, such as a boiler,
// lists the rooms that it serves in `for_rooms`.

import type { ThermostatMode } from "#config/shared/thermostat-modes";
import { isAirConditioner } from "#firmware-bridge/actuators/catalogue";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { FALLBACK_WALL_MS } from "#mesh/tables/lww-map";
import { actuatorTable } from "../../devices/actuators/tables.ts";
import {
  type ActuatorDevice,
  DEVICE_SOURCES,
  type Device,
  officeDevices,
} from "../../devices/devices.ts";
import { nodeRoom } from "../../nodes/node-views.ts";
import { nodeTable } from "../../nodes/tables.ts";
import { thermostatTable } from "./tables.ts";

/** The devices that heat and cool a room, including shared ones. An air conditioner may do both. */
export interface Equipment {
  readonly heating: readonly ActuatorDevice[];
  readonly cooling: readonly ActuatorDevice[];
}

export const JOBS = ["heating", "cooling"] as const;

/** Returns the rooms that an actuator serves: those in `for_rooms`, or otherwise its own room. */
export function roomsOf(replica: Replica, { config, room, pi }: ActuatorDevice): readonly string[] {
  return config.for_rooms ?? [room ?? nodeRoom(replica, pi)];
}

/** Returns the rooms of the actuator whose state an entry holds. Any other entry has none. */
export function roomsOfActuatorRow(replica: Replica, { key }: Entry): readonly string[] {
  const device = officeDevices(replica).get(actuatorTable.keyOf(key) ?? "");
  return device?.role === "actuator" ? roomsOf(replica, device) : [];
}

/**
 * Describes the thermostat modes that people last chose in the rooms that a heater or cooler
 * serves. `id` changes with each choice, and is empty before the first. `isOff` is true if people
 * have turned all of these thermostats off.
 */
export function lastModeChoice(replica: Replica, device: ActuatorDevice) {
  const { kind } = device.config;
  const rooms = kind === "heating" || kind === "cooling" ? roomsOf(replica, device) : [];
  const rows = rooms
    .flatMap((room) => thermostatTable.row(replica, { room, field: "mode" }) ?? [])
    // A fallback is a mode that an upgrade has stored, so no person chose it.
    .filter(({ wallMs }) => wallMs !== FALLBACK_WALL_MS);
  if (rows.length === 0) return { id: "", isOff: false };

  const isOff = rows.length === rooms.length && rows.every(({ value }) => value === "off");

  // The sum is not a real time. It only has to change whenever any of the rows does.
  const wallMs = rows.reduce((sum, row) => sum + row.wallMs, 0);
  return { id: `${isOff ? "off" : "on"}-${wallMs}`, isOff };
}

/** Returns the equipment of each room that has any. The map is reused until it may have changed. */
export const equipmentByRoom = ofTables([...DEVICE_SOURCES, nodeTable], (replica) =>
  groupEquipment(replica, officeDevices(replica).values()),
);

/** Groups the heaters and coolers among these devices by the rooms that they work for. */
export function groupEquipment(
  replica: Replica,
  devices: Iterable<Device>,
): ReadonlyMap<string, Equipment> {
  const rooms = new Map<string, Record<keyof Equipment, ActuatorDevice[]>>();
  for (const device of devices) {
    if (device.role !== "actuator") continue;
    const { kind } = device.config;
    if (kind !== "heating" && kind !== "cooling") continue;

    for (const room of new Set(roomsOf(replica, device))) {
      const equipment = rooms.get(room) ?? { heating: [], cooling: [] };
      equipment[kind].push(device);
      // `may_heat` marks an air conditioner that is also allowed to heat.
      if (device.config.may_heat) equipment.heating.push(device);
      if (room !== "") rooms.set(room, equipment);
    }
  }
  return rooms;
}

/** Returns the modes that the equipment supports. The last mode uses all of the devices. */
export function modesOf({ heating, cooling }: Equipment): readonly ThermostatMode[] {
  if (heating.length === 0) return ["off", "cool"];
  return cooling.length === 0 ? ["off", "heat"] : ["off", "heat", "cool", "auto"];
}

/**
 * Returns the mode in which a thermostat works. Only a stored mode turns it on. "Auto" uses all
 * of the room's devices, and any other mode counts as "off" while the room has no device for it.
 */
export function resolveMode(stored: unknown, equipment: Equipment): ThermostatMode {
  const modes = modesOf(equipment);
  const wanted = stored === "auto" ? modes.at(-1) : stored;
  return modes.find((mode) => mode === wanted) ?? "off";
}

/**
 * Takes a room's devices for one job, and returns those that its thermostat switches directly.
 * - With a radiator valve and a shared boiler, that is only the valve.
 * - With nothing but the boiler, it is the boiler.
 * - With an air conditioner and the boiler, it is both, because an air conditioner never displaces
 *   a shared device.
 */
export function ownDevices(devices: readonly ActuatorDevice[]): readonly ActuatorDevice[] {
  const unshared = devices.filter(({ config }) => config.for_rooms === undefined);
  return unshared.some(({ config }) => !isAirConditioner(config.platform)) ? unshared : devices;
}

/** Returns the devices that a room's thermostat switches directly, for heating and cooling. */
export function allOwnDevices(equipment: Equipment | undefined): readonly ActuatorDevice[] {
  return [...new Set(JOBS.flatMap((job) => ownDevices(equipment?.[job] ?? [])))];
}

/** Returns the rooms and jobs for which an actuator's run time counts as heating or cooling. */
export function jobsOf(replica: Replica, device: ActuatorDevice) {
  return [...new Set(roomsOf(replica, device))].flatMap((room) => {
    const equipment = equipmentByRoom(replica).get(room);
    return JOBS.filter((job) =>
      ownDevices(equipment?.[job] ?? []).some(({ id }) => id === device.id),
    ).map((job) => ({ room, kind: job }));
  });
}
