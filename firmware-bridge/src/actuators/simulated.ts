// The driver for the `simulated_switch` platform, which needs no hardware.

import type { Switched } from "#base/readings/actuator";
import type { ActuatorDriver } from "./driver.ts";

/** Creates an actuator that starts in `state`, and obeys every command in memory. */
export function simulatedActuator(state: Switched): ActuatorDriver {
  return {
    hasTimer: false,
    read: async () => ({ state }),
    switch: async (wanted) => {
      state = wanted;
    },
    close: async () => {},
  };
}
