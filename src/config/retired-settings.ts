// Ignores the settings that earlier versions accepted in `watercooler.yaml`, so that a Pi still
// starts after an update.

import { isMapping, mappingOf } from "#base/settings/values";

/** Version 0.5.0 could be limited to one of these two kinds of mDNS. */
const SINGLE_DISCOVERIES: readonly unknown[] = ["libp2p", "dns-sd"];

/** Deletes the retired settings from a parsed file, and returns a warning for each. */
export function removeRetiredSettings(parsed: unknown): { keys: string[]; message: string }[] {
  const file = mappingOf(parsed);
  const warnings = [];

  // Any other key under `history` is a setting of the office, which the validation explains.
  const { keep: _, ...others } = mappingOf(file.history);
  if (isMapping(file.history ?? {}) && "history" in file && Object.keys(others).length === 0) {
    Reflect.deleteProperty(file, "history");
    const message = "this setting is ignored, because every Pi now keeps the whole history";
    warnings.push({ keys: ["history"], message });
  }

  const mesh = mappingOf(file.mesh);
  if (SINGLE_DISCOVERIES.includes(mesh.discovery)) {
    Reflect.deleteProperty(mesh, "discovery");
    const message = "this setting is ignored, because Pis now use both libp2p and DNS-SD";
    warnings.push({ keys: ["mesh", "discovery"], message });
  }
  return warnings;
}
