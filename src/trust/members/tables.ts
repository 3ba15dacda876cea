import * as v from "valibot";
import { bytes, many, record, text } from "#base/bytes/tlv";
import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { WALL_MS_MAX } from "#base/time/time";
import { administrators, EXAMPLE_KEY, removers } from "#feature/writers";
import { SIGNATURE_BYTES } from "#mesh/protocol/replica/entry";
import type { Replica, ReplicaPorts } from "#mesh/protocol/replica/replica";
import { keyOfParts, nodeKey, textKey } from "#mesh/tables/keys";
import { nodeIdField, ownTable } from "#mesh/tables/own-table";
import { register, type Written } from "#mesh/tables/register";
import {
  DIGEST_LENGTH,
  digestOf,
  type Ending,
  endingWith,
  MARK_LENGTH,
  REMOVED_NAME_LENGTH_MAX,
  STAYING_MAX,
} from "./ending.ts";
import { USES_MAX } from "./schemas.ts";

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

const endingKey = keyOfParts({
  subject: nodeKey,
  signer: nodeKey,
  digest: textKey((text) => text.length === DIGEST_LENGTH),
});
type EndingKey = Parameters<typeof endingKey.format>[0];

/** Strict: with other fields, a value could grow too long when the owner signs it again. */
const endingSchema: v.GenericSchema<unknown, Ending> = v.strictObject({
  salt: v.pipe(v.string(), v.length(DIGEST_LENGTH)),
  staying: v.pipe(v.array(v.pipe(v.string(), v.length(MARK_LENGTH))), v.maxLength(STAYING_MAX)),
  name: v.optional(v.pipe(v.string(), v.maxLength(REMOVED_NAME_LENGTH_MAX))),
});

/** A key can have several endings. A Pi stays only if all of them keep it. */
const ending = {
  key: endingKey,
  schema: ({ digest }: EndingKey) =>
    v.pipe(
      endingSchema,
      v.check((value) => digestOf(value) === digest, "the key belongs to another value"),
    ),
  writers: removers,
  example: {
    key: { subject: EXAMPLE_KEY, signer: EXAMPLE_KEY, digest: digestOf(endingWith([])) },
    value: endingWith([]),
  },
  takesBack: true,
  lists,
};

export const revokedCodeTable = register({ name: "revoked-code", ...ending });
export const removedPiTable = register({ name: "removed-pi", ...ending, log: "while in force" });

/** Groups rows or writes of these two tables by the Pi or the code that they end. */
export const endingsBySubject = oncePer((rows: readonly Written<EndingKey, Ending>[]) => {
  const endings = new Map<NodeId, Ending[]>();
  for (const { key, value } of rows) {
    if (value) endings.set(key.subject, [...(endings.get(key.subject) ?? []), value]);
  }
  return endings as ReadonlyMap<NodeId, readonly Ending[]>;
});

/** The removed Pis, each with its removals that count. */
export const removedPis = (replica: Replica) => endingsBySubject(removedPiTable.rows(replica));

/** The revoked join codes, each with its revocations that count. */
export const revokedCodes = (replica: Replica) => endingsBySubject(revokedCodeTable.rows(replica));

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
  nodesIn: (replica) => [...removedPis(replica).keys()],
};
