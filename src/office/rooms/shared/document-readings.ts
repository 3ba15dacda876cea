// Lists the readings in a room's API document, for the dashboard, the commands and AI assistants.

import type { RoomDocument } from "../schemas.ts";

type Readings = Pick<RoomDocument, "readings" | "measurements">;

/** A room's value, or one device's reading of a custom measurement. Only the latter has a label. */
export type ListedReading = RoomDocument["readings"][string] & {
  readonly kind: string;
  readonly label?: string;
};

/** Returns a room's values, followed by each device's readings of custom measurements. */
export function listReadings({ readings, measurements = [] }: Readings): readonly ListedReading[] {
  const values = Object.entries(readings).map(([kind, reading]) => ({ ...reading, kind }));
  return [...values, ...measurements];
}

export function hasReadings({ readings, measurements }: Readings): boolean {
  return measurements !== undefined || Object.keys(readings).length > 0;
}
