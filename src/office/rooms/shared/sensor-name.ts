// Formats the name of a reading's sensor for people to read.

/** Turns the API's "lab-pi/Lab climate" into "Lab climate (lab-pi)". */
export function sensorName(sensor: string): string {
  return sensor.replace(/^([^/]+)\/(.+)$/, "$2 ($1)");
}
