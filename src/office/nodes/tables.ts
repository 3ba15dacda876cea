// The replicated tables in which each Pi describes itself, and in which administrators name Pis.
//
// In a `singleWriterTable`, each Pi writes its own row. The row is dropped when that Pi restarts if
// `afterRestart` returns undefined. Any Pi can edit an `lwwMap`, and the last write wins. In a
// `record`, each field has a field number and a maximum, so `uint(7, 1)` is field 7, with 0 or 1.

import * as v from "valibot";
import { bytes, many, nested, optional, record, text, uint } from "#base/bytes/tlv";
import { isName } from "#base/readings/reading";
import { MINUTE_MS } from "#base/time/time";
import { EXAMPLE_KEY } from "#feature/fields";
import { keyOfParts, nodeKey, singleKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { nodeIdField, singleWriterTable } from "#mesh/tables/single-writer-table";
import { faultRecord } from "./fault-record.ts";

const NAME_BYTES_MAX = 64;
const ADDRESS_BYTES_MAX = 262;
/** The live lists that API clients receive again when one of these tables changes. */
const lists = ["nodes", "mesh"];

/** A Pi's name, room, version and addresses. */
export const nodeTable = singleWriterTable({
  name: "node",
  key: singleKey,
  record: record({
    name: text(1, NAME_BYTES_MAX),
    room: text(2, NAME_BYTES_MAX),
    version: text(3, 32),
    addresses: many(text(4, ADDRESS_BYTES_MAX), 16),
    api: many(text(5, ADDRESS_BYTES_MAX), 16),
    // Don't reuse the field number 6: saved rows may still have it.
    /**
     * Set if nobody chose `room`. It then only becomes a room of the office once it has a device.
     */
    isRoomUnchosen: optional(uint(7, 1)),
  }),
  lists,
});

const name = v.pipe(
  v.string(),
  v.check(isName, 'Use up to 63 lower-case letters, digits, "-", "_" and ".".'),
);

/** The name and room key that an administrator gave a Pi. They override its configuration. */
export const piTable = lwwMap({
  name: "pi",
  key: nodeKey,
  schema: v.object({ name: v.optional(name), room: v.optional(name) }),
  log: "with value",
  // The name and the room are merged separately, so concurrent edits of both are kept.
  hasFields: () => true,
  example: { key: EXAMPLE_KEY, value: { name: "lab-pi", room: "lab" } },
  lists,
});

export const SETTINGS_HASH_BYTES = 8;

/**
 * The Pis that a Pi is directly connected to (`active`), or a flag that it shut down cleanly.
 * `contact.ts` uses this to decide which Pis are online.
 *
 * `settings` is a hash with which `agreement.ts` checks that the Pis have the same settings. It is
 * in the same entry, so that new connections never appear together with an old hash.
 */
export const connectionsTable = singleWriterTable({
  name: "connections",
  key: singleKey,
  record: record({
    active: many(nodeIdField(1), 32),
    stopped: optional(uint(2, 1)),
    settings: optional(bytes(3, SETTINGS_HASH_BYTES, SETTINGS_HASH_BYTES)),
  }),
  afterRestart: () => undefined,
  lists,
});

/** A Pi writes at least this often, so that others can check its clock and notice a stall. */
export const ALIVE_MS = 2 * MINUTE_MS;

/** The heartbeat of a Pi that has written nothing else. Its timestamp shows the Pi's clock. */
export const aliveTable = singleWriterTable({
  name: "alive",
  key: singleKey,
  record: record({ uptimeMs: uint(1) }),
  afterRestart: () => undefined,
  lists,
  // A heartbeat may reach dashboards with a short delay, and the disk up to 15 minutes later.
  isRoutine: true,
  isSavedSeldom: true,
});

export const FAULTS_MAX = 8;

/** The faults that a Pi has found in itself or in the office. */
export const faultsTable = singleWriterTable({
  name: "faults",
  key: singleKey,
  record: record({ faults: many(nested(1, faultRecord), FAULTS_MAX) }),
  lists,
});

export const NODE_TABLES = [nodeTable, piTable, connectionsTable, aliveTable, faultsTable];

/**
 * A removal lists members by this many characters from the end of their ids, because complete ids
 * would not fit into its entry. These characters hold 70 bits of the member's key.
 */
export const ID_SUFFIX_LENGTH = 12;
/**
 * How many Pis a removal can list as staying members after the Pi that admitted them is removed.
 * This many ID suffixes fit into one value, even with the longest name.
 */
export const STAYING_MAX = 240;

/**
 * The removed Pis. If a Pi is removed through several Pis, each writes its own row, and a Pi that
 * it had admitted only stays if all of those rows list it.
 */
export const removedPiTable = lwwMap({
  name: "removed-pi",
  key: keyOfParts({ node: nodeKey, remover: nodeKey }),
  schema: v.object({
    /** The name is kept here, because the Pi's own entries are deleted. */
    name: v.optional(v.pipe(v.string(), v.maxLength(64))),
    /** For the audit log, the name that its successor had before taking over this name. */
    successor: v.optional(v.pipe(v.string(), v.maxLength(64))),
    /** The end of the ID of each Pi that the removed Pi had admitted up to that point. */
    staying: v.pipe(
      v.array(v.pipe(v.string(), v.length(ID_SUFFIX_LENGTH))),
      v.maxLength(STAYING_MAX),
    ),
  }),
  log: ["name", "successor"],
  usesReserve: true,
  logCategory: "access",
  example: {
    key: { node: EXAMPLE_KEY, remover: EXAMPLE_KEY },
    value: { name: "lab-pi", staying: [] },
  },
  lists,
});
