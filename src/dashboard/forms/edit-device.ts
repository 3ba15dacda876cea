// Saves small changes to a device's settings from controls outside its settings form.

import { patchBetween } from "#base/settings/values";
import type { DeviceDetailsDocument, DeviceSettings } from "#office/devices/schemas";
import { withCounting } from "#office/devices/shared/counting";
import type { ReadingDocument } from "#office/rooms/schemas";
import type { WriteResult } from "../connection/requests.ts";
import { patchLatest } from "./patch-latest.ts";

/** Applies an edit to the latest settings of a device, so that other people's changes are kept. */
export function editDevice(
  id: string,
  edit: (settings: DeviceSettings) => DeviceSettings,
): Promise<WriteResult> {
  // `patchLatest` fetches the device, and sends the JSON Merge Patch that the callback returns. An
  // empty patch means that there is nothing to save, and undefined makes the edit fail.
  return patchLatest<DeviceDetailsDocument>(
    `/v1/devices/${id}`,
    ({ settings }) => settings && (patchBetween(settings, edit(settings)) ?? {}),
  );
}

/**
 * Toggles whether a reading contributes to its room's values. `channels` names all the values that
 * the device measures, so that the others can keep their setting.
 */
export function toggleCounting(reading: ReadingDocument, channels: readonly string[]) {
  const { device, channel, counts_for_room: counts } = reading;
  return editDevice(device, (settings) => ({
    ...settings,
    counts_for_room: withCounting(settings.counts_for_room, { [channel]: !counts }, channels),
  }));
}
