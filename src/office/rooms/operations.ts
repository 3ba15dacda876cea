import * as v from "valibot";
import type { Change } from "#base/change";
import type { Kind } from "#base/readings/kind";
import { valueAndAge } from "#base/readings/measurement";
import { targetValue } from "#base/readings/target-value";
import { roomKey } from "#base/text/room-name";
import { type Caller, meets } from "#feature/caller";
import type { ChangeAsker } from "#feature/feature";
import {
  kindParameter,
  list,
  optionalField,
  roomKindParameter,
  roomParameter,
  textParameter,
} from "#feature/fields";
import type { Operation } from "#feature/operation";
import { Encoded, encodedJson, operation, orRefuse, Refused } from "#feature/operation";
import { deviceOfSensor } from "../devices/changes.ts";
import { type Device, officeDevices } from "../devices/devices.ts";
import { type Devices, devicesFeature } from "../devices/feature.ts";
import { deviceTable } from "../devices/tables.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { visitorAddress } from "../people/phones.ts";
import { newRoomChanges, targetChange } from "./changes.ts";
import { hasPlaceForDoors } from "./door-counter.ts";
import type { Rooms } from "./feature.ts";
import { findRoom } from "./find-room.ts";
import { pictureBytes, planPictures } from "./plan.ts";
import { checkEmpty, checkNameIsFree, keepLeftRooms } from "./room-life.ts";
import { knownOrNewRoom, knownRoom, knownView } from "./room-of-request.ts";
import { isFollowed } from "./room-state.ts";
import type { RoomTargetDocument } from "./schemas.ts";
import {
  planSchema,
  pushBody,
  pushedSchema,
  readingSchema,
  readingsJson,
  roomDocument,
  roomSchema,
  roomsJson,
  roomTargetSchema,
  targetBody,
} from "./schemas.ts";
import { chosenSensorTable, keptRoomTable, placeTable, roomTable, targetTable } from "./tables.ts";
import { checkVisitorTarget } from "./targets.ts";

const ofRoom = v.object({ room: roomParameter });
const ofKind = v.object({ room: roomParameter, kind: roomKindParameter });
const LISTED_SENSORS_MAX = 20;
const NO_ROOM = "Unknown room.";
/** An SVG picture can neither run scripts nor load anything. */
const PICTURE_POLICY = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

