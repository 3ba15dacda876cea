// Describes an actuator's behaviour when all Pis fail. Ideally, it returns to its safe state, which
// is off unless its `safe` setting is "on".
//
// Every platform (type of device) declares this as data, so that the Pis and the dashboard's forms
// come to the same conclusion about a device's settings.

import type { Values } from "../settings/values.ts";

/** The mechanism that takes over when all Pis fail. */
export type FailSafe =
  | { readonly type: (typeof PLAIN_FAIL_SAFES)[number] }
  /**
   * The user configures the commands that switch the device, and can make them set its timer. `on`
   * and `off` are the names of the settings that hold those two commands.
   */
  | { readonly type: "command-timer"; readonly on: string; readonly off: string };

export const PLAIN_FAIL_SAFES = [
  // The device is driven by its Pi, and falls to its safe state when that Pi stops.
  "wiring",
  // The Pis keep renewing a timer in the device, which can switch it either on or off.
  "timer",
  // The same, but the timer can only switch the device off.
  "off-timer",
  // The device keeps its last setpoint, using its own thermometer.
  "thermostat",
  "none",
] as const;

/** A placeholder in a configured command, for the time after which the device must switch back. */
export const SECONDS_PLACEHOLDER = "{seconds}";

/** Whether a command tells the device when to return to its safe state. */
export function hasSeconds(command: string): boolean {
  return command.includes(SECONDS_PLACEHOLDER);
}

/** Whether a device reaches its safe state without a Pi. The settings may be incomplete. */
export function failsSafely(failSafe: FailSafe, settings: Values): boolean {
  switch (failSafe.type) {
    case "wiring":
    case "timer":
      return true;
    case "off-timer":
      return settings.safe !== "on";
    case "command-timer": {
      // The command that leaves the safe state is the one that must set the timer.
      const commandSetting = settings.safe === "on" ? failSafe.off : failSafe.on;
      return hasSeconds(String(settings[commandSetting]));
    }
    case "thermostat":
    case "none":
      return false;
  }
}

/** Whether a device is a heater that nothing would stop or regulate if all Pis failed. */
export function mayKeepHeating(failSafe: FailSafe | undefined, settings: Values): boolean {
  if (failSafe === undefined || settings.kind !== "heating") return false;
  return failSafe.type !== "thermostat" && !failsSafely(failSafe, settings);
}
