import { bytes, optional, record, text, uint } from "#base/bytes/tlv";
import { KEY_BYTES_MAX } from "#mesh/protocol/replica/entry";
import { keyOfParts, numberKey, wordKey } from "#mesh/tables/keys";
import { nodeIdField, ownTable } from "#mesh/tables/own-table";

/** The changes that each Pi remembers, of administrators and of everybody else. */
export const LOG_SLOTS = 100;
/** The requests for an owner that wait at one Pi. */
export const REQUEST_SLOTS = 4;
const WRITE_BYTES_MAX = 7_680;

/** The last changes that came in through a Pi. Others can't push out those of administrators. */
export const logTable = ownTable({
  name: "log",
  key: keyOfParts({ of: wordKey(["administrators", "others"]), slot: numberKey(LOG_SLOTS - 1) }),
  record: record({
    /** Counts up, so that the oldest slot is used next. */
    count: uint(1),
    key: text(2, KEY_BYTES_MAX),
    /** The value of the register's entry. With `hash`, it lacks the value and the true salt. */
    write: bytes(3, WRITE_BYTES_MAX),
    hash: optional(bytes(4, 32)),
    /** The signer's name at that time. Readers need it once the key is no longer listed. */
    name: optional(text(5, 160)),
  }),
  isRoutine: () => true,
});

/** Passes a first owner on to the Pi with the recovery key, which checks her proof. */
export const ownerRequestTable = ownTable({
  name: "owner-request",
  key: numberKey(REQUEST_SLOTS - 1),
  record: record({ name: text(1, 160), key: nodeIdField(2), proof: text(3, 64) }),
  afterRestart: () => undefined,
});
