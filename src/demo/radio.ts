// A fake Bluetooth radio for the demo's Pis. It receives BTHome advertisements from the office's
// window contacts, and from three sensors that visitors can discover and add.

import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { Radio } from "#firmware-bridge/bluetooth/radio";
import type { NetworkPlan } from "./network.ts";
import { OFFICES } from "./offices/sizes.ts";

const BTHOME = 0xfcd2;

/**
 * Each BTHome object is an ID followed by its value. This file uses battery (0x01), humidity
 * (0x2e), temperature in tenths of a °C (0x45), CO₂ (0x12) and window (0x2d).
 */
const climate = (tenths: number) => [0x01, 90, 0x2e, 45, 0x45, tenths, 0];
const NEW_SENSORS = [
  {
    room: "open-space",
    address: "00:00:5e:00:53:a1",
    objects: (drift: number) => [...climate(224 + drift), 0x12, 100 + 10 * drift, 2],
  },
  { room: "lab", address: "00:00:5e:00:53:a2", objects: (drift: number) => climate(196 + drift) },
  { room: "", address: "00:00:5e:00:53:a3", objects: (drift: number) => climate(208 - drift) },
];

/** Creates the radio of the Pi in `room`. Sensors in that room have a stronger signal. */
export function demoRadio(room: string, { recording, size }: NetworkPlan): Radio {
  const windows = OFFICES[size].rooms.flatMap(({ key, window }) => {
    if (window === undefined) return [];
    return { room: key, address: window.mac, objects: () => [0x01, window.battery, 0x2d, 0] };
  });

  return {
    scanActively: () => {},
    listen(listener) {
      // A recorded office has only the sensors of its file.
      if (recording !== undefined) return () => {};

      const timer = setInterval(() => {
        const drift = Math.round(5 * Math.sin(Date.now() / MINUTE_MS));
        for (const { address, objects, room: sensorRoom } of [...windows, ...NEW_SENSORS]) {
          const serviceData = new Map([[BTHOME, Uint8Array.of(0x40, ...objects(drift))]]);
          const signal = sensorRoom === room ? -55 : -80;
          listener.hear({ address, signal, serviceData, manufacturerData: new Map() });
        }
      }, 2 * SECOND_MS);
      return () => clearInterval(timer);
    },
  };
}
