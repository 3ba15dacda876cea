// Scripts and loggers send their readings here. A reading either becomes its sensor's current
// value, or is refused. Past readings only reach the history through an import.

import * as v from "valibot";
import { readLine } from "#base/readings/lines/read-line";
import { isTooOld, type SentMeasurement, valueAndAge } from "#base/readings/measurement";
import { isCalled } from "#base/text/readable-id";
import type { Millis } from "#base/time/time";
import { type Caller, meets } from "#feature/caller";
import { instant } from "#feature/fields";
import type { Operation } from "#feature/operation";
import { operation, orRefuse, Refused } from "#feature/operation";
import { explainIssue } from "#feature/schema-issue";
import type { Device } from "../devices/devices.ts";
import { devicesFeature } from "../devices/feature.ts";
import { hasCapacityForDoors } from "../rooms/door-counter.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { addressOfReading } from "../rooms/identity/room-of-reading.ts";
import { reachesRoom } from "../rooms/permissions.ts";
import { findOrCreateRoom } from "../rooms/room-of-request.ts";
import { pushBody, pushedSchema, type pushSchema, standardPush } from "../rooms/schemas.ts";
import { sensorsFeature } from "../sensors/feature.ts";
import type { PushedSensors } from "../sensors/pushed-sensors.ts";

const LISTED_SENSORS_MAX = 20;
/** Matches a time of day that isn't followed by a zone. */
const WITHOUT_ZONE = /[T ]\d+:[\d:.]+$/;
const OUTSIDE_TOKEN_PLACE =
  "This API token is limited to a room, floor or building, and the sensor or its reading " +
  "belongs somewhere else. Use another token.";

export const readingOperations: readonly Operation[] = [
  operation({
    at: "POST /v1/readings",
    summary: "Send readings for sensors that use the `push` platform",
    needs: "push",
    body: pushBody,
    returns: pushedSchema,
    answers: {
      202: "The readings were accepted.",
      404: "The push sensor doesn't exist.",
      422:
        "A value, unit or time is invalid, a reading is too old, or the device is in another " +
        "room. None of the readings were used, except possibly those of leak sensors.",
    },
    run: async ({ body, caller, context }) => {
      const rooms = context.use(roomsFeature);
      const nowMs = context.clock.wallMs();
      const devices = context.use(devicesFeature);
      const { sensors, pushed } = context.use(sensorsFeature);

      // The body is either one item or a list of items.
      const sent = [body].flat().flatMap((item) => parseBodyItem(item, nowMs));

      const checkPlace = (room: string | undefined) => {
        if (room === undefined || reachesRoom(caller, room, context.replica)) return;
        throw new Refused(403, OUTSIDE_TOKEN_PLACE);
      };

      // Validate each reading's value, and work out its age.
      const timed = sent.map((item) => {
        const measured = valueAndAge(item, nowMs);
        if (!measured.ok) throw new Refused(422, measured.error);
        return { ...item, ...measured.value };
      });
      timed.sort((left, right) => (right.ageMs ?? 0) - (left.ageMs ?? 0));
      orRefuse(
        sensors.checkSpace(timed.filter(({ kind, ageMs }) => !isTooOld(kind, ageMs)).length),
      );

      // Find each reading's sensor and room, and check that the caller may write there.
      const readings = timed.map((item) => {
        const address = addressOfReading(item, rooms, (sensor) => pushed.find(sensor));
        const device = pushSensorCalled(address.sensor, pushed, caller);
        checkPlace(devices.roomOf(device.id));
        // Naming an unknown room creates it. So check the name first, to keep a limited token from
        // creating a room, and check again once the name has been resolved to a key.
        checkPlace(address.room);

        const room = address.room && findOrCreateRoom(address.room, rooms);
        checkPlace(room);
        return { ...item, ...(room && { room }), sensor: device.id };
      });

      // Start the sensors' drivers on this Pi, because a script can send its readings to any Pi.
      await pushed.open(readings.map(({ sensor }) => sensor));
      const push = (batch: typeof readings) =>
        sensors.push(batch, (doors) => hasCapacityForDoors(context, doors));

      try {
        for (const reading of readings) checkAge(reading, nowMs);
        orRefuse(push(readings));
      } catch (error) {
        // A leak must be reported even if it arrives together with a reading that is refused.
        for (const leak of readings.filter(({ kind }) => kind === "leak")) push([leak]);
        throw error;
      }
      return { accepted: readings.length };
    },
  }),
];

/** Returns the readings in one item of a request's body. */
function parseBodyItem(written: v.InferOutput<typeof pushSchema>, nowMs: Millis) {
  // Most scripts use the standard fields, which need no further parsing.
  const standard = v.safeParse(standardPush, written, { abortEarly: true });
  if (standard.success) return [standard.output];

  // Parse a line such as "Temp: 21.5 C", or fields such as `"temperature": 21.5`.
  const { line, field, unit, ...fields } = written;
  const options = { kind: fields.kind, field, unit: unit ?? undefined };
  const read = readLine(line ?? JSON.stringify(fields), options, nowMs);
  if (!read.ok) throw new Refused(400, read.error.message);

  // A line's readings inherit the item's other fields, such as its room.
  const { kind: _kind, value: _value, ...commonFields } = fields;
  return read.value.map((item) => {
    const reading = line === undefined ? item : { ...item, ...commonFields };
    const parsed = v.safeParse(standardPush, reading, { abortEarly: true });
    if (!parsed.success) throw new Refused(400, explainIssue(parsed.issues[0]));
    return parsed.output;
  });
}

/** Throws `Refused` with the likely cause if a reading is too old. */
function checkAge({ kind, at, ageMs = 0 }: SentMeasurement & { ageMs?: Millis }, nowMs: Millis) {
  if (!isTooOld(kind, ageMs)) return;

  const advice = WITHOUT_ZONE.test(String(at))
    ? 'The time has no zone, so it was read as the local time of this Pi. For UTC, add "Z".'
    : "If the reading is current, check both clocks.";
  throw new Refused(
    422,
    `The reading of ${instant(nowMs - ageMs)} is more than 5 minutes old, because this Pi's time ` +
      `is ${instant(nowMs)}. ${advice} To add past readings, use "watercooler history import".`,
  );
}

function pushSensorCalled(idOrName: string, pushed: PushedSensors, caller: Caller): Device {
  const found = pushed.find(idOrName);
  if (found !== undefined) return found;
  // Don't reveal the other sensors to a caller who may only send readings.
  if (!meets(caller, "view")) {
    throw new Refused(
      404,
      `There is no push sensor called "${idOrName}". Ask an administrator for the sensor's ID.`,
    );
  }

  const namesakes = pushed.all().filter(({ name }) => isCalled(name, idOrName));
  if (namesakes.length > 1) {
    const choices = namesakes.map(({ id }) => id).join(", ");
    throw new Refused(422, `Several sensors have this name. Use one of their IDs: ${choices}.`);
  }

  const ids = pushed.all().map(({ id }) => id);
  const list = ids.slice(0, LISTED_SENSORS_MAX).join(", ");
  const more = ids.length > LISTED_SENSORS_MAX ? " and more" : "";
  const advice = list === "" ? "Add one on the Devices page." : `The office has: ${list}${more}.`;
  throw new Refused(404, `There is no push sensor called "${idOrName}". ${advice}`);
}
