/** A signal in dBm, in words. Receivers lose packets below about -90 dBm. */
export function signalQuality(dBm: number): "good" | "fair" | "weak" {
  if (dBm >= -70) return "good";
  return dBm >= -85 ? "fair" : "weak";
}

/** Whether a receiver can have measured this many dBm. */
export function isSignal(dBm: number | undefined): dBm is number {
  return dBm !== undefined && dBm < 0 && dBm > -150;
}
