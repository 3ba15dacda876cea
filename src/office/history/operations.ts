// The API operations that return the history as JSON or CSV, and that describe how it is stored.

import { stringify } from "csv-stringify/sync";
import * as v from "valibot";
import { itemGone } from "#base/problems/refusals";
import { isRoomKind } from "#base/readings/kind";
import { nameOfRoomKey } from "#base/text/room-name";
import { parseDuration } from "#base/time/duration";
import type { Millis } from "#base/time/time";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import {
  described,
  kindParameter,
  list,
  optionalField,
  periodFields,
  temperatureUnitParameter,
  textParameter,
} from "#feature/fields";
import type { Operation } from "#feature/operation";
import { type Encoded, operation, Refused } from "#feature/operation";
import { PLACE_ANSWERS, placeParameters, selectRooms } from "#feature/place-filter";
import { officeDevices } from "../devices/devices.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { labelOf } from "../rooms/identity/namesakes.ts";
import { knownRoom, presentOrFormerRoom } from "../rooms/room-of-request.ts";
import { parseSpan } from "../settings/period.ts";
import { limitsIn } from "../thermostats/comfort.ts";
import { thermostatsFeature } from "../thermostats/feature.ts";
import { allRoomsCsv, allRoomsJson } from "./all-rooms.ts";
import type { HistoryQuery } from "./charts.ts";
import { type CsvFormat, csvFormat, csvTime, csvUnit, csvValue, wantsCsv } from "./csv-format.ts";
import { axisDocument, csvFile, pointDocument } from "./documents.ts";
import type { History, HistoryView } from "./history.ts";
import type { HistoryDocument } from "./schemas.ts";
import {
  historySchema,
  historySpaceSchema,
  officeHistorySchema,
  segmentSchema,
} from "./schemas.ts";

/** How far back a chart goes by default. */
export const DEFAULT_SPAN_MS = DAY_MS;
/** The maximum number of points in one chart. A typical screen is fewer pixels wide. */
const POINTS_MAX = 2_000;
/** The limit for all rooms together. It allows a week of hourly points for 300 rooms (3 MB). */
const OFFICE_POINTS_MAX = 60_000;
/** The number of points that the default step aims for: one for every few pixels of a phone. */
const POINTS_WANTED = 300;
/** Steps that are easy to read on an axis. */
const STEPS_MS: readonly Millis[] = [
  ...[1, 5, 10, 30].map((count) => count * SECOND_MS),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((count) => count * HOUR_MS),
  ...[1, 2, 7].map((count) => count * DAY_MS),
];
/** Matches a duration such as "300", "30s" or "5min". */
const SPAN_PATTERN = "\\d{1,9}(s|m|min|h|d)?";

const seriesQuery = v.strictObject({
  room: described(textParameter("meeting-room"), "The key or name of a room."),
  kind: described(kindParameter, "The kind of reading."),
});
export const chartPeriodFields = periodFields("Defaults to 24 hours before `to`.");
const chartQuery = v.strictObject({
  room: optionalField(
    textParameter("meeting-room"),
    "The key or name of a room. Send either this or `device`.",
  ),
  kind: seriesQuery.entries.kind,
  device: optionalField(textParameter("desk"), "The ID of a device, to use instead of a room."),
  channel: optionalField(
    textParameter("left.temperature"),
    "Only include this channel of the device.",
  ),
  ...chartPeriodFields,
  step: optionalField(
    textParameter("5m", `^${SPAN_PATTERN}$`),
    "The interval between points, as a number of seconds or as a duration such as 30s, 5min or 1h.",
  ),
  temperature_unit: temperatureUnitParameter,
});

export const historyOperations: readonly Operation<History>[] = [
  operation({
    at: "GET /v1/history",
    isCostly: true,
    summary: "Get the history of a room or a device, as JSON or as CSV (with `Accept: text/csv`)",
    query: chartQuery,
    returns: historySchema,
    offersCsv: true,
    answers: { 404: "The room or device doesn't exist." },
    run: async ({ query, caller, context }, history) => {
      const historyQuery = parseChartQuery(query, context);
      if (query.room === undefined && query.device === undefined) {
        throw new Refused(
          400,
          'Send "room" or "device". For all rooms, use GET /v1/history/rooms.',
        );
      }

      const rooms = context.use(roomsFeature);
      // A room without sensors may still have a history, and so may a removed device.
      const room = query.room && presentOrFormerRoom(query.room, rooms);
      const view = await history.chart({ ...historyQuery, room });
      // Only report an unknown room or device if it has no history either.
      if (view.points.length === 0) {
        const { device = "" } = query;
        // `knownRoom` throws if the room doesn't exist.
        if (room !== undefined) knownRoom(room, rooms);
        else if (!officeDevices(context.replica).has(device)) {
          throw new Refused(
            404,
            itemGone(
              `There is no device with the ID "${device}". Use an ID from the list of devices.`,
            ),
          );
        }
      }

      if (!wantsCsv(caller)) return historyDocument(view);
      return formatCsv(view, csvFormat(context, query.temperature_unit));
    },
  }),
  operation({
    at: "GET /v1/history/rooms",
    isCostly: true,
    summary: "Get the history of all rooms, as JSON or as CSV (with `Accept: text/csv`)",
    query: v.strictObject({
      ...v.omit(chartQuery, ["room", "device", "channel"]).entries,
      ...placeParameters,
    }),
    returns: officeHistorySchema,
    offersCsv: true,
    answers: {
      ...PLACE_ANSWERS,
      503: "The CSV file would be incomplete, because this Pi is still fetching readings.",
    },
    run: ({ query, caller, context }, history) => {
      const selected = selectRooms(query, context);
      const rooms = context.use(roomsFeature).known();
      const currentNames = new Map(rooms.map((known) => [known.room, labelOf(known)]));
      const names = new Map(
        history
          .roomsWith(query.kind)
          .filter((key) => selected === undefined || selected.has(key))
          .map((key) => [key, currentNames.get(key) ?? nameOfRoomKey(key)]),
      );

      const officeQuery = parseChartQuery(query, context, names.size);
      if (wantsCsv(caller)) {
        return allRoomsCsv(history, officeQuery, names, csvFormat(context, query.temperature_unit));
      }

      const thermostats = context.use(thermostatsFeature);
      return allRoomsJson(history, officeQuery, names, (room) => limitsIn(thermostats, room));
    },
  }),
  operation({
    at: "GET /v1/history/space",
    summary:
      "Get the age of this Pi's oldest readings, and an estimate of how long its storage will last",
    returns: historySpaceSchema,
    run: (_, history) => history.space(),
  }),
  operation({
    at: "GET /v1/history/segments",
    summary: "List the segments (blocks of readings) in which a room's history is stored",
    query: seriesQuery,
    returns: list(segmentSchema),
    answers: { 200: "The segments, oldest first." },
    run: ({ query, context }, history) =>
      history.segments(presentOrFormerRoom(query.room, context.use(roomsFeature)), query.kind),
  }),
];

