// Says which physical relay, valve or air conditioner an actuator's settings refer to. The answer
// is a list of names, and two actuators are the same hardware if they have a name in common. Each
// platform in `catalogue.ts` chooses one of these functions.

import { parseMac } from "#base/mac";
import { hasSeconds } from "#base/readings/fail-safe";
import { bareAddress } from "./shelly-address.ts";
import { hasPasswordPlaceholder } from "./url-password.ts";

interface PlugSettings {
  readonly address: string;
  readonly mac?: string | undefined;
  readonly channel: number;
}

/** A plug is named by its MAC address if that is known, because its IP address can change. */
export function namePlug({ address, mac = "", channel }: PlugSettings): readonly [string] {
  return [`relay ${channel} of ${parseMac(mac) ?? bareAddress(address).toLowerCase()}`];
}

/**
 * Names a device by each of its URLs, so that it stays the same device when one of them is edited.
 * Its login and its timer don't say which device it is, so they are left out.
 */
export function nameUrls(urls: readonly string[]): readonly string[] {
  return urls.map((text) => {
    const { hostname, port, pathname, searchParams } = new URL(text);
    const query = [...searchParams]
      .filter(([, value]) => !hasSeconds(value) && !hasPasswordPlaceholder(value))
      .map(([name, value]) => `${name}=${value}`);
    return `${hostname}:${port}${pathname}?${query.sort().join("&")}`;
  });
}

/**
 * Names a device by each of its commands. The topic or the transmitter alone isn't enough, because
 * several devices can share it. The timer is left out, because it moves to the other command when
 * the safe state changes.
 */
export function nameCommands(channel: string, commands: readonly string[]): readonly string[] {
  return commands.map((command) => {
    const parts = command.toLowerCase().split(/[,;&]/);
    const untimed = parts.filter((part) => !hasSeconds(part)).join() || parts.join();
    return `${channel} ${untimed.replace(/\{seconds\}|[\s{}]/g, "")}`;
  });
}
