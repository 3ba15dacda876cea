// A script sends its readings to the office's name, so any Pi may get them. That Pi opens the
// sensor too, and reports the values itself. A Pi drops a value of which another has a newer one.

import type { Service } from "#base/service";
import { isCalled } from "#base/text/readable-id";
import { SECOND_MS } from "#base/time/time";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import { type Device, isPushed, officeDevices, pushedPis } from "../devices/devices.ts";
import type { Devices } from "../devices/served-devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import {
  lastReadings,
  readingsIn,
  type StoredReading,
  toSample,
  writtenAt,
} from "../devices/stored-readings.ts";
import { pushedTable, sampleTable } from "../devices/tables.ts";
import type { Sensors } from "./sensors.ts";

/** Lets this Pi serve the push sensors of other Pis, while it has their newest values. */
export class PushedSensors implements Service {
  constructor(
    private readonly devices: Devices,
    private readonly sensors: Sensors,
  ) {}

  start(): void {
    const { mesh, self } = this.devices.context;
    mesh.onEntries((entries) => {
      for (const entry of entries) {
        const sensor = entry.origin === self ? undefined : sampleTable.read(entry)?.key;
        if (sensor !== undefined) this.dropOvertaken(sensor);
      }
    });
    this.devices.every(SECOND_MS, () => this.tidy());
  }

  /** All push sensors of the office. */
  all(): readonly Device[] {
    return [...officeDevices(this.devices.context.replica).values()].filter(isPushed);
  }

  /** The push sensor with this id, or else the only one with this name on this Pi or anywhere. */
  find(idOrName: string): Device | undefined {
    const { replica, self } = this.devices.context;
    const withId = officeDevices(replica).get(idOrName);
    if (isPushed(withId)) return withId;

    const named = this.all().filter(({ name }) => isCalled(name, idOrName));
    const own = named.filter(({ pi }) => pi === self);
    return [own, named].find((candidates) => candidates.length === 1)?.[0];
  }

  /** Resolves when this Pi can take the readings of these sensors. */
  async open(ids: readonly string[]): Promise<void> {
    const { context } = this.devices;
    for (const id of ids) {
      const pi = officeDevices(context.replica).get(id)?.pi;
      if (pi === context.self || pushedTable.get(context.replica, context.self, id)) continue;
      pushedTable.set(context, id, { isPushed: 1 });
    }

    this.devices.poll();
    await this.sensors.settled();
  }

  /** Covers values that arrived while this Pi was off, and sensors that were removed. */
  private tidy(): void {
    const { context } = this.devices;
    const own = context.replica.state(context.self);
    if (pushedPis(context.replica).size === 0) return;

    for (const { key } of sampleTable.rowsIn(own)) this.dropOvertaken(key);
    for (const { key: id } of pushedTable.rowsIn(own)) {
      if (!isPushed(officeDevices(context.replica).get(id))) pushedTable.delete(context, id);
    }
  }

  /** Otherwise an outdated value would count again when the Pi with the newer one dies. */
  private dropOvertaken(sensor: string): void {
    const { context } = this.devices;
    const { replica, self } = context;
    const own = sampleTable.row(replica, self, sensor);
    const device = own && officeDevices(replica).get(deviceOfSensor(sensor));
    if (own === undefined || device === undefined || !isPushed(device)) return;

    const candidates = [device.pi, ...(pushedPis(replica).get(device.id) ?? [])];
    const rows = candidates
      .filter((pi) => pi !== self)
      .flatMap((pi) => sampleTable.row(replica, pi, sensor) ?? []);
    const overtaken: StoredReading["kind"][] = [];
    for (const reading of readingsIn(own.entry)) {
      const { kind } = reading;
      const younger = rows.filter((row) => isYounger(row, own, reading));
      // The script's next value is then news, even if it is the same as the last one here.
      if (younger.length > 0) this.sensors.pushSensor(device.id)?.forget({ sensor, kind });
      if (younger.some(({ entry }) => hasLaterTime(entry, own.entry, reading)))
        overtaken.push(kind);
    }
    if (overtaken.length === 0) return;

    const kept = lastReadings(context, sensor).filter(({ kind }) => !overtaken.includes(kind));
    if (kept.length > 0) sampleTable.set(context, sensor, toSample(kept));
    else sampleTable.delete(context, sensor);
  }
}

/**
 * Compares ages, which no wrong clock changes. A partition makes the other one seem younger. A
 * reading from before a restart has no known age, and counts as the older one.
 */
function isYounger(other: HeldEntry, own: HeldEntry, reading: StoredReading): boolean {
  const conflicting = readingsIn(other.entry).find(({ kind }) => kind === reading.kind);
  if (conflicting === undefined || conflicting.restored === 1) return false;
  return reading.restored === 1 || other.heardMs - conflicting.ageMs >= own.heardMs - reading.ageMs;
}

/** Compares wall clocks. All Pis get the same order, so two never both drop their readings. */
function hasLaterTime(other: Entry, own: Entry, reading: StoredReading): boolean {
  const conflicting = readingsIn(other).find(({ kind }) => kind === reading.kind);
  if (conflicting === undefined) return false;

  const leadMs = writtenAt(other, conflicting) - writtenAt(own, reading);
  return leadMs > 0 || (leadMs === 0 && other.origin < own.origin);
}
