// The audit log: who changed what, and through which Pi. Each Pi records the requests that it
// takes.

import { utf8 } from "#base/bytes/bytes";
import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { parseJson } from "#base/text/json";
import type { Millis } from "#base/time/time";
import { type Author, isAuthenticated } from "#feature/author";
import { instant } from "#feature/fields";
import type { NodeContext } from "#mesh/node-context";
import type { Attribution } from "#mesh/protocol/crdt/remove-wins-map";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { AnyLwwMap } from "#mesh/tables/lww-map";
import { ownersByMac } from "../network/owners.ts";
import { isIpAddress } from "../network/shared/visitor-address.ts";
import { nodeName } from "../nodes/nodes.ts";
import type { AuditEventDocument } from "./schemas.ts";
import { AUDIT_SLOTS, AUDIT_VALUE_BYTES_MAX, auditTable } from "./tables.ts";

/** The number of events in one response, once for visitors and MQTT and once for all others. */
const SHOWN_MAX = 500;
/** The events in one ring buffer of all Pis together. Every Pi stores those of all the others. */
const OFFICE_EVENTS_MAX = 2_000;
const NO_VALUE = "null";

/** A change that was just stored, with the value that it replaced. */
export interface AuditedChange extends Change {
  readonly table: AnyLwwMap;
  readonly before: unknown;
}

interface AuditEvent {
  readonly pi: NodeId;
  readonly key: string;
  readonly wallMs: Millis;
  readonly author: Attribution;
  /** The values as JSON, as in `auditTable`. */
  readonly value?: string | undefined;
  readonly before?: string | undefined;
}

/** Records changes in one of this Pi's two ring buffers. A full disk only loses the events. */
export function writeAuditEvents(
  context: NodeContext,
  of: "administrators" | "others",
  author: Author,
  changes: readonly AuditedChange[],
): void {
  const { mesh, replica, self } = context;
  const logged = changes.filter(({ table }) => table.log !== "never").slice(-AUDIT_SLOTS);
  if (logged.length === 0) return;

  mesh.writeTogether(() => {
    for (const { table, key, value, before } of logged) {
      const ring = auditTable.rowsIn(replica.state(self)).filter((row) => row.key.of === of);
      const event = {
        count: Math.max(0, ...ring.map((row) => row.value.count)) + 1,
        key,
        wallMs: table.winner(replica, key)?.wallMs ?? 0,
        author,
        value: loggedValue(table, key, value),
        before: loggedValue(table, key, before),
      };
      auditTable.set(context, { of, slot: freeSlot(context, ring) }, event);
    }
  });
}

/** The JSON of the part of a value that the log may show. It never shows a private value. */
function loggedValue(table: AnyLwwMap, key: string, value: unknown): string | undefined {
  const { log } = table;
  if (value === undefined) return NO_VALUE;
  if (log === undefined || log === "never" || table.isPrivate(key)) return undefined;

  const json = log === "with value" ? JSON.stringify(value) : JSON.stringify(value, [...log]);
  return utf8(json).length <= AUDIT_VALUE_BYTES_MAX ? json : undefined;
}

/** The number of events that each Pi keeps in one ring buffer, in an office of this many Pis. */
function ringSize(pis: number): number {
  return Math.min(AUDIT_SLOTS, Math.ceil(OFFICE_EVENTS_MAX / pis));
}

/**
 * The slot for a new event. In a full ring buffer it is that of the oldest event that still fits.
 */
function freeSlot(context: NodeContext, ring: ReturnType<typeof auditTable.rowsIn>): number {
  const size = ringSize([...context.replica.origins()].length);
  const newestFirst = ring.toSorted((left, right) => right.value.count - left.value.count);
  for (const { key } of newestFirst.slice(size)) auditTable.delete(context, key);

  const oldest = newestFirst[size - 1];
  if (oldest !== undefined) return oldest.key.slot;

  const taken = new Set(ring.map(({ key }) => key.slot));
  let slot = 0;
  while (taken.has(slot)) slot += 1;
  return slot;
}

/**
 * The newest events first. The change behind each current value is always included, even if its Pi
 * was removed or has overwritten the event since.
 */
export function readAuditLog({ mesh, replica }: NodeContext): AuditEventDocument[] {
  const recorded = auditTable
    .rows(replica)
    .toSorted((left, right) => right.value.count - left.value.count)
    .map(({ origin, value }): AuditEvent => ({ pi: origin, ...value }));
  const recordedIds = new Set(recorded.map(({ key, wallMs }) => `${wallMs} ${key}`));

  const unrecorded = mesh.tables.lwwMaps.flatMap((table) =>
    table.winners(replica).flatMap(({ key: rowKey, value, by, author, wallMs }) => {
      const key = table.entryKey(rowKey);
      if (table.log === "never" || !author || recordedIds.has(`${wallMs} ${key}`)) return [];
      return { pi: by, key, wallMs, author, value: loggedValue(table, key, value) };
    }),
  );

  const events = [...recorded, ...unrecorded].sort(byTime);
  const authenticated = events.filter(({ author }) => isAuthenticated(author));
  const anonymous = events.filter(({ author }) => !isAuthenticated(author));
  return [...authenticated.slice(0, SHOWN_MAX), ...anonymous.slice(0, SHOWN_MAX)]
    .sort(byTime)
    .map((event) => documentOf(event, replica));
}

function byTime(left: AuditEvent, right: AuditEvent): number {
  return right.wallMs - left.wallMs || left.pi.localeCompare(right.pi);
}

function documentOf(event: AuditEvent, replica: Replica): AuditEventDocument {
  const { pi, key, wallMs, author, value, before } = event;
  const deleted = value === NO_VALUE;
  return {
    time: instant(wallMs),
    ...authorOf(author, replica),
    pi,
    pi_name: nodeName(replica, pi),
    key,
    deleted,
    ...(value !== undefined && !deleted && { value: parseJson(value) }),
    ...(before !== undefined && { before: parseJson(before) }),
  };
}

function authorOf(
  { kind, name }: Attribution,
  replica: Replica,
): Pick<AuditEventDocument, "kind" | "who"> {
  if (kind === "administrator" || kind === "token") return { kind, who: name };
  if (kind === "root" || kind === "mqtt") return { kind, who: null };

  const owner = ownersByMac(replica).get(name);
  if (owner !== undefined) return { kind: "phone", who: owner };
  return { kind: "visitor", who: isIpAddress(name) ? name : null };
}
