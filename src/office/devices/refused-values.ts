// Records why a device's values weren't stored, so that its page can say so on any Pi. Few boards
// read the answers that they get, and most sensors get none.
//
// These notes share a Pi's storage with its readings, and even a deleted entry takes up space. They
// therefore reuse a fixed number of keys, called slots, and only add a slot while space is plentiful.

import { cutToBytes } from "#base/bytes/bytes";
import { DIAGNOSIS_BYTES_MAX } from "#base/problems/diagnoses";
import { codesOf, englishOf } from "#base/problems/diagnosis";
import { isKind } from "#base/readings/kind";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import type { Refusal } from "#firmware-bridge/sensors/sensor";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import type { DeviceDocument } from "./schemas.ts";
import { deviceOfSensor } from "./shared/device-id.ts";
import { refusedValueTable } from "./tables.ts";

/** A sensor can repeat its mistake many times per second, and every write goes to all Pis. */
const REWRITE_MS = MINUTE_MS;
const SHOWN_MS = DAY_MS;
export const REFUSAL_SLOTS = 100;
/** No device's ID looks like these keys. */
const SLOT_KEYS = Array.from({ length: REFUSAL_SLOTS }, (_, index) => `#${index}`);
/** A Pi that has used this fraction of its space for reports keeps the rest for data. */
const FILLED_MAX = 0.5;

type RefusalRow = ReturnType<typeof refusedValueTable.rows>[number];

/** Publishes a refusal, unless one of the same device and kind has just been published. */
export function noteRefusal(context: NodeContext, { sensor, kind, reason }: Refusal): void {
  const id = deviceOfSensor(sensor);
  const subject = kind === undefined ? id : `${id}.${kind}`;
  const slot = chooseSlot(context, subject);
  if (slot === undefined) return;

  const text = cutToBytes(englishOf(reason), DIAGNOSIS_BYTES_MAX);
  refusedValueTable.set(context, slot, { text, diagnosis: codesOf(reason), subject });
}

/** Returns the subject's own slot, a free one or the oldest one, unless it was just written. */
function chooseSlot(
  { replica, self, clock, mesh }: NodeContext,
  subject: string,
): string | undefined {
  const state = replica.state(self);
  const rows = refusedValueTable.rowsIn(state);
  const keyIfDue = (row: RefusalRow | undefined) =>
    row && clock.monotonicMs() - row.heardMs >= REWRITE_MS ? row.key : undefined;
  const own = rows.find((row) => row.value.subject === subject);
  if (own !== undefined) return keyIfDue(own);

  const taken = new Set(rows.map(({ key }) => key));
  const hasRoom = (key: string) =>
    mesh.quota.hasRoom(refusedValueTable.entryKey(key), 0, FILLED_MAX);
  const free = SLOT_KEYS.find((key) => !taken.has(key) && hasRoom(key));
  return free ?? keyIfDue(rows.sort((left, right) => left.heardMs - right.heardMs)[0]);
}

/** Deletes this Pi's refusals that are a day old, and all those of the device `closedId`. */
export function dropRefusals(context: NodeContext, closedId?: string): void {
  for (const row of refusedValueTable.rowsIn(context.replica.state(context.self))) {
    const isOld = context.clock.monotonicMs() - row.heardMs > SHOWN_MS;
    const isClosed = deviceOfSensor(row.value.subject) === closedId;
    if (isOld || isClosed) refusedValueTable.delete(context, row.key);
  }
}

/** The latest row of each subject on any Pi, by device ID. */
const latestRows = ofTables([refusedValueTable], (replica) => {
  const rows = [...refusedValueTable.rows(replica)];
  rows.sort((left, right) => left.entry.stamp.wallMs - right.entry.stamp.wallMs);

  const latest = new Map(rows.map((row) => [row.value.subject, row]));
  return Map.groupBy([...latest.values()], (row) => deviceOfSensor(row.value.subject));
});

/** Adds a device's latest refusal of each kind. They quote its messages, so they aren't public. */
export function addRefusals(replica: Replica, device: DeviceDocument): DeviceDocument {
  const rows = latestRows(replica).get(device.id);
  const refused = rows?.map((row) => {
    const { text, diagnosis } = row.value;
    const kind = row.value.subject.slice(device.id.length + 1);
    const at = instant(row.entry.stamp.wallMs);
    return { ...(isKind(kind) && { kind }), at, reason: text, ...(diagnosis && { diagnosis }) };
  });
  return refused ? { ...device, refused } : device;
}
