import type { Kind } from "#base/readings/kind";
import type { Replica } from "#mesh/protocol/replica/replica";
import { isPushed, isWirelessSensor, officeDevices, sensorCounts } from "../devices/devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import type { Arrivals } from "../nodes/nodes.ts";
import type { RoomRule } from "./room-rule.ts";

/** Finds the rule for one kind of reading in a room. */
export type RoomRules = (room: string, kind: Kind) => RoomRule;

/** The rules of all rooms, from replicated data alone, so that all nodes decide the same. */
export function roomRules(replica: Replica, arrivals: Arrivals): RoomRules {
  const adopted = (sensor: string) => {
    const device = officeDevices(replica).get(deviceOfSensor(sensor));
    return device?.isAdopted && device.role === "sensor" ? device : undefined;
  };
  return (room, kind) => {
    const nodes = arrivals.get(room) ?? [];
    return {
      nodes,
      counts: (sensor) => sensorCounts(replica, sensor, kind),
      homeOf: (sensor) => {
        const device = adopted(sensor);
        return isWirelessSensor(device) || isPushed(device) ? device?.pi : undefined;
      },
    };
  };
}
