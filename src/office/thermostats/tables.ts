// Records the early starts that have begun, so that they continue as a room nears its setpoint.

import { record, uint } from "#base/bytes/tlv";
import { nameKey } from "#mesh/tables/keys";
import { singleWriterTable } from "#mesh/tables/single-writer-table";

/**
 * For each room, `untilMs` is the Unix time at which the working hours being prepared for begin.
 */
export const earlyStartTable = singleWriterTable({
  name: "early-start",
  key: nameKey,
  record: record({ untilMs: uint(1) }),
  lists: ["thermostats"],
});
