// The state of each device, from what the Pis that serve it have written.

import type { NodeId } from "../../base/id.ts";
import { isSignal } from "../../base/readings/signal.ts";
import type { Replica } from "../../mesh/protocol/replica/replica.ts";
import { offlineNodes } from "../nodes/contact.ts";
import { nodeRoom } from "../nodes/nodes.ts";
import {
  deviceProblem,
  hearingPis,
  isWirelessSensor,
  officeDevices,
  reportingPis,
} from "./devices.ts";
import type { Devices } from "./feature.ts";
import { pinWarning } from "./pins.ts";
import type { DeviceDocument } from "./schemas.ts";
import { deviceProblemTable, heardTable, passwordTable } from "./tables.ts";

/** In percent. A coin cell then lasts some more weeks. A guess. */
const BATTERY_LOW = 15;
const LEFT_BEHIND = "its Pi was removed: choose another Pi for it, or remove it";

export function deviceDocuments(devices: Devices): readonly DeviceDocument[] {
  const { replica, self, clock } = devices.context;
  const working = devices.workingPis();
  const offline = offlineNodes(replica, self, clock.monotonicMs());
  return [...officeDevices(replica).values()].map((device) => {
    const { id, name, role, pi, config, isAdopted, room = nodeRoom(replica, pi) } = device;
    const pis = reportingPis(device, working, replica).filter((one) => !offline.includes(one));
    const [server = null] = pis;
    const isLeft = server === null && replica.isRetired(pi);
    const failure = isLeft ? LEFT_BEHIND : deviceProblem(id, pis, replica);
    const isWireless = isWirelessSensor(device) || hearingPis(replica).has(id);
    const reception = isWireless ? receptionOf(id, pis, replica) : undefined;
    const { battery = 100 } = reception ?? {};
    const problem = failure ?? (battery <= BATTERY_LOW ? "its battery is low: replace it" : "");
    const warning = pinWarning(device);
    return {
      id,
      name,
      platform: config.platform,
      role,
      room,
      pi,
      served_by: server,
      adopted: isAdopted,
      state: server === null ? "offline" : failure === undefined ? "ok" : "failing",
      has_password: passwordTable.get(replica, id) !== undefined,
      ...reception,
      ...(problem !== "" && { problem }),
      ...(warning !== undefined && { warning }),
    };
  });
}

/** The devices that need attention, each once. Those of an offline Pi don't: that Pi does. */
export function troubledDevices(devices: Devices): readonly DeviceDocument[] {
  return deviceDocuments(devices).filter(({ problem }) => problem !== undefined);
}

function receptionOf(id: string, pis: readonly NodeId[], replica: Replica) {
  const hearing = pis.filter((pi) => deviceProblemTable.get(replica, pi, id) === undefined);
  const rowOf = (pi: NodeId) => heardTable.get(replica, pi, id);
  const signal = hearing.map((pi) => rowOf(pi)?.signal).find(isSignal);
  // A Pi that no longer hears the device may still have the level of its old battery.
  const [battery] = (hearing.length > 0 ? hearing : pis).flatMap((pi) => rowOf(pi)?.battery ?? []);
  return {
    heard_by: hearing,
    ...(signal !== undefined && { signal: Math.round(signal) }),
    ...(battery !== undefined && { battery }),
  };
}
