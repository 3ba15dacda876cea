import { stringify } from "csv-stringify/sync";
import * as v from "valibot";
import { isRoomKind, unitOf } from "../../base/readings/kind.ts";
import { parseDuration } from "../../base/time/duration.ts";
import type { Millis } from "../../base/time/time.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../base/time/time.ts";
import {
  instant,
  kindParameter,
  list,
  optionalField,
  parseInstant,
  TIME_PATTERN,
  textParameter,
} from "../../feature/fields.ts";
import type { Operation } from "../../feature/operation.ts";
import { Encoded, operation, Refused } from "../../feature/operation.ts";
import { officeDevices } from "../devices/devices.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { findRoom } from "../rooms/find-room.ts";
import { knownRoom } from "../rooms/room-of-request.ts";
import { historySpaceSchema } from "../status/schemas.ts";
import type { HistoryQuery } from "./charts.ts";
import type { History, HistoryView } from "./history.ts";
import type { HistoryDocument } from "./schemas.ts";
import { historySchema, segmentSchema } from "./schemas.ts";

/** How far back a chart goes by default. */
const SPAN_MS = DAY_MS;
/** The most points in one answer: more than a screen is wide. */
const POINTS_MAX = 2_000;
/** Points of a chart by default: one for every few pixels of a phone. A guess. */
const POINTS_WANTED = 300;
/** Steps that are easy to read on an axis. */
const STEPS_MS: readonly Millis[] = [
  ...[1, 5, 10, 30].map((count) => count * SECOND_MS),
  ...[1, 2, 5, 10, 15, 30].map((count) => count * MINUTE_MS),
  ...[1, 2, 3, 6, 12].map((count) => count * HOUR_MS),
  ...[1, 7].map((count) => count * DAY_MS),
];
const SPAN_PATTERN = "\\d{1,9}(s|m|min|h|d)?";

const seriesQuery = v.strictObject({ room: textParameter("meeting-room"), kind: kindParameter });
const chartQuery = v.strictObject({
  room: optionalField(textParameter("meeting-room"), "The key or name of a room."),
  kind: kindParameter,
  device: optionalField(textParameter("desk"), "The id of a device, instead of a room."),
  channel: optionalField(textParameter("left.temperature"), "Only this channel of the device."),
  from: optionalField(
    textParameter("-6h", `^(-${SPAN_PATTERN}|${TIME_PATTERN})$`),
    "A time, or a span before `to` such as -6h. Default: -24h.",
  ),
  to: optionalField(textParameter("2026-11-21T08:00:00Z", `^${TIME_PATTERN}$`), "Default: now."),
  step: optionalField(
    textParameter("5m", `^${SPAN_PATTERN}$`),
    "Seconds, or such as 30s, 5m or 1h.",
  ),
});

export const historyOperations: readonly Operation<History>[] = [
  operation({
    at: "GET /v1/history",
    summary: "Readings of a room or a device over time. Send `Accept: text/csv` for CSV",
    query: chartQuery,
    returns: historySchema,
    answers: { 404: "Unknown room or device." },
    run: async ({ query, caller, context }, history) => {
      const rooms = context.use(roomsFeature);
      const wanted = chartOf(query, context.clock.wallMs());
      // A room without sensors may still have a history, and so may a removed device.
      const room = query.room && (findRoom(query.room, rooms.list()) ?? query.room);
      const view = await history.chart({ ...wanted, room });
      if (view.points.length === 0) {
        const { device = "" } = query;
        if (room !== undefined) knownRoom(room, rooms);
        else if (!officeDevices(context.replica).has(device)) {
          throw new Refused(
            404,
            `there is no device ${device}: use an id from the list of devices`,
          );
        }
      }
      const document = historyDocument(view);
      return /(^|,)\s*text\/csv\b/.test(caller.accepts) ? csv(document) : document;
    },
  }),
  operation({
    at: "GET /v1/history/space",
    summary: "How far back this Pi's history reaches, and how long its space will last",
    returns: historySpaceSchema,
    run: (_, history) => history.space(),
  }),
  operation({
    at: "GET /v1/history/segments",
    summary: "The stored parts of a room's history, with their hashes",
    query: seriesQuery,
    returns: list(segmentSchema),
    answers: { 200: "The parts, oldest first." },
    run: ({ query }, history) => history.segments(query.room, query.kind),
  }),
];

function chartOf(query: v.InferOutput<typeof chartQuery>, nowMs: Millis): HistoryQuery {
  const { room, device, channel, kind, from, to, step } = query;
  if (room === undefined ? device === undefined : (device ?? channel) !== undefined) {
    throw new Refused(400, "send either room, or device and perhaps channel");
  }
  if (room !== undefined && !isRoomKind(kind)) {
    throw new Refused(400, `a room has no ${kind}: ask for a device`);
  }
  const toMs = to === undefined ? nowMs : parseInstant(to);
  const backMs = from === undefined ? SPAN_MS : from[0] === "-" ? spanOf(from.slice(1)) : undefined;
  const fromMs = backMs === undefined ? parseInstant(from ?? "") : (toMs ?? 0) - backMs;
  if (fromMs === undefined || toMs === undefined) {
    const detail = "from and to: send a time such as 2026-11-21T08:00:00Z; from can also be -24h";
    throw new Refused(400, detail);
  }
  const spanMs = toMs - fromMs;
  if (spanMs <= 0) throw new Refused(400, "from must be before to");
  const stepMs = step === undefined ? fittingStep(spanMs) : spanOf(step);
  if (stepMs === undefined) {
    throw new Refused(400, "step: send whole seconds, or for example 30s, 5m or 1h");
  }
  if (spanMs / stepMs > POINTS_MAX) {
    throw new Refused(400, `more than ${POINTS_MAX} steps: choose a longer step or a shorter time`);
  }
  // Steps begin at the same times on all nodes, so that their charts can be compared.
  return { device, channel, kind, fromMs: Math.floor(fromMs / stepMs) * stepMs, toMs, stepMs };
}

/** Without a unit, the number is seconds. */
function spanOf(text: string): Millis | undefined {
  const spanMs = parseDuration(/\d$/.test(text) ? `${text}s` : text) ?? 0;
  return spanMs >= SECOND_MS ? spanMs : undefined;
}

function fittingStep(spanMs: Millis): Millis {
  const step = STEPS_MS.find((stepMs) => spanMs / stepMs <= POINTS_WANTED);
  // For longer spans, whole days.
  return step ?? Math.ceil(spanMs / POINTS_WANTED / DAY_MS) * DAY_MS;
}

function historyDocument(view: HistoryView): HistoryDocument {
  const { room, device, kind, fromMs, toMs, stepMs, points } = view;
  return {
    room,
    device,
    kind,
    unit: unitOf(kind),
    from: instant(fromMs),
    to: instant(toMs),
    step_s: stepMs / SECOND_MS,
    // Sensors do not resolve more digits.
    points: points.map(({ atMs, mean, min, max }) => [instant(atMs), +mean.toFixed(4), min, max]),
  };
}

/** CSV (RFC 4180) with the unit in the heading. */
function csv({ room, device, kind, unit, points }: HistoryDocument): Encoded {
  const heading = ["time", ...["mean", "min", "max"].map((name) => `${name} (${unit})`)];
  const text = stringify([heading, ...points], { record_delimiter: "windows" });
  const file = `${room ?? device}-${kind}`.replace(/[^\w.-]/g, "_");
  const headers = { "Content-Disposition": `attachment; filename="${file}.csv"` };
  return new Encoded("text/csv; charset=utf-8; header=present", text, { headers });
}
