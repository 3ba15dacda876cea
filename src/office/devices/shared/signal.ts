// Rates and validates the signal strengths of wireless devices.

/** Describes a signal strength in one word. Receivers lose packets below about -90 dBm. */
export function signalQuality(dBm: number): "good" | "fair" | "weak" {
  if (dBm >= -70) return "good";
  return dBm >= -85 ? "fair" : "weak";
}

/** Whether a value is a plausible signal strength. */
export function isSignal(dBm: number | undefined): dBm is number {
  return dBm !== undefined && dBm < 0 && dBm > -150;
}
