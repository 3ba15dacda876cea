// Builds the rules by which each room combines its sensors into one value (see `room-rule.ts`).
// They are unrelated to the rules that raise alerts and switch actuators.

import type { Kind } from "#base/readings/kind";
import type { Replica } from "#mesh/protocol/replica/replica";
import { isPushed, isWirelessSensor, officeDevices, sensorCounts } from "../devices/devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import type { Arrivals } from "../nodes/node-views.ts";
import type { RoomRule } from "./room-rule.ts";

/** Finds the rule for one kind of reading in a room. */
export type RoomRules = (room: string, kind: Kind) => RoomRule;

/**
 * Builds the rules from replicated data alone, so that all nodes reach the same result. `arrivals`
 * lists each room's Pis in the order in which they came to the room.
 */
export function roomRules(replica: Replica, arrivals: Arrivals): RoomRules {
  const findAdoptedSensor = (sensor: string) => {
    const device = officeDevices(replica).get(deviceOfSensor(sensor));
    return device?.isAdopted && device.role === "sensor" ? device : undefined;
  };
  return (room, kind) => {
    const nodes = arrivals.get(room) ?? [];
    return {
      nodes,
      counts: (sensor) => sensorCounts(replica, sensor, kind),
      homeOf: (sensor) => {
        const device = findAdoptedSensor(sensor);
        return isWirelessSensor(device) || isPushed(device) ? device?.pi : undefined;
      },
    };
  };
}
