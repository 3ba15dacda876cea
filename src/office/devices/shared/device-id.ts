/** Without a dot, because that separates a device from its part in a sensor's key. */
export const DEVICE_ID_PATTERN = /^[a-z0-9](?:[a-z0-9_-]{0,38}[a-z0-9])?$/;

/** The id in the key of a sensor, which is `ID` or `ID.PART`. */
export function deviceOfSensor(sensorKey: string): string {
  const end = sensorKey.indexOf(".");
  return end < 0 ? sensorKey : sensorKey.slice(0, end);
}

/** The channel of a reading: `KIND`, or `PART.KIND`. */
export function channelOf(sensorKey: string, kind: string): string {
  return `${sensorKey}.${kind}`.slice(deviceOfSensor(sensorKey).length + 1);
}
