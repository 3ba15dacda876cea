import type { DeviceSettings } from "../schemas.ts";

/** No sensor here is more exact. */
const OFFSET_DECIMALS = 2;

/** The settings with another value counting for a kind. The correction of the former one ends. */
export function withChannel(settings: DeviceSettings, kind: string, name: string): DeviceSettings {
  const { [kind]: _, ...offsets } = settings.offsets ?? {};
  const channels = { ...settings.channels, [kind]: name };
  return { ...settings, channels, ...(settings.offsets && { offsets }) };
}

/** The settings with the offset that makes a channel show `reference` instead of `shown`. */
export function calibrated(
  settings: DeviceSettings,
  channel: string,
  { shown, reference }: { readonly shown: number; readonly reference: number },
): DeviceSettings {
  const offset = (settings.offsets?.[channel] ?? 0) + reference - shown;
  const rounded = Number(offset.toFixed(OFFSET_DECIMALS));
  return { ...settings, offsets: { ...settings.offsets, [channel]: rounded } };
}
