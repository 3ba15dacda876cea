// An index of which sensors have readings in which rooms, and of whether those readings have
// changed. A "sample" is the set of one sensor's latest readings in a replicated entry.
//
// The readings themselves stay encoded in their entries. A Pi therefore keeps no objects for
// readings that nobody asks for, and reading one room only decodes that room's entries.

import { isHistoryKind, type Kind } from "#base/readings/kind";
import { isSameList } from "#base/same-list";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { HeldEntry, OriginState } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { type Device, isWirelessSensor, officeDevices } from "./devices.ts";
import { deviceOfSensor } from "./shared/device-id.ts";
import { type StoredSample, sampleRows, samplesIn, writtenAt } from "./stored-readings.ts";
import { sharedSamplesTable } from "./tables.ts";

/** One kind of reading from a sensor, and the room that its Pi has stored with it. */
interface StoredChannel {
  readonly kind: Kind;
  readonly room: string;
}

/** Points to one sensor's sample. The object is reused when a newer entry replaces the old one. */
export interface IndexedSample {
  readonly node: OriginState;
  readonly sensor: string;
  readonly deviceId: string;
  /** The position of the sample in its entry. */
  readonly position: number;
  readonly channels: readonly StoredChannel[];
  /** The entry that contains the sample, with the time at which this Pi received it. */
  held: HeldEntry;
  /** Increases whenever the readings change. */
  version: number;
  /**
   * The sums of the times at which the readings were taken. They serve as a checksum: if a sum
   * changes, some reading is new. The first is on the writer's wall clock, and the second on this
   * Pi's monotonic clock.
   */
  writtenSumMs: Millis;
  measuredSumMs: Millis;
}

interface IndexedNode {
  readonly revision: number;
  /** The samples by the keys of their entries. */
  readonly entries: ReadonlyMap<string, readonly IndexedSample[]>;
}

/**
 * All samples, in the replica's order. Adding, moving or removing a sample creates a new layout.
 */
export interface SampleLayout {
  readonly all: readonly IndexedSample[];
  readonly byRoom: ReadonlyMap<string, readonly IndexedSample[]>;
  readonly devices: ReadonlyMap<string, Device>;
}

/** Rounding and network delays move the time of an unchanged reading by less than this. */
const SAME_TIME_MS = SECOND_MS;

export class SampleIndex {
  private readonly nodes = new Map<OriginState, IndexedNode>();
  private cached: SampleLayout | undefined;
  private readonly replica: Replica;

  constructor(replica: Replica) {
    this.replica = replica;
  }

  /** Brings the index up to date, and returns the current samples. */
  layout(): SampleLayout {
    const { replica, nodes } = this;
    // Forget the nodes whose state the replica has deleted or replaced.
    for (const node of nodes.keys()) {
      if (replica.state(node.origin) === node) continue;
      nodes.delete(node);
      this.cached = undefined;
    }
    for (const node of replica.origins()) this.update(node);

    const devices = officeDevices(replica);
    if (this.cached?.devices !== devices) this.cached = this.buildLayout(devices);
    return this.cached;
  }

  /**
   * Reads the new entries of a node. `layout` does this too, but calling it as soon as they arrive
   * is cheaper, because they are decoded at that moment anyway.
   */
  update(node: OriginState): void {
    const known = this.nodes.get(node);
    if (known?.revision === node.revision) return;

    const entries = new Map<string, readonly IndexedSample[]>();
    for (const held of sampleRows(node)) {
      const { key } = held.entry;
      entries.set(key, this.indexEntry(node, held, known?.entries.get(key) ?? []));
    }

    const oldKeys = [...(known?.entries.keys() ?? [])];
    if (oldKeys.some((key) => !entries.has(key))) this.cached = undefined;
    this.nodes.set(node, { revision: node.revision, entries });
  }

