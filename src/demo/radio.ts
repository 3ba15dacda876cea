// A fake Bluetooth radio for the demo's Pis. It receives BTHome advertisements from the office's
// window contacts, and from three sensors that visitors can discover and add.

import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { Radio } from "#firmware-bridge/bluetooth/radio";
import type { NetworkPlan } from "./network.ts";
import { OFFICES } from "./offices/sizes.ts";

const BTHOME_SERVICE = 0xfcd2;
/** The first byte of an advertisement, which stands for BTHome version 2 without encryption. */
const BTHOME_HEADER = 0x40;
const SIGNAL_DBM = { sameRoom: -55, otherRoom: -80 };

// After the header come the measurements, which BTHome calls objects. Each is an ID followed by its
// value, with the low byte first.
const battery = (percent: number) => [0x01, percent];
const humidity = (percent: number) => [0x2e, percent];
const temperature = (tenthsDegC: number) => [0x45, tenthsDegC & 0xff, tenthsDegC >> 8];
const co2 = (ppm: number) => [0x12, ppm & 0xff, ppm >> 8];
const WINDOW_CLOSED = [0x2d, 0];

const climate = (tenthsDegC: number) => [
  ...battery(90),
  ...humidity(45),
  ...temperature(tenthsDegC),
];

/** `drift` moves slowly between -5 and 5, so that the readings change. */
const NEW_SENSORS = [
  {
    room: "open-space",
    address: "00:00:5e:00:53:a1",
    objects: (drift: number) => [...climate(224 + drift), ...co2(612 + 10 * drift)],
  },
  { room: "lab", address: "00:00:5e:00:53:a2", objects: (drift: number) => climate(196 + drift) },
  { room: "", address: "00:00:5e:00:53:a3", objects: (drift: number) => climate(208 - drift) },
];

/** Creates the radio of the Pi in `room`. Sensors in that room have a stronger signal. */
export function demoRadio(room: string, { recording, size }: NetworkPlan): Radio {
  const windows = OFFICES[size].rooms.flatMap(({ key, window }) => {
    if (window === undefined) return [];
    return {
      room: key,
      address: window.mac,
      objects: () => [...battery(window.battery), ...WINDOW_CLOSED],
    };
  });

  return {
    scanActively: () => {},
    listen(listener) {
      // A recorded office has only the sensors of its file.
      if (recording !== undefined) return () => {};

      const timer = setInterval(() => {
        const drift = Math.round(5 * Math.sin(Date.now() / MINUTE_MS));
        for (const { address, objects, room: sensorRoom } of [...windows, ...NEW_SENSORS]) {
          const serviceData = new Map([
            [BTHOME_SERVICE, Uint8Array.of(BTHOME_HEADER, ...objects(drift))],
          ]);
          const signal = sensorRoom === room ? SIGNAL_DBM.sameRoom : SIGNAL_DBM.otherRoom;
          listener.hear({ address, signal, serviceData, manufacturerData: new Map() });
        }
      }, 2 * SECOND_MS);
      return () => clearInterval(timer);
    },
  };
}
