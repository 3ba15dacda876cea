// Fills the space of a Pi in a `MemoryOffice`.

import type { Pool } from "#mesh/protocol/replica/origin-limits";
import { unreachedTable } from "#office/devices/tables";
import { placeTable } from "#office/rooms/tables";
import type { MemoryPi } from "./memory-office.ts";

/** A table of each pool. Its readers skip the fillers, which aren't valid rows. */
const TABLES = { settings: placeTable, reports: unreachedTable };

/** Writes entries until a Pi has filled this fraction of a pool, or refuses more of them. */
export function fillPool({ context: { mesh } }: MemoryPi, pool: Pool, fraction = 1): void {
  let count = 0;
  const nextKey = () => `${TABLES[pool].name}/filler-${count}`;
  mesh.writeTogether(() => {
    for (const bytes of [7_000, 1]) {
      const value = new Uint8Array(bytes);
      while (mesh.quota.hasRoom(nextKey(), bytes, fraction)) {
        if (!mesh.write(nextKey(), value, "durable").ok) break;
        count += 1;
      }
    }
  });
}

/** Fills both pools. */
export function fill(pi: MemoryPi, fraction = 1): void {
  fillPool(pi, "settings", fraction);
  fillPool(pi, "reports", fraction);
}