/** Validates the request's parameters, and chooses the period and step. Throws `Refused`. */
function parseChartQuery(
  query: v.InferOutput<typeof chartQuery>,
  context: FeatureContext,
  roomCount = 1,
): HistoryQuery {
  const { room, device, channel, kind, step } = query;
  const hasRoomAndDevice = device !== undefined && room !== undefined;
  const hasChannelWithoutDevice = device === undefined && channel !== undefined;
  if (hasRoomAndDevice || hasChannelWithoutDevice) {
    throw new Refused(
      400,
      'Send either "room" or "device", but not both. You can only use "channel" together ' +
        'with "device".',
    );
  }
  if (device === undefined && !isRoomKind(kind)) {
    throw new Refused(
      400,
      `Rooms don't have ${kind} readings. Request the history of a device instead.`,
    );
  }

  const { fromMs, toMs } = parseSpan(query, context, DEFAULT_SPAN_MS);
  const spanMs = toMs - fromMs;
  const stepsMax = Math.min(POINTS_MAX, Math.ceil(OFFICE_POINTS_MAX / roomCount));
  const stepMs =
    step === undefined ? chooseStep(spanMs, Math.min(POINTS_WANTED, stepsMax)) : parseStepMs(step);
  if (stepMs === undefined) {
    throw new Refused(
      400,
      "The step must be a whole number of seconds, or a duration such as 30s, 5m or 1h.",
    );
  }

  if (spanMs / stepMs > stepsMax) {
    const limit = `more than ${stepsMax} steps${roomCount > 1 ? ` for ${roomCount} rooms` : ""}`;
    const suggestedStep = formatStep(chooseStep(spanMs, stepsMax));
    throw new Refused(
      400,
      `This period has ${limit}. Use a step of ${suggestedStep}, or choose a shorter period.`,
    );
  }

  // Steps begin at the same times on all nodes, so that their charts can be compared.
  return { device, channel, kind, fromMs: Math.floor(fromMs / stepMs) * stepMs, toMs, stepMs };
}

/** Parses a duration or a number of seconds. Returns undefined if invalid or under a second. */
function parseStepMs(text: string): Millis | undefined {
  const spanMs = parseDuration(/\d$/.test(text) ? `${text}s` : text) ?? 0;
  return spanMs >= SECOND_MS ? spanMs : undefined;
}

/** Returns the shortest round step that divides a span into at most `count` steps. */
function chooseStep(spanMs: Millis, count: number): Millis {
  const step = STEPS_MS.find((stepMs) => spanMs / stepMs <= count);
  // If even the longest of those steps is too short, use a whole number of days.
  return step ?? Math.ceil(spanMs / count / DAY_MS) * DAY_MS;
}

/** Formats a duration as a value for the `step` parameter, such as "5min". */
function formatStep(stepMs: Millis): string {
  const units = Object.entries({ d: DAY_MS, h: HOUR_MS, min: MINUTE_MS });
  const [unit, unitMs] = units.find(([, lengthMs]) => stepMs % lengthMs === 0) ?? ["s", SECOND_MS];
  return `${stepMs / unitMs}${unit}`;
}

function historyDocument(view: HistoryView): HistoryDocument {
  const { room, device, points } = view;
  return { room, device, ...axisDocument(view), points: points.map(pointDocument) };
}

/** Formats a chart as a CSV file (RFC 4180), with the unit in the column headings. */
function formatCsv({ room, device, kind, points }: HistoryView, format: CsvFormat): Encoded {
  const unit = csvUnit(kind, format);
  const heading = ["time", ...["mean", "min", "max"].map((name) => `${name} (${unit})`)];
  const rows = points.map(({ atMs, mean, min, max }) => [
    csvTime(atMs, format),
    ...[mean, min, max].map((value) => +csvValue(kind, value, format).toFixed(4)),
  ]);

  const text = stringify([heading, ...rows], { record_delimiter: "windows" });
  return csvFile(`${room ?? device}-${kind}`, text);
}
