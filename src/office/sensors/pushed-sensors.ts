// Lets any Pi accept readings for any push sensor, which is a sensor that a script sends readings
// for.
//
// The script uses the office's shared address, so its readings may arrive at a Pi other than the
// sensor's own. That Pi notes the sensor in `pushedTable`, opens it too, and publishes the readings
// in its own row of `sampleTable`. `pushed-order.ts` decides which Pi's reading is the newest.
//
// A push sensor is configured as a `Device`. Its readings are stored under sensor keys, which are
// the device's ID, such as `desk`, or the ID and a part, such as `desk.left`.

import { ok, type Result } from "#base/result";
import type { Service, WriteRefusal } from "#base/service";
import { findNamed, matchNamed } from "#base/text/find-named";
import { SECOND_MS } from "#base/time/time";
import { type Device, isPushed, officeDevices } from "../devices/devices.ts";
import { listNamedDevices } from "../devices/find-device.ts";
import type { Devices } from "../devices/served-devices.ts";
import { pushedTable, sampleTable } from "../devices/tables.ts";
import { PushedOrder } from "./pushed-order.ts";
import type { Sensors } from "./sensors.ts";

export class PushedSensors implements Service {
  private readonly order: PushedOrder;
  private readonly devices: Devices;
  private readonly sensors: Sensors;

  constructor(devices: Devices, sensors: Sensors) {
    this.devices = devices;
    this.sensors = sensors;
    this.order = new PushedOrder(devices.context, sensors);
  }

  start(): void {
    const { mesh, self } = this.devices.context;
    mesh.onEntries((entries) => {
      for (const entry of entries) {
        const sensorKey = entry.origin === self ? undefined : sampleTable.read(entry)?.key;
        if (sensorKey !== undefined) this.order.check(sensorKey);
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

  /** Deletes replaced readings, and the rows of removed sensors. */
  private tidy(): void {
    const { context } = this.devices;
    this.order.checkAll();
    for (const { key: id } of pushedTable.rowsIn(context.replica.state(context.self))) {
      if (!isPushed(officeDevices(context.replica).get(id))) pushedTable.delete(context, id);
    }
  }
}
