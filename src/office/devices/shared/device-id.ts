// The format of device IDs and sensor keys. A sensor's key is its device's ID, or `ID.PART` if the
// device contains several sensors.

/** An ID can't contain a dot, because the dot separates the ID from the part in a sensor's key. */
export const DEVICE_ID_PATTERN = /^[a-z0-9](?:[a-z0-9_-]{0,38}[a-z0-9])?$/;

/** Returns the device ID in a sensor's key. */
export function deviceOfSensor(sensorKey: string): string {
  const end = sensorKey.indexOf(".");
  return end < 0 ? sensorKey : sensorKey.slice(0, end);
}

/**
 * Returns the name of a reading within its device. For the kind "co2", the sensor key `desk` gives
 * `co2`, and `desk.left` gives `left.co2`.
 */
export function channelOf(sensorKey: string, kind: string): string {
  return `${sensorKey}.${kind}`.slice(deviceOfSensor(sensorKey).length + 1);
}
