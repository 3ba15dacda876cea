// Replaces a device by its successor. The successor gets the old device's users and its role, which
// is what the device is for. It keeps its own name, hardware settings and calibration.

import type { Change } from "#base/change";
import { refusal } from "#base/problems/refusals";
import { Refused } from "#feature/operation";
import type { Requirement, User } from "#feature/reference";
import { parseDevice, roleSettingsOf } from "#firmware-bridge/catalogue";
import { inheritWatts } from "../devices/appliance-watts.ts";
import type { Device } from "../devices/devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import type { StoredDeviceSettings } from "../devices/stored-settings.ts";
import { deviceTable } from "../devices/tables.ts";
import { listUsers } from "./declared.ts";
import type { Layout, OfficeLayout } from "./layout.ts";
import { namesDevice } from "./requirements.ts";

interface Replacement {
  readonly changes: readonly Change[];
  /** The users that the changes point at the successor, with the needs that they then have. */
  readonly redirected: readonly User[];
}

/** Throws `Refused` with 422 if the successor can't do the old device's job. */
export function planReplacement(old: Device, successor: Device, layout: OfficeLayout): Replacement {
  if (old.id === successor.id) throw new Refused(422, refusal("device-own-successor"));

  const { context, now } = layout;
  const settings = inheritRole(old, successor, now);
  const parsed = parseDevice(successor.id, settings);
  if (!parsed.ok || parsed.value.role !== old.role) {
    throw new Refused(422, refusal("successor-unsuitable", { old: old.name, new: successor.name }));
  }

  const translate = (key: string) => translateSensorKey(key, old, successor, now);
  const users = listUsers(context, "all").filter((user) => namesDevice(user, old.id));
  const changes = [
    deviceTable.change(successor.id, settings),
    ...inheritWatts(context.replica, old, successor),
    ...users.flatMap((user) => user.redirect?.(translate) ?? []),
    // The removal comes last, so that the request can be repeated after a crash.
    deviceTable.change(old.id),
  ];
  const follow = (key: string | undefined) =>
    key !== undefined && deviceOfSensor(key) === old.id ? translate(key) : key;
  const redirected = users.map((user) => ({
    ...user,
    needs: user.needs.map((need) => redirectNeed(need, follow)),
  }));
  return { changes, redirected };
}

function redirectNeed(
  need: Requirement,
  follow: (key: string | undefined) => string | undefined,
): Requirement {
  if (need.type === "switch") return { ...need, device: follow(need.device) };
  if (need.type !== "reading") return need;
  return { ...need, sensor: follow(need.sensor), near: follow(need.near) };
}

function inheritRole(old: Device, successor: Device, now: Layout): StoredDeviceSettings {
  const offered = roleSettingsOf(successor.config.platform);
  const own = Object.entries(successor.settings).filter(([name]) => !offered.includes(name));

  // A setting that the successor lacks, such as a valve's run time, is dropped. Shared rooms aren't,
  // so that a device that can't serve them is refused.
  const role = Object.entries(old.settings).filter(
    ([name]) =>
      roleSettingsOf(old.config.platform).includes(name) &&
      [...offered, "for_rooms"].includes(name),
  );
  // The old device's use may be its platform's default, which isn't stored.
  const use = old.role === "actuator" && { kind: old.config.kind };

  const room = now.deviceById.get(old.id)?.room;
  const isInRoomOfPi = old.room === undefined && now.deviceById.get(successor.id)?.room === room;
  const place = room && !isInRoomOfPi && { room };
  return { ...Object.fromEntries([...own, ...role]), ...use, ...place } as StoredDeviceSettings;
}

/**
 * Returns the successor's key for one of the old device's sensors. `OLD.PROBE` becomes `NEW.PROBE`
 * if the successor has such a probe, or can be expected to. Otherwise, the whole successor is meant.
 */
function translateSensorKey(key: string, old: Device, successor: Device, now: Layout): string {
  const translated = successor.id + key.slice(deviceOfSensor(key).length);
  const hasProbe =
    now.channelsByDevice.get(successor.id)?.some(({ sensor }) => sensor === translated) ??
    old.config.platform === successor.config.platform;
  return hasProbe ? translated : successor.id;
}
