// The tables of earlier versions. Their rows are only read in order to convert and delete them.

import * as v from "valibot";
import { type Kind, ROOM_KINDS } from "#base/readings/kind";
import { keyOfParts, nameKey, wordKey } from "#mesh/tables/keys";
import { lwwMap } from "#mesh/tables/lww-map";

/** Until 0.5.0, this held the key of the only sensor that a room used for one kind of reading. */
export const chosenSensorTable = lwwMap({
  name: "chosen-sensor",
  key: keyOfParts<{ room: string; kind: Kind }>({ room: nameKey, kind: wordKey<Kind>(ROOM_KINDS) }),
  schema: v.string(),
  log: "with value",
  example: { key: { room: "lab", kind: "temperature" }, value: "air" },
});
