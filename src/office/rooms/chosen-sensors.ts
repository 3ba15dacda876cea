import type { Kind } from "#base/readings/kind";
import type { Replica } from "#mesh/protocol/replica/replica";
import { isPushed, isWirelessSensor, officeDevices } from "../devices/devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import type { Arrivals } from "../nodes/nodes.ts";
import type { RoomRule } from "./room-rule.ts";
import { chosenSensorTable } from "./tables.ts";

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
    const chosen = chosenSensorTable.get(replica, { room, kind }) ?? "";
    const node = adopted(chosen)?.pi;
    return {
      nodes,
      chosen: node && { node, sensor: chosen },
      homeOf: (sensor) => {
        const device = adopted(sensor);
        return isWirelessSensor(device) || isPushed(device) ? device?.pi : undefined;
      },
    };
  };
}
