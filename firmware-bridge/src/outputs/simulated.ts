import type { Switched } from "#base/readings/output";
import type { OutputDriver } from "./driver.ts";

/** A device that always follows, and switches nothing. */
export function simulatedOutput(state: Switched): OutputDriver {
  return {
    hasTimer: false,
    read: async () => ({ state }),
    switch: async (wanted) => {
      state = wanted;
    },
    close: async () => {},
  };
}
