import { concatBytes, fromBase64url } from "#base/bytes/bytes";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { PlanPicture } from "../schemas.ts";
import { picturePartTable, pictureTable } from "../tables.ts";

/** The pictures of the floors' plans, without those whose parts have not all arrived. */
export function planPictures(replica: Replica): PlanPicture[] {
  return pictureTable
    .rows(replica)
    .filter(({ key }) => !partsIn(replica, key).includes(undefined))
    .map(({ key: slot, value: { id, floor, type } }) => ({ slot, id, floor, type }));
}

/** The bytes of one of `planPictures`. */
export function pictureBytes(replica: Replica, { slot }: PlanPicture): Uint8Array {
  return concatBytes(partsIn(replica, slot).flatMap((part = "") => fromBase64url(part) ?? []));
}

function partsIn(replica: Replica, slot: number): readonly (string | undefined)[] {
  const { id, parts = 0 } = pictureTable.get(replica, slot) ?? {};
  return Array.from({ length: parts }, (_, at) => {
    // This part may belong to another picture that was set at the same time.
    const row = picturePartTable.row(replica, { slot, at });
    return row && [row, ...row.concurrent].find(({ value }) => value?.id === id)?.value?.data;
  });
}
