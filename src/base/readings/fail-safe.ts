// Describes an actuator's behaviour when all Pis fail. Ideally, it returns to its safe state, which
// is off unless its `safe` setting is "on".
//
// Every platform (type of device) declares this as data, so that the Pis and the dashboard's forms
// come to the same conclusion about a device's settings.

import { splitAddress } from "../id.ts";
import type { Values } from "../settings/values.ts";

/** The mechanism that takes over when all Pis fail. */
export type FailSafe = DeviceFailSafe & {
  /** Set if the MQTT broker switches a heater off that has no timer. */
  readonly last_will?: true;
};

type DeviceFailSafe =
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

/** Whether the MQTT broker keeps running when all Pis fail. Only then can it publish a last will. */
export type BrokerPlace = "separate" | "may-be-on-pi";

/**
 * A broker only counts as separate if its URL has an IP address that no Pi has, because a host name
 * could belong to a Pi.
 */
export function locateBroker(
  url: string,
  pis: readonly { readonly addresses: readonly string[] }[],
): BrokerPlace {
  const host = /^\w+:\/\/(\d+(?:\.\d+){3})(?:[:/]|$)/.exec(url)?.[1];
  if (host === undefined || host.startsWith("127.")) return "may-be-on-pi";

  const hosts = pis.flatMap(({ addresses }) => addresses.map((one) => splitAddress(one)?.host));
  return hosts.includes(host) ? "may-be-on-pi" : "separate";
}

/** Whether a device is a heater that has to switch off when no Pi controls it. */
export function mustStopAlone({
  kind,
  safe,
}: {
  readonly kind?: unknown;
  readonly safe?: unknown;
}): boolean {
  return kind === "heating" && safe !== "on";
}

/** Whether a device reaches its safe state without a Pi. The settings may be incomplete. */
export function failsSafely(failSafe: FailSafe, settings: Values, broker: BrokerPlace): boolean {
  if (failSafe.last_will && broker === "separate" && mustStopAlone(settings)) return true;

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
export function mayKeepHeating(
  failSafe: FailSafe | undefined,
  settings: Values,
  broker: BrokerPlace,
): boolean {
  if (failSafe === undefined || settings.kind !== "heating") return false;
  return failSafe.type !== "thermostat" && !failsSafely(failSafe, settings, broker);
}
