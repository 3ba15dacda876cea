import * as v from "valibot";
import type { Change } from "#base/change";
import { valueAndAge } from "#base/readings/measurement";
import { type Caller, meets } from "#feature/caller";
import type { ChangeAsker } from "#feature/feature";
import { kindParameter, list, optionalField, textParameter } from "#feature/fields";
import type { Operation } from "#feature/operation";
import { Encoded, encodedJson, operation, orRefuse, Refused } from "#feature/operation";
import { deviceOfSensor } from "../devices/changes.ts";
import { type Device, officeDevices } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import { deviceTable } from "../devices/tables.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { sensorsFeature } from "../sensors/feature.ts";
import type { PushedSensors } from "../sensors/pushed-sensors.ts";
import { hasPlaceForDoors } from "./door-counter.ts";
import type { Rooms } from "./office-rooms.ts";
import { pictureBytes, planPictures } from "./plan.ts";
import { checkEmpty, checkNameIsFree, keepLeftRooms } from "./room-life.ts";
import { knownOrNewRoom, knownRoom } from "./room-of-request.ts";
import { planSchema, pushBody, pushedSchema, readingSchema, readingsJson } from "./schemas.ts";
import { chosenSensorTable, keptRoomTable, placeTable, roomTable, targetTable } from "./tables.ts";
import { checkVisitorTarget } from "./targets/targets.ts";

const LISTED_SENSORS_MAX = 20;
const NO_ROOM = "Unknown room.";
/** An SVG picture can neither run scripts nor load anything. */
const PICTURE_POLICY = "default-src 'none'; style-src 'unsafe-inline'; sandbox";

export const roomOperations: readonly Operation<Rooms>[] = [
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
      const { sensors, pushed } = context.use(sensorsFeature);
      const sent = [body].flat();
      orRefuse(sensors.checkSpace(sent.length));

      const readings = sent.map((one) => {
        const measured = valueAndAge(one, context.clock.wallMs());
        if (!measured.ok) throw new Refused(422, measured.error);

        const device = pushSensorCalled(one.sensor, pushed, caller);
        // A sensor may be the first thing in a new room.
        const room = one.room && knownOrNewRoom(one.room, rooms);
        return { ...one, ...measured.value, ...(room && { room }), sensor: device.id };
      });
      for (const { sensor, room = devices.roomOf(sensor) } of readings) {
        const floor = link?.floor && rooms.list().find((one) => one.room === room)?.floor;
        if ((link?.room ?? room) === room && floor === link?.floor) continue;
        throw new Refused(403, "this link is not for the sensor's room: ask for another one");
      }

      await pushed.open(readings.map(({ sensor }) => sensor));
      orRefuse(sensors.push(readings, (doors) => hasPlaceForDoors(context, doors)));
      return { accepted: readings.length };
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

function pushSensorCalled(idOrName: string, pushed: PushedSensors, caller: Caller): Device {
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
