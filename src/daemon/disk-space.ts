// Warns before the disk that holds the data folder fills up.

import { statfsSync } from "node:fs";
import { type Fault, fault } from "#base/problems/fault";

/** Space is low when it is below both limits, because an update or a log could then use it up. */
const FREE_MB_MIN = 500;
const FREE_SHARE_MIN = 0.05;

export function diskFaults(folder: string): readonly Fault[] {
  const { bavail, blocks, bsize } = statfsSync(folder);
  const freeMb = Math.floor((bavail * bsize) / 1e6);
  const isLow = freeMb < FREE_MB_MIN && bavail < blocks * FREE_SHARE_MIN;
  return isLow ? [fault("disk-low", { free_mb: freeMb })] : [];
}
