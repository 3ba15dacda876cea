// The tables of earlier versions, whose rows are only read in order to convert and delete them, and
// the records of conversions that must not be repeated.

import * as v from "valibot";
import { record, uint } from "#base/bytes/tlv";
import { type Kind, ROOM_KINDS } from "#base/readings/kind";
import { keyOfParts, nameKey, singleKey, wordKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";
import { singleWriterTable } from "#mesh/tables/single-writer-table";

/** Until 0.5.0, this held the key of the only sensor that a room used for one kind of reading. */
export const chosenSensorTable = lwwMap({
  name: "chosen-sensor",
  key: keyOfParts<{ room: string; kind: Kind }>({ room: nameKey, kind: wordKey<Kind>(ROOM_KINDS) }),
  schema: v.string(),
  log: "with value",
  example: { key: { room: "lab", kind: "temperature" }, value: "air" },
});

/**
 * Marks that a Pi has converted the thermostat modes of 0.5.0. Once any Pi has a row here, the
 * conversion never runs again. `count` (field number 1) is the number of converted modes.
 */
export const modesConvertedTable = singleWriterTable({
  name: "modes-converted",
  key: singleKey,
  record: record({ count: uint(1) }),
});