export const roomOperations: readonly Operation<Rooms>[] = [
  operation({
    at: "GET /v1/rooms",
    summary: "All rooms with their newest readings",
    returns: list(roomSchema),
    run: (_, rooms) => encodedJson(roomsJson(rooms.list())),
  }),
  operation({
    at: "GET /v1/rooms/{room}",
    summary: "One room",
    params: ofRoom,
    returns: roomSchema,
    answers: { 404: NO_ROOM },
    run: ({ params }, rooms) => roomDocument(knownView(params.room, rooms)),
  }),
  operation({
    at: "GET /v1/readings",
    summary: "The newest readings of all sensors",
    query: v.strictObject({
      room: optionalField(textParameter("meeting-room"), "Only this room."),
      kind: optionalField(kindParameter, "Only this kind."),
      node: optionalField(textParameter("meeting-room-pi"), "Only this Pi, by id or name."),
      device: optionalField(textParameter("climate"), "Only the device with this id."),
    }),
    returns: list(readingSchema),
    answers: { 200: "The readings that match.", 404: NO_ROOM },
    run: ({ query: { room: text, kind, node, device }, context }, rooms) => {
      const room = text === undefined ? undefined : knownRoom(text, rooms);
      const nodes = node === undefined ? [] : context.use(nodesFeature).list();
      const ids = new Set([node, ...nodes.filter(({ name }) => name === node).map(({ id }) => id)]);
      const fitting = rooms
        .readings()
        .filter((reading) => room === undefined || reading.room === room)
        .filter((reading) => kind === undefined || reading.kind === kind)
        .filter((reading) => device === undefined || deviceOfSensor(reading.sensorKey) === device)
        .filter((reading) => node === undefined || ids.has(reading.node));
      return encodedJson(readingsJson(fitting));
    },
  }),
  operation({
    at: "GET /v1/chosen-sensors",
    summary: "The sensors that rooms use alone, by `ROOM/KIND`",
    returns: v.record(v.string(), v.string()),
    answers: { 200: "The id of each one's device, or `ID.PART`." },
    run: ({ context: { replica } }) =>
      Object.fromEntries(
        chosenSensorTable.rows(replica).map(({ key, value }) => [`${key.room}/${key.kind}`, value]),
      ),
  }),
  operation({
    at: "POST /v1/readings",
    summary: "Send readings for push sensors, through any Pi. One error rejects all",
    needs: "push",
    body: pushBody,
    returns: pushedSchema,
    answers: {
      202: "Accepted.",
      404: "There is no such push sensor.",
      422: "A value, unit or time is impossible, or the device is in another room.",
    },
    run: async ({ body, caller, context }, rooms) => {
      const { link } = caller;
      const devices = context.use(devicesFeature);
      const sent = [body].flat();
      orRefuse(devices.sensors.checkSpace(sent.length));

      const readings = sent.map((one) => {
        const measured = valueAndAge(one, context.clock.wallMs());
        if (!measured.ok) throw new Refused(422, measured.error);

        const device = pushSensorCalled(one.sensor, devices, caller);
        // A sensor may be the first thing in a new room.
        const room = one.room && knownOrNewRoom(one.room, rooms);
        return { ...one, ...measured.value, ...(room && { room }), sensor: device.id };
      });
      for (const { sensor, room = devices.roomOf(sensor) } of readings) {
        const floor = link?.floor && rooms.list().find((one) => one.room === room)?.floor;
        if ((link?.room ?? room) === room && floor === link?.floor) continue;
        throw new Refused(403, "this link is not for the sensor's room: ask for another one");
      }

      await devices.pushed.open(readings.map(({ sensor }) => sensor));
      orRefuse(devices.sensors.push(readings, (doors) => hasPlaceForDoors(context, doors)));
      return { accepted: readings.length };
    },
  }),
  operation({
    at: "GET /v1/targets/{room}/{kind}",
    summary: "The target of a room",
    params: ofKind,
    returns: roomTargetSchema,
    answers: { 404: "There is no target." },
    run: ({ params: { room: text, kind } }, rooms) => {
      return oneTarget(knownRoom(text, rooms), kind, rooms);
    },
  }),
  operation({
    at: "PUT /v1/targets/{room}/{kind}",
    summary: "Set a target, as a visitor or with a link",
    needs: "use",
    params: ofKind,
    query: v.strictObject({
      create: optionalField(v.picklist(["yes", "no"]), "yes: an administrator's new room."),
    }),
    body: targetBody,
    returns: roomTargetSchema,
    answers: { 200: "The new target.", 404: NO_ROOM, 422: "The value does not fit the kind." },
    run: async ({ params: { room: text, kind }, query, body, caller }, rooms) => {
      const mayCreate = query.create === "yes" && caller.role === "administrator";
      const isNew = mayCreate && findRoom(text, rooms.list()) === undefined;
      const room = isNew ? roomKey(text) : knownRoom(text, rooms);
      const value = orRefuse(targetValue(kind, body.value));
      const visitor = caller.signer ? undefined : visitorAddress(await caller.host(), caller.ip);
      const before = rooms.targets.before(room, kind, visitor);
      const target = targetChange(room, kind, value, before, rooms.targets.get(room, kind)?.value);
      await caller.change([...(isNew ? newRoomChanges(text) : []), target]);
      return oneTarget(room, kind, rooms);
    },
  }),
  operation({
    at: "DELETE /v1/targets/{room}/{kind}",
    summary: "Clear a target. This also succeeds if there is none",
    needs: "use",
    params: ofKind,
    answers: { 204: "Cleared.", 404: NO_ROOM },
    run: async ({ params: { room: text, kind }, caller }, rooms) => {
      const room = knownRoom(text, rooms);
      const before = rooms.targets.before(room, kind, undefined);
      if (before !== null) await caller.change([targetChange(room, kind, null, before)]);
    },
  }),
  operation({
    at: "GET /v1/plan",
    summary: "The picture of each floor, and the places of the rooms on them",
    returns: planSchema,
    run: ({ context: { replica } }) => ({
      pictures: planPictures(replica),
      places: Object.fromEntries(placeTable.rows(replica).map(({ key, value }) => [key, value])),
    }),
  }),
  operation({
    at: "GET /v1/plan/pictures/{id}",
    summary: "The picture of a floor's plan",
    params: v.object({ id: v.pipe(v.string(), v.examples(["ground-floor"])) }),
    returns: "image/*",
    answers: { 404: "There is no such picture." },
    run: ({ params, context: { replica } }) => {
      const picture = planPictures(replica).find(({ id }) => id === params.id);
      if (!picture) throw new Refused(404, "there is no such picture: see /v1/plan");
      const headers = { "Cache-Control": "no-cache", "Content-Security-Policy": PICTURE_POLICY };
      return new Encoded(picture.type, pictureBytes(replica, picture), { headers });
    },
  }),
];

