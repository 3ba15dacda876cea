// Lists the sensors that the user can choose from in the rule editor.

import { useMemo } from "preact/hooks";
import type { DeviceDocument } from "#office/devices/schemas";
import type { ReadingDocument } from "#office/rooms/schemas";
import { joinReads, useRead } from "../connection/use-read.ts";
import type { DeviceNames } from "./sentence.ts";

/** One kind of reading of one sensor, which a rule can watch. */
export interface RuleSensor extends ReadingDocument {
  /** The value for the rule's field `sensor`, which is `ID` or `ID.PART`. */
  readonly key: string;
  readonly name: string;
}

/** Loads all sensors that have a reading, including those that don't count for their room. */
export function useSensors() {
  const read = joinReads(
    useRead<ReadingDocument[]>("/v1/readings"),
    useRead<DeviceDocument[]>("/v1/devices"),
  );
  const [readings, devices] = read.data ?? [];

  const names: DeviceNames = useMemo(
    () => devices && new Map(devices.map(({ id, name }) => [id, name])),
    [devices],
  );
  const sensors = useMemo((): readonly RuleSensor[] => {
    return (readings ?? []).map((reading) => {
      const { device, channel, kind } = reading;
      const name = names?.get(device) ?? device;
      if (channel === kind) return { ...reading, key: device, name };

      // A channel such as "desk.temperature" belongs to the part "desk" of its device.
      const part = channel.slice(0, channel.lastIndexOf("."));
      return { ...reading, key: `${device}.${part}`, name: `${name} (${part})` };
    });
  }, [readings, names]);
  return { sensors, deviceNames: names, read };
}
