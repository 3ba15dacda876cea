import { isSlowKind, type Kind } from "#base/readings/kind";
import type { Passage } from "#base/readings/passage";
import type { Reading } from "#base/readings/reading";
import type { Service } from "#base/service";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Sensor } from "#firmware-bridge/sensors/sensor";
import type { NodeContext } from "#mesh/node-context";
import {
  isHeardByRadio,
  isWirelessSensor,
  officeDevices,
  wasEverAdopted,
} from "../devices/devices.ts";
import type { Devices } from "../devices/served-devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import type { StoredReading } from "../devices/stored-readings.ts";
import { lastReadings, storedReading, writeReadings } from "../devices/stored-readings.ts";
import { sampleTable } from "../devices/tables.ts";
import { hasLatestLeakState, stampLeakState } from "./leak-states.ts";
import type { Sensors } from "./sensors.ts";
import { WirelessPublisher } from "./wireless/publisher.ts";

/**
 * How long a value that changes slowly waits for those of the other sensors. Each message costs
 * every node of the office more than the values in it. Nobody notices the delay.
 */
const HOLD_MS = 250;
/** From this many nodes on, receiving readings is most of a node's work. */
const LARGE_OFFICE_MIN = 50;

/**
 * How long slow values wait, in ms. In a large office they wait for the next full second: the other
 * nodes then receive those of all Pis together, and wake up less often. A wrong clock only loses
 * this saving.
 */
export function holdMs(nodes: number, wallMs: Millis): Millis {
  return nodes < LARGE_OFFICE_MIN ? HOLD_MS : SECOND_MS - (Math.abs(wallMs) % SECOND_MS);
}

/** A door counter reports the people in its room in place of its own value. */
interface Doors {
  shown(reading: Reading): number;
  count(passage: Passage): void;
}

/** Writes the readings of this node's sensors to the replica. */
export class ReadingPublisher implements Service {
  /** The room that each device's last readings are in. */
  private readonly rooms = new Map<string, string>();
  /** When the last motion of each sensor ended, monotonic. Infinity while it lasts. */
  private readonly motionEndMs = new Map<string, Millis>();
  /** Readings to write, by sensor and kind. */
  private due = new Map<string, Map<Kind, StoredReading>>();
  private cancelHold: (() => void) | undefined;
  private readonly wireless: WirelessPublisher;

  constructor(
    private readonly context: NodeContext,
    private readonly devices: Devices,
    private readonly sensors: Sensors,
    private readonly doors: Doors,
  ) {
    this.wireless = new WirelessPublisher(context, devices, sensors);
    sensors.subscribe({
      reading: (reading, sensor) => this.take(reading, sensor),
      passage: (passage) => doors.count(passage),
    });
  }

  start(): void {
    this.wireless.start();
    this.followDevices();
    this.devices.onChange(() => void Promise.resolve().then(() => this.followDevices()));
    this.devices.every(SECOND_MS, () => this.followDevices());
  }

  async stop(): Promise<void> {
    this.wireless.stop();
    await this.sensors.stop();
    this.writeDue();
  }

  private take(reading: Reading, sensor: Sensor): void {
    if (this.wireless.take(reading)) return;
    this.collect(reading, sensor);
    if (canWait(sensor, reading)) this.cancelHold ??= this.hold();
    // A sensor reports its kinds one after another, and they are written together.
    else void Promise.resolve().then(() => this.writeDue());
  }

  /** Writes the readings later. Returns a function that cancels this. */
  private hold(): () => void {
    const { replica, clock, timers } = this.context;
    const nodes = [...replica.origins()].length;
    return timers.set(holdMs(nodes, clock.wallMs()), () => this.writeDue());
  }

  /** Moves the last readings of a device with it, and deletes them if this Pi has it no more. */
  private followDevices(): void {
    const { context, devices, rooms } = this;
    const before = new Map(rooms);
    const all = officeDevices(context.replica);
    rooms.clear();
    for (const { id } of devices.served()) rooms.set(id, devices.roomOf(id));
    for (const { key: sensor } of sampleTable.rowsIn(context.replica.state(context.self))) {
      const id = deviceOfSensor(sensor);
      const room = rooms.get(id);
      if (room === undefined) {
        const isGone = before.has(id) || wasEverAdopted(context.replica, id);
        if (!isGone || isHeardByRadio(all.get(id))) continue;

        const isNeeded = isWirelessSensor(all.get(id)) && hasLatestLeakState(context, sensor);
        if (!isNeeded) sampleTable.delete(context, sensor);
      } else if (room !== (before.get(id) ?? room) && sensor !== `${id}.${before.get(id)}`) {
        // The values of a room that a script named stay in it.
        this.writeDue();
        const left = lastReadings(context, sensor).filter((one) => one.room === before.get(id));
        const moved = left.map((one) => ({ ...one, room }));
        if (moved.length > 0) writeReadings(context, sensor, moved);
      }
    }
  }

  private collect(reading: Reading, { platform }: Sensor): void {
    const { sensor, kind } = reading;
    if (this.due.get(sensor)?.has(kind)) this.writeDue();
    const readings = this.due.get(sensor) ?? new Map<Kind, StoredReading>();
    this.due.set(sensor, readings);
    const shown = { ...reading, value: this.doors.shown(reading) };
    const stored = storedReading(this.context, shown, this.stillMs(reading));
    // A script may send each state to a different Pi.
    const needsOrder = kind === "leak" && platform === "push";
    readings.set(
      kind,
      needsOrder ? { ...stored, changedMs: stampLeakState(this.context, reading) } : stored,
    );
  }

  private writeDue(): void {
    this.cancelHold?.();
    this.cancelHold = undefined;
    const { due } = this;
    this.due = new Map();
    for (const [sensor, readings] of due)
      writeReadings(this.context, sensor, [...readings.values()]);
  }

  /** For a motion sensor that sees none: how long ago it last saw motion, if it ever did. */
  private stillMs({ sensor, kind, value, everyMs }: Reading): Millis | undefined {
    if (kind !== "motion") return undefined;
    const nowMs = this.context.clock.monotonicMs();
    // Motion lasts until the sensor says otherwise, or its value is stale.
    if (value !== 0 && everyMs > 0) this.motionEndMs.set(sensor, Infinity);
    else if (this.motionEndMs.get(sensor) === Infinity) this.motionEndMs.set(sensor, nowMs);
    const endMs = this.motionEndMs.get(sensor);
    return value !== 0 || endMs === undefined ? undefined : Math.floor(nowMs - endMs);
  }
}

/** Not for motion, contacts and stale values, nor for scripts, which may ask for it at once. */
function canWait({ platform }: Sensor, { kind, everyMs }: Reading): boolean {
  return platform !== "push" && isSlowKind(kind) && everyMs > 0;
}
