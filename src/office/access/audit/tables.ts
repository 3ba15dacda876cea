// The table that stores the audit log. Each Pi has a fixed number of slots for each category of
// event, and reuses them, so that the log's size is bounded. When a Pi is removed, other Pis copy
// its events.

import { nested, optional, record, text, uint } from "#base/bytes/tlv";
import { groupBy } from "#base/group-by";
import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { type Millis, WALL_MS_MAX } from "#base/time/time";
import { type Entry, KEY_BYTES_MAX } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import { keyOfParts, numberKey, wordKey } from "#mesh/tables/keys";
import { attributionRecord } from "#mesh/tables/lww-map-write";
import { nodeIdField, singleWriterTable } from "#mesh/tables/single-writer-table";
import type { ToWrite } from "#mesh/tables/table";
import { silentNodes } from "../../nodes/contact.ts";
import { nodeName } from "../../nodes/node-views.ts";
import {
  AUDIT_LIMITS,
  type AuditCategory,
  CLOSED_CATEGORIES,
  identifyEvent,
  NEWEST_MAX,
  type RecordedEvent,
  selectRetained,
} from "./retention.ts";

/** The audit log leaves out longer values, so that two of them fit into one entry. */
export const AUDIT_VALUE_BYTES_MAX = 3_072;
export const ADDRESS_BYTES_MAX = 64;
const PI_NAME_BYTES_MAX = 256;
const SLOTS = Math.max(...Object.values(AUDIT_LIMITS), 2 * NEWEST_MAX);
/** When all Pis learn of a removal at once, they make about this many copies together. */
const COPIES_MAX = 1_000;
const COPYING_PIS_MIN = 2;

/** The audit events that a Pi holds. `RecordedEvent` describes the fields. */
export const auditTable = singleWriterTable({
  name: "audit",
  key: keyOfParts({
    category: wordKey([...Object.keys(AUDIT_LIMITS), ...CLOSED_CATEGORIES] as AuditCategory[]),
    slot: numberKey(SLOTS - 1),
  }),
  record: record({
    count: uint(1),
    key: text(2, KEY_BYTES_MAX),
    wallMs: uint(3, WALL_MS_MAX),
    author: nested(4, attributionRecord),
    value: optional(text(5, AUDIT_VALUE_BYTES_MAX)),
    before: optional(text(6, AUDIT_VALUE_BYTES_MAX)),
    address: optional(text(7, ADDRESS_BYTES_MAX)),
    pi: optional(nodeIdField(8)),
    piName: optional(text(9, PI_NAME_BYTES_MAX)),
  }),
  isRoutine: true,
  isKeptEncoded: true,
  kept: copyEvents,
});

export interface StoredEvent extends RecordedEvent {
  readonly slot: number;
}

const readEvent = oncePer((entry: Entry): StoredEvent | undefined => {
  const row = auditTable.read(entry);
  return row && { ...row.value, ...row.key, pi: row.value.pi ?? row.origin, holder: row.origin };
});

/** Returns the events of all Pis, including old events that are still waiting to be deleted. */
export function listStoredEvents(replica: Replica): StoredEvent[] {
  return [...replica.origins()]
    .flatMap((state) => auditTable.entriesIn(state))
    .flatMap(({ entry }) => readEvent(entry) ?? []);
}

/**
 * Assigns a slot on the Pi `self` to each added event that the log has room for. The slots of old
 * events that are pushed out of the log are reused.
 */
export function assignSlots(
  self: NodeId,
  stored: readonly StoredEvent[],
  added: readonly RecordedEvent[],
): StoredEvent[] {
  return [...groupBy(added, ({ category }) => category)].flatMap(([category, events]) => {
    const existing = stored.filter((event) => event.category === category);
    const retained = new Set(selectRetained([...existing, ...events]));
    const ownEvents = existing.filter((event) => event.holder === self && retained.has(event));
    const taken = new Set(ownEvents.map(({ slot }) => slot));
    const free = [...Array(SLOTS).keys()].filter((slot) => !taken.has(slot));

    return events
      .filter((event) => retained.has(event))
      .map((event, index) => ({ ...event, slot: free[index] ?? 0 }));
  });
}

/** Returns the writes that copy the events of a Pi that is being removed to the Pi `self`. */
function copyEvents(
  replica: Replica,
  self: NodeId,
  removed: readonly Entry[],
  nowMs: Millis,
): ToWrite[] {
  const leaving = new Set(removed.map(({ origin }) => origin));
  const staying = listStoredEvents(replica).filter(({ holder }) => !leaving.has(holder));
  const known = new Set(staying.map(identifyEvent));
  const missing = removed
    .flatMap((entry) => readEvent(entry) ?? [])
    .filter((event) => !known.has(identifyEvent(event)))
    .map((event) => ({
      ...event,
      holder: self,
      piName: event.piName ?? nodeName(replica, event.pi),
    }));
  const copies = assignSlots(self, staying, missing);

  // The Pi that removes another Pi makes the copies beforehand. If a Pi removes itself, all the
  // others get here at once, and only the online Pis with the lowest IDs copy a long log.
  if ([...leaving].some((pi) => replica.isRetired(pi))) {
    const silent = new Set(silentNodes(replica, self, nowMs));
    const ahead = [...replica.origins()].filter(
      ({ origin }) => origin < self && !silent.has(origin) && !leaving.has(origin),
    );
    if (ahead.length >= Math.max(COPYING_PIS_MIN, COPIES_MAX / copies.length)) return [];
  }

  return copies.map((copy) => ({ key: auditTable.entryKey(copy), value: auditTable.encode(copy) }));
}
