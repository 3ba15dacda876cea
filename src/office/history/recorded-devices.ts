// Finds the devices that have a history, including those that the office no longer has.

import type { FeatureContext } from "#feature/feature";
import { officeDevices } from "../devices/devices.ts";
import { findDeviceId } from "../devices/find-device.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import type { History } from "./history.ts";

/** Lists both the measured and the imported series. */
export function listSeries({ days, imports }: History) {
  return [...days.series(), ...imports.charts.listSeries()];
}

/** Works like `findDeviceId`, but also accepts any ID that has a history. */
export function findRecordedDevice(
  text: string,
  { replica }: FeatureContext,
  history: History,
): string {
  const recorded = new Set(listSeries(history).map(({ sensor }) => deviceOfSensor(sensor)));
  const formerIds = [...recorded].filter((id) => !officeDevices(replica).has(id));
  return findDeviceId(replica, text, formerIds);
}
