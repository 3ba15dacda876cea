import * as v from "valibot";
import { bytes, many, record, text } from "../../base/bytes/tlv.ts";
import { WALL_MS_MAX } from "../../base/time/time.ts";
import { administrators, EXAMPLE_KEY } from "../../feature/writers.ts";
import { SIGNATURE_BYTES } from "../../mesh/protocol/replica/entry.ts";
import type { ReplicaPorts } from "../../mesh/protocol/replica/replica.ts";
import { nodeKey } from "../../mesh/tables/keys.ts";
import { nodeIdField, ownTable } from "../../mesh/tables/own-table.ts";
import { register } from "../../mesh/tables/register.ts";
import { END_LENGTH, STAYING_MAX, USES_MAX } from "./schemas.ts";

const lists = ["nodes", "mesh"];

/** The join codes by their public keys. Only the Pi that admits checks uses and end. */
export const joinCodeTable = register({
  name: "join-code",
  key: nodeKey,
  schema: v.object({
    uses: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(USES_MAX)),
    /** Unix milliseconds. */
    endsMs: v.pipe(v.number(), v.minValue(0), v.maxValue(WALL_MS_MAX)),
  }),
  writers: administrators,
  log: "with value",
  example: { key: EXAMPLE_KEY, value: { uses: 1, endsMs: 1_800_000_000_000 } },
});

/**
 * Nobody can prove when a key signed something. So a change that ends a key lists the Pis which
 * that key had let in and which stay, by the ends of their ids. All others count for nothing.
 */
const ending = {
  key: nodeKey,
  schema: v.object({
    staying: v.pipe(v.array(v.pipe(v.string(), v.length(END_LENGTH))), v.maxLength(STAYING_MAX)),
    /** The name of a removed Pi, for the log. The Pi's own entries are deleted. */
    name: v.optional(v.pipe(v.string(), v.maxLength(64))),
  }),
  writers: administrators,
  example: { key: EXAMPLE_KEY, value: { staying: [] } },
  takesBack: true,
  lists,
};

export const revokedCodeTable = register({ name: "revoked-code", ...ending });
export const removedPiTable = register({ name: "removed-pi", ...ending, log: "while in force" });

/** A Pi's own name, and the first rooms of its configuration. */
export const NAMES_MAX = 8;

/** The signature of a join code for one Pi. */
export const permitRecord = record({
  code: nodeIdField(1),
  names: many(text(2, 64), NAMES_MAX),
  signature: bytes(3, SIGNATURE_BYTES, SIGNATURE_BYTES),
});
export type Permit = Parameters<typeof permitRecord.encode>[0];

/** The Pis that a Pi admitted. They have used a code, even if they never start. */
export const admittedTable = ownTable({
  name: "admitted",
  key: nodeKey,
  record: permitRecord,
  durability: "durable",
});

export const MEMBER_TABLES = [joinCodeTable, revokedCodeTable, removedPiTable, admittedTable];

/** Tells a replica which Pis were removed. */
export const removals: NonNullable<ReplicaPorts["removals"]> = {
  isChangedBy: (key) => removedPiTable.isChangedBy(key),
  nodesIn: (replica) => removedPiTable.rows(replica).map(({ key }) => key),
};
