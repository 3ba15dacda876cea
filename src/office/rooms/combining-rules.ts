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
  // A device is "adopted" if someone added it, as opposed to its Pi using it automatically.
  const findAddedSensor = (sensor: string) => {
    const device = officeDevices(replica).get(deviceOfSensor(sensor));
    return device?.isAdopted && device.role === "sensor" ? device : undefined;
  };
  return (room, kind) => {
    const nodes = arrivals.get(room) ?? [];
    return {
      nodes,
      // Whether the sensor contributes to the room's value, which a probe in a fridge may not.
      counts: (sensor) => sensorCounts(replica, sensor, kind),
      // Readings that arrive by radio or are pushed by a script can come through any Pi. Attribute
      // them to the Pi that the sensor is assigned to. Other sensors belong to the Pi that reports
      // them.
      homeOf: (sensor) => {
        const device = findAddedSensor(sensor);
        return isWirelessSensor(device) || isPushed(device) ? device?.pi : undefined;
      },
    };
  };
}