  /**
   * Returns an entry's samples. It discards the cached layout if their sensors or channels changed.
   */
  private indexEntry(node: OriginState, held: HeldEntry, before: readonly IndexedSample[]) {
    if (before[0]?.held.entry === held.entry) return before;

    const samples = samplesIn(held.entry).map((stored, position) => {
      const known = before[position];
      const isSameSensor = known?.sensor === stored.sensor && hasChannels(stored, known.channels);
      const sample = isSameSensor ? known : newSample(node, held, stored, position);
      noteReadings(sample, held, stored);
      return sample;
    });

    if (isSameList(samples, before)) return before;

    this.cached = undefined;
    return samples;
  }

  private buildLayout(devices: ReadonlyMap<string, Device>): SampleLayout {
    const all = [...this.replica.origins()].flatMap((node) =>
      [...(this.nodes.get(node)?.entries.values() ?? [])].flat(),
    );

    const byRoom = new Map<string, IndexedSample[]>();
    for (const sample of all) {
      const device = devices.get(sample.deviceId);
      // Some kinds are only recorded in the history, and never shown for a room.
      const shown = sample.channels.filter(({ kind }) => !isHistoryKind(kind));
      for (const room of new Set(shown.map((channel) => roomOfReading(channel, device)))) {
        byRoom.getOrInsertComputed(room, () => []).push(sample);
      }
    }
    return { all, byRoom, devices };
  }
}

/** Decodes the readings of a sample. */
export function decodeSample({ held, position, sensor }: IndexedSample): StoredSample {
  return samplesIn(held.entry)[position] ?? { sensor, readings: [] };
}

/**
 * Returns the room in which a reading counts. When a wireless sensor is moved, its readings move
 * immediately, even before its Pi has written a value for the new room.
 */
export function roomOfReading({ room }: StoredChannel, device: Device | undefined): string {
  return device?.room && device.room !== room && isWirelessSensor(device) ? device.room : room;
}

function newSample(
  node: OriginState,
  held: HeldEntry,
  { sensor, readings }: StoredSample,
  position: number,
): IndexedSample {
  return {
    node,
    sensor,
    deviceId: deviceOfSensor(sensor),
    position,
    channels: readings.map(({ kind, room }) => ({ kind, room })),
    held,
    version: 0,
    writtenSumMs: Number.NaN,
    measuredSumMs: Number.NaN,
  };
}

function hasChannels({ readings }: StoredSample, channels: readonly StoredChannel[]): boolean {
  return (
    readings.length === channels.length &&
    readings.every(({ kind, room }) =>
      channels.some((channel) => channel.kind === kind && channel.room === room),
    )
  );
}

/**
 * Points a sample at its new entry, and increases its version if the readings have changed.
 * Wireless sensors share entries, so one sensor's old readings are rewritten along with another
 * sensor's new readings. That doesn't count as a change.
 */
function noteReadings(sample: IndexedSample, held: HeldEntry, { readings }: StoredSample): void {
  let writtenSumMs = 0;
  let measuredSumMs = 0;
  let isOnlyRewritten = sharedSamplesTable.has(held.entry.key);
  for (const reading of readings) {
    writtenSumMs += writtenAt(held.entry, reading);
    measuredSumMs += held.heardMs - reading.ageMs;
    // `lateMs` is the reading's age when it was first written, so a greater age means that this is
    // a later copy. A copy made after a restart (`restored`) has an unknown age, and counts as a
    // change.
    isOnlyRewritten &&= reading.ageMs > (reading.lateMs ?? 0) && reading.restored !== 1;
  }

  const hasSameTimes =
    writtenSumMs === sample.writtenSumMs &&
    Math.abs(measuredSumMs - sample.measuredSumMs) <= SAME_TIME_MS * readings.length;
  sample.held = held;
  if (isOnlyRewritten && hasSameTimes) return;

  sample.version += 1;
  sample.writtenSumMs = writtenSumMs;
  sample.measuredSumMs = measuredSumMs;
}
