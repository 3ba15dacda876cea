import { createHash } from "node:crypto";
import { textOrEmpty } from "#base/optional-file";

/** The Pi's serial number, which does not move with a copied card; otherwise Linux' machine id. */
const SOURCES = ["/proc/device-tree/serial-number", "/etc/machine-id"];
const HEX_DIGITS = 32;

/**
 * Identifies this board, to notice a copied SD card. Hashed, because the raw number identifies the
 * board. `"unknown"` if the system has none.
 */
export function machineId(): string {
  const text = SOURCES.map(textOrEmpty).find(Boolean);
  if (text === undefined) return "unknown";
  return createHash("sha256").update(`watercooler ${text}`).digest("hex").slice(0, HEX_DIGITS);
}
