import { statfsSync } from "node:fs";
import { type Fault, fault } from "#base/problems/fault";

/** Below both limits, the next update or log can fill the card. */
const FREE_MB_MIN = 500;
const FREE_SHARE_MIN = 0.05;

/** Warns before the disk with the data is full. */
export function diskFaults(folder: string): readonly Fault[] {
  const { bavail, blocks, bsize } = statfsSync(folder);
  const freeMb = Math.floor((bavail * bsize) / 1e6);
  const isLow = freeMb < FREE_MB_MIN && bavail < blocks * FREE_SHARE_MIN;
  return isLow ? [fault("disk-low", { free_mb: freeMb })] : [];
}
