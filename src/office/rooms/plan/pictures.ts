// Reads floor plan pictures from the replica. Each picture occupies one numbered slot. It is too
// large for one entry, so it is stored in parts, which are replicated separately.

import { concatBytes, fromBase64url } from "#base/bytes/bytes";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { PlanPicture } from "../schemas.ts";
import { picturePartTable, pictureTable } from "../tables.ts";

/** Returns the pictures whose parts have all arrived. */
export function planPictures(replica: Replica): PlanPicture[] {
  return pictureTable
    .rows(replica)
    .filter(({ key }) => !partsIn(replica, key).includes(undefined))
    .map(({ key: slot, value: { id, floor, type } }) => ({ slot, id, floor, type }));
}

/** Joins the parts of a picture that `planPictures` returned. */
export function pictureBytes(replica: Replica, { slot }: PlanPicture): Uint8Array {
  return concatBytes(partsIn(replica, slot).flatMap((part = "") => fromBase64url(part) ?? []));
}

/**
 * Returns the parts of the picture in a slot, as base64url. A part that hasn't arrived is
 * undefined.
 */
function partsIn(replica: Replica, slot: number): readonly (string | undefined)[] {
  const { id, parts = 0 } = pictureTable.get(replica, slot) ?? {};
  return Array.from({ length: parts }, (_, at) => {
    // If two pictures were uploaded at the same time, the winning value of this part may belong to
    // the other picture. So search the concurrent values too.
    const row = picturePartTable.row(replica, { slot, at });
    return row && [row, ...row.concurrent].find(({ value }) => value?.id === id)?.value?.data;
  });
}
