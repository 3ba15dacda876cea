// Estimates when an MQTT device measured each of its values, so that old values don't appear fresh.
//
// Zigbee2MQTT includes all cached values in each message, without marking the new one. If any value
// has changed, the unchanged values therefore keep their previous time. If none has changed, they
// all count as newly measured.

import { oncePer } from "#base/once-per";
import type { Millis } from "#base/time/time";
import type { Channel } from "./discovery-message.ts";
import type { MqttDevice } from "./mqtt-device.ts";

/**
 * A channel is one of a device's values, and its role says what it means. These roles can change
 * with any message, so they don't reveal which value was measured.
 */
const METADATA_ROLES = ["signal", "last-seen", "online", "diagnostic", "unknown"];

export class MeasuringTimes {
  private known = new Map<string, { readonly text: string; readonly atMs: Millis | undefined }>();

  /** Updates the times of the given channels, which must be those that have a new report. */
  note(device: MqttDevice, channels: readonly Channel[]): void {
    const reports = channels.flatMap((channel) => {
      const report = device.reports.get(channel);
      if (report === undefined) return [];
      const key = keyOf(channel);
      return { channel, report, key, isChanged: report.text !== this.known.get(key)?.text };
    });
    const measured = reports.filter(({ channel }) => !METADATA_ROLES.includes(channel.role));
    const areUnchangedValuesCached = device.isZigbee && measured.some(({ isChanged }) => isChanged);

    for (const { report, key, isChanged } of reports) {
      // `isOld` marks a value of unknown age, such as one from a retained message.
      const { text, atMs, isOld } = report;
      if (!isChanged && (areUnchangedValuesCached || isOld)) continue;
      this.known.set(key, { text, atMs: isOld ? undefined : atMs });
    }

    // Forget channels that no longer exist, so that changing announcements can't fill the memory.
    if (this.known.size <= device.channels.length) return;
    const keys = new Set(device.channels.map(keyOf));
    this.known = new Map([...this.known].filter(([key]) => keys.has(key)));
  }

  /** Returns the monotonic time of the measurement, or undefined for a retained or cached value. */
  measuredAtMs(channel: Channel): Millis | undefined {
    return this.known.get(keyOf(channel))?.atMs;
  }
}

const keyOf = oncePer(({ role, entity }: Channel) => `${role} ${entity}`);
