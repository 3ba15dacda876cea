// Defines when a device's battery counts as low.

/** The threshold in percent. At this level, a coin cell lasts a few more weeks. */
const BATTERY_LOW = 15;

/** Whether a battery needs replacing. Pass undefined for a device without a battery. */
export function isBatteryLow(percent: number | undefined): boolean {
  return percent !== undefined && percent <= BATTERY_LOW;
}