function pushSensorCalled(idOrName: string, { pushed }: Devices, caller: Caller): Device {
  const found = pushed.find(idOrName);
  if (found !== undefined) return found;
  if (!meets(caller, "view")) {
    throw new Refused(404, `no push sensor "${idOrName}": ask an administrator for its id`);
  }

  const ids = pushed.all().map(({ id }) => id);
  const list = ids.slice(0, LISTED_SENSORS_MAX).join(", ") || "none";
  const more = ids.length > LISTED_SENSORS_MAX ? " and more" : "";
  throw new Refused(404, `no push sensor "${idOrName}"; the office has: ${list}${more}`);
}

function oneTarget(room: string, kind: Kind, rooms: Rooms): RoomTargetDocument {
  const target = rooms.targets.get(room, kind);
  if (target === undefined) throw new Refused(404, `${room} has no target for ${kind}`);
  const { preset: _, ...document } = target;
  const view = rooms.list().find((one) => one.room === room);
  if (isFollowed(view, kind)) return document;

  const missing = kind === "temperature" ? "heating, cooling or a rule" : "a rule";
  return { ...document, warning: `nothing in ${room} follows this target: add ${missing}` };
}

/** Refuses values that nothing can ever obey. */
function checkEffect(changes: readonly Change[], { context }: Rooms): void {
  for (const { key, value } of targetTable.writtenBy(changes)) {
    if (value?.preset === undefined || key.kind === "temperature") continue;
    throw new Refused(422, `${key.kind} has no presets: send a value`);
  }

  const added = deviceTable.writtenBy(changes).map(({ key }) => key);
  for (const { value } of chosenSensorTable.writtenBy(changes)) {
    if (value === undefined) continue;
    const id = deviceOfSensor(value);
    if (added.includes(id) || officeDevices(context.replica).has(id)) continue;
    throw new Refused(422, `there is no device ${id}: choose a sensor by the id in /v1/devices`);
  }
}

/** Refuses a taken name, the deletion of a room in use, and a visitor's misleading target. */
export function checkRoomChanges(
  changes: readonly Change[],
  rooms: Rooms,
  asker: ChangeAsker,
): void {
  for (const { key: room, value } of roomTable.writtenBy(changes)) {
    const name = value?.name;
    const isNew = name && !rooms.list().some((one) => one.room === room && one.name === name);
    if (value?.deleted) checkEmpty(room, rooms);
    else if (isNew) checkNameIsFree(name, room, rooms);
  }
  checkEffect(changes, rooms);
  if (asker.author?.role === "administrator") {
    keepLeftRooms(changes, rooms.context);
    return;
  }

  if (keptRoomTable.writtenBy(changes).length > 0) {
    throw new Refused(401, "only administrators add rooms: sign in");
  }
  for (const { key, value } of targetTable.writtenBy(changes)) {
    const { room, kind } = key;
    // Only administrators create a room by its target.
    if (knownRoom(room, rooms) !== room) throw new Refused(404, `there is no room ${room}`);
    if (asker.author !== undefined || value === undefined) continue;
    orRefuse(checkVisitorTarget(kind, value.value));
    const befores = [undefined, asker.who].map((who) => rooms.targets.before(room, kind, who));
    if ([...befores, rooms.targets.get(room, kind)?.value].includes(value.before)) continue;
    throw new Refused(409, "somebody has just changed this target: try again");
  }
}
