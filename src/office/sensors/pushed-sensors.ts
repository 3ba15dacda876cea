// Lets any Pi accept readings for any push sensor, which is a sensor that a script sends readings
// for.
//
// The script uses the office's shared address, so its readings may arrive at a Pi other than the
// sensor's own. That Pi notes the sensor in `pushedTable`, opens it too, and publishes the readings
// in its own row of `sampleTable`. It deletes a reading as soon as another Pi has a newer one.
//
// A push sensor is configured as a `Device`. Its readings are stored under sensor keys, which are
// the device's ID, such as `desk`, or the ID and a part, such as `desk.left`.

import { isAlarmKind } from "#base/readings/kind";
import { ok, type Result } from "#base/result";
import type { Service, WriteRefusal } from "#base/service";
import { findNamed, matchNamed } from "#base/text/find-named";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import { type Device, isPushed, officeDevices, pushedPis } from "../devices/devices.ts";
import { listNamedDevices } from "../devices/find-device.ts";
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
import { hasLatestLeakState } from "./leak-states.ts";
import type { Sensors } from "./sensors.ts";

export class PushedSensors implements Service {
  constructor(
    private readonly devices: Devices,
    private readonly sensors: Sensors,
  ) {}

  start(): void {
    const { mesh, self } = this.devices.context;
    mesh.onEntries((entries) => {
      for (const entry of entries) {
        const sensorKey = entry.origin === self ? undefined : sampleTable.read(entry)?.key;
        if (sensorKey !== undefined) this.dropSuperseded(sensorKey);
      }
    });
    this.devices.every(SECOND_MS, () => this.tidy());
  }

  /**
   * Finds a push sensor by its ID or name. Among several with the name, it prefers the only one in
   * `room`, and then the only one on this Pi. An error can name other sensors.
   */
  find(idOrName: string, room?: string): Result<Device, WriteRefusal> {
    const { replica, self } = this.devices.context;
    const withId = officeDevices(replica).get(idOrName);
    if (withId && isPushed(withId)) return ok(withId);

    const all = this.list();
    const named = matchNamed(all, idOrName);
    const nearby = [
      named.filter((sensor) => sensor.room === room),
      named.filter(({ pi }) => pi === self),
    ];
    return findNamed(nearby.find(({ length }) => length === 1) ?? all, idOrName, "push sensor");
  }

  /** Returns the push sensor with this ID, or else all those with this name. */
  match(idOrName: string): readonly Device[] {
    const withId = officeDevices(this.devices.context.replica).get(idOrName);
    return withId && isPushed(withId) ? [withId] : matchNamed(this.list(), idOrName);
  }

  private list() {
    return listNamedDevices(this.devices.context.replica).filter((device) => isPushed(device));
  }

  /** Opens these sensors on this Pi, and resolves when it can accept their readings. */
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

  /** Deletes readings that were superseded while this Pi was off, and rows of removed sensors. */
  private tidy(): void {
    const { context } = this.devices;
    const ownState = context.replica.state(context.self);
    // `pushedPis` maps sensors to the additional Pis that have accepted readings for them.
    if (pushedPis(context.replica).size === 0) return;

    for (const { key } of sampleTable.rowsIn(ownState)) this.dropSuperseded(key);
    for (const { key: id } of pushedTable.rowsIn(ownState)) {
      if (!isPushed(officeDevices(context.replica).get(id))) pushedTable.delete(context, id);
    }
  }

  /**
   * Deletes this Pi's readings for which another Pi has newer ones. Otherwise, an outdated reading
   * would be used again if that Pi went offline.
   *
   * The other reading must pass two comparisons, by age and by timestamp. A network partition can
   * distort the age, and a wrong clock the timestamp.
   */
  private dropSuperseded(sensorKey: string): void {
    const { context } = this.devices;
    const { replica, self } = context;
    const ownRow = sampleTable.row(replica, self, sensorKey);
    const device = ownRow && officeDevices(replica).get(deviceOfSensor(sensorKey));
    if (ownRow === undefined || device === undefined || !isPushed(device)) return;

    const acceptingPis = [device.pi, ...(pushedPis(replica).get(device.id) ?? [])];
    const otherRows = acceptingPis
      .filter((pi) => pi !== self)
      .flatMap((pi) => sampleTable.row(replica, pi, sensorKey) ?? []);

    const superseded: StoredReading["kind"][] = [];
    for (const reading of readingsIn(ownRow.entry)) {
      const { kind } = reading;
      if (isAlarmKind(kind) && hasLatestLeakState(context, sensorKey)) continue;

      const recentRows = otherRows.filter((row) => isAsRecentByAge(row, ownRow, reading));
      // Forget the last value, so that the script's next one is published even if it is the same.
      if (isAlarmKind(kind) || recentRows.length > 0)
        this.sensors.pushSensor(device.id)?.forget({ sensor: sensorKey, kind });
      if (recentRows.some(({ entry }) => isNewerByTimestamp(entry, ownRow.entry, reading)))
        superseded.push(kind);
    }
    if (superseded.length === 0) return;

    const remaining = lastReadings(context, sensorKey).filter(
      ({ kind }) => !superseded.includes(kind),
    );
    if (remaining.length > 0) sampleTable.set(context, sensorKey, toSample(remaining));
    else sampleTable.delete(context, sensorKey);
  }
}

/**
 * Whether another Pi's reading is at least as recent as ours, judging by their ages. A reading from
 * before a restart (`restored`) has no known age, and counts as the older one.
 */
function isAsRecentByAge(other: HeldEntry, ownRow: HeldEntry, reading: StoredReading): boolean {
  const otherReading = readingsIn(other.entry).find(({ kind }) => kind === reading.kind);
  if (otherReading === undefined || otherReading.restored === 1) return false;
  if (reading.restored === 1) return true;
  return takenAtMs(other, otherReading) >= takenAtMs(ownRow, reading);
}

/**
 * Estimates when a reading was taken, on our monotonic clock. `heardMs` is when its row arrived
 * here, so a delayed row seems too new.
 */
function takenAtMs(row: HeldEntry, reading: StoredReading): Millis {
  return row.heardMs - reading.ageMs;
}

/**
 * Whether another Pi's reading is newer by its timestamp. In a tie, the Pi with the lower ID wins.
 * All Pis agree on this order, so two Pis never both delete their readings.
 */
function isNewerByTimestamp(other: Entry, ownEntry: Entry, reading: StoredReading): boolean {
  const otherReading = readingsIn(other).find(({ kind }) => kind === reading.kind);
  if (otherReading === undefined) return false;

  const leadMs = writtenAt(other, otherReading) - writtenAt(ownEntry, reading);
  return leadMs > 0 || (leadMs === 0 && other.origin < ownEntry.origin);
}
