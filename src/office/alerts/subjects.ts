// What this Pi knows about the subject of a problem that has left the list. The problem may be
// over, or hidden because its Pi is offline, or its subject may have been removed.

import type { ProblemSubject } from "#base/problems/problem";
import { THE_OFFICE } from "#base/problems/problem";
import { nameOfRoomKey } from "#base/text/room-name";
import type { FeatureContext } from "#feature/feature";
import { calendarsFeature } from "../calendars/feature.ts";
import { devicesFeature } from "../devices/feature.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { deviceDocuments, deviceSubject } from "../devices/status.ts";
import { networkFeature } from "../network/feature.ts";
import { hostSubject } from "../network/problems.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { roomsFeature } from "../rooms/feature.ts";

export interface SubjectState {
  readonly subject: ProblemSubject;
  readonly room: string;
  /** Whether this Pi would know if the subject still had a problem of this type. */
  canTell(type: string): boolean;
}

/** Everything that can have a problem. */
export function subjectStates(context: FeatureContext): readonly SubjectState[] {
  const { use } = context;
  const nodes = use(nodesFeature);
  const office = { subject: THE_OFFICE, room: "", canTell: () => !nodes.isInSmallerPart() };

  const pis = nodes.list().map(
    ({ id, name, room, state }): SubjectState => ({
      subject: { kind: "pi", id, name },
      room,
      canTell: () => state === "alive",
    }),
  );

  const watched = use(networkFeature).watched();
  const hosts = watched.map((host) => ({
    subject: hostSubject(host, context),
    room: "",
    canTell: () => host.state === "here",
  }));

  return [office, ...pis, ...hosts, ...deviceStates(context), ...roomStates(context)];
}

function deviceStates({ use }: FeatureContext): readonly SubjectState[] {
  const readings = use(roomsFeature).readings();
  const fresh = readings.filter(({ stale }) => !stale);
  const heard = new Set(fresh.map(({ sensorKey }) => deviceOfSensor(sensorKey)));

  return deviceDocuments(use(devicesFeature)).map((device) => {
    const { id, room, role, state, battery } = device;
    // After a restart, a Pi takes a while to notice that a sensor is still silent.
    const isHeard = (type: string) =>
      type === "battery-low" ? battery !== undefined : role === "output" || heard.has(id);
    const canTell = (type: string) => state === "ok" && isHeard(type);
    return { subject: deviceSubject(device), room, canTell };
  });
}

/** The rooms and their calendars. */
function roomStates({ use }: FeatureContext): readonly SubjectState[] {
  const rooms = use(roomsFeature).list();
  const names = new Map(rooms.map(({ room, name }) => [room, name]));
  const stateOf = (kind: "room" | "calendar", room: string): SubjectState => ({
    subject: { kind, id: room, name: names.get(room) ?? nameOfRoomKey(room) },
    room,
    canTell: () => true,
  });

  const calendars = use(calendarsFeature).list();
  return [
    ...rooms.map(({ room }) => stateOf("room", room)),
    ...calendars.map(({ room }) => stateOf("calendar", room)),
  ];
}
