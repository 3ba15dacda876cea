// Warns before the disk that holds the data folder fills up.

import { statfsSync } from "node:fs";
import { type Fault, fault } from "#base/problems/fault";

/** Space is low when it is below both limits, because an update or a log could then use it up. */
const FREE_MB_MIN = 500;
const FREE_SHARE_MIN = 0.05;

export function diskFaults(folder: string): readonly Fault[] {
  const { bavail: freeBlocks, blocks, bsize: blockBytes } = statfsSync(folder);
  const freeMb = Math.floor((freeBlocks * blockBytes) / 1e6);
  const isLow = freeMb < FREE_MB_MIN && freeBlocks < blocks * FREE_SHARE_MIN;
  return isLow ? [fault("disk-low", { free_mb: freeMb })] : [];
}
