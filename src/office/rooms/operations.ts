// The API operation that lists readings, and the checks for changes to rooms and targets. The
// operations that return whole rooms are in the `overview` feature.

import * as v from "valibot";
import type { Change } from "#base/change";
import { keyOfTypedName } from "#base/text/room-name";
import { kindParameter, list, optionalField, textParameter } from "#feature/fields";
import type { Operation } from "#feature/operation";
import { encodedJson, operation, orRefuse } from "#feature/operation";
import type { Requester } from "#feature/permission";
import { PLACE_ANSWERS, placeParameters, selectRooms } from "#feature/place-filter";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { findDeviceId } from "../devices/find-device.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { PLACE_FIELDS, plainName } from "./identity/namesakes.ts";
import { roomsAfter } from "./identity/stored-names.ts";
import type { Rooms } from "./office-rooms.ts";
import { checkEmpty, checkNameIsFree } from "./room-lifecycle.ts";
import { readingSchema, readingsJson } from "./schemas.ts";
import { roomTable, targetTable } from "./tables.ts";
import { checkVisitorTarget } from "./targets/targets.ts";
import type { ReadingView } from "./views.ts";

export const roomOperations: readonly Operation<Rooms>[] = [
  operation({
    at: "GET /v1/readings",
    summary: "List the latest readings of all sensors",
    query: v.strictObject({
      ...placeParameters,
      kind: optionalField(kindParameter, "Only include readings of this kind."),
      node: optionalField(
        textParameter("meeting-room-pi"),
        "Only include readings from the Pi with this ID or name.",
      ),
      device: optionalField(
        textParameter("climate"),
        "Only include readings from the device with this ID or name.",
      ),
    }),
    returns: list(readingSchema),
    answers: { 200: "The matching readings.", ...PLACE_ANSWERS },
    run: ({ query: { kind, node, device, ...place }, context }, rooms) => {
      // `selected` is undefined if the query names no place. If it selects just one room, we only
      // look up that room's readings.
      const selected = selectRooms(place, context);
      const [onlyRoom] = selected?.size === 1 ? selected : [];
      const deviceId = device && findDeviceId(context.replica, device);
      const nodes = node === undefined ? [] : context.use(nodesFeature).list();
      const wantedNodeIds = new Set([
        node === "self" ? context.self : node,
        ...nodes.filter(({ name }) => name === keyOfTypedName(node ?? "")).map(({ id }) => id),
      ]);

      const matching = (onlyRoom === undefined ? rooms.readings() : rooms.readingsIn(onlyRoom))
        .filter((reading) => selected === undefined || selected.has(reading.room))
        .filter((reading) => kind === undefined || reading.kind === kind)
        .filter((reading) => !deviceId || deviceOfSensor(reading.sensorKey) === deviceId)
        .filter((reading) => node === undefined || wantedNodeIds.has(reading.node));
      return encodedJson(readingsJson(matching.sort(compareForListing)));
    },
  }),
];

/** Refuses the deletion of a room in use, and a second room with the same name and place. */
function checkRooms(changes: readonly Change[], rooms: Rooms): void {
  const written = roomTable.writtenBy(changes);
  if (written.length === 0) return;

  const before = new Map(rooms.known().map((known) => [known.room, known]));
  const after = roomsAfter(changes, rooms.known());
  for (const { key: room, value } of written) {
    if (value?.deleted) checkEmpty(room, rooms);
    if (value === undefined || value.deleted) continue;

    const old = before.get(room);
    const wanted = { room, ...value };
    const hasSameNameAndPlace =
      old !== undefined &&
      plainName(old) === plainName(wanted) &&
      PLACE_FIELDS.every((field) => old[field] === wanted[field]);
    if (!hasSameNameAndPlace) checkNameIsFree(wanted, after);
  }
}

/**
 * Throws `Refused` if a room's name is taken, or if a deleted room is still in use. A visitor's
 * target is also refused if it is outside the limits for visitors, or if this Pi's clock is wrong.
 */
export function checkRoomChanges(
  changes: readonly Change[],
  rooms: Rooms,
  requester: Requester,
): void {
  checkRooms(changes, rooms);
  if (requester.kind !== "visitor") return;

  for (const { key, value } of targetTable.writtenBy(changes)) {
    if (value !== undefined) orRefuse(checkVisitorTarget(key.kind, value.value));
    orRefuse(rooms.targets.choices.checkClock());
  }
}

/** Orders readings by their timestamps, which unlike their ages are the same on every Pi. */
function compareForListing(left: ReadingView, right: ReadingView): number {
  return (
    right.atWallMs - left.atWallMs ||
    compareTexts(left.sensorKey, right.sensorKey) ||
    compareTexts(left.kind, right.kind) ||
    compareTexts(left.node, right.node)
  );
}
