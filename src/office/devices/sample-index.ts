// Knows which sensors have readings in which rooms, and whether those readings have changed.
//
// The readings themselves stay encoded in their entries. So a Pi on which nobody reads rooms keeps
// no object for them, and a Pi that reads one room decodes only the entries of that room.
import { isHistoryKind, type Kind } from "#base/readings/kind";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { HeldEntry, OriginState } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { type Device, isWirelessSensor, officeDevices } from "./devices.ts";
import { deviceOfSensor } from "./shared/device-id.ts";
import { type StoredSample, sampleRows, samplesIn, writtenAt } from "./stored-readings.ts";
import { sharedSamplesTable } from "./tables.ts";

/** One kind of reading of a sensor, and the room in which its Pi has put it. */
interface StoredChannel {
  readonly kind: Kind;
  readonly room: string;
}

/** The readings that one entry has of one sensor. The object stays when the entry is replaced. */
export interface IndexedSample {
  readonly node: OriginState;
  readonly sensor: string;
  readonly deviceId: string;
  /** The position of the sample in its entry. */
  readonly position: number;
  readonly channels: readonly StoredChannel[];
  held: HeldEntry;
  /** Increases whenever the readings change. */
  version: number;
  /** The sums of the readings' times, on the writer's wall clock and on this Pi's monotonic one. */
  writtenSumMs: Millis;
  measuredSumMs: Millis;
}

interface IndexedNode {
  readonly revision: number;
  /** The samples by the keys of their entries. */
  readonly entries: ReadonlyMap<string, readonly IndexedSample[]>;
}

/** All samples, in the order of the replica. It is replaced when one is added, moved or removed. */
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

  constructor(private readonly replica: Replica) {}

  /** The present samples. */
  layout(): SampleLayout {
    const { replica, nodes } = this;
    for (const node of nodes.keys()) {
      if (replica.state(node.origin) === node) continue;
      nodes.delete(node);
      this.cached = undefined;
    }
    for (const node of replica.origins()) this.update(node);

    const devices = officeDevices(replica);
    if (this.cached?.devices !== devices) this.cached = this.arrange(devices);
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

  private indexEntry(node: OriginState, held: HeldEntry, before: readonly IndexedSample[]) {
    if (before[0]?.held.entry === held.entry) return before;

    const samples = samplesIn(held.entry).map((stored, position) => {
      const known = before[position];
      const isSameSensor = known?.sensor === stored.sensor && hasChannels(stored, known.channels);
      const sample = isSameSensor ? known : newSample(node, held, stored, position);
      noteReadings(sample, held, stored);
      return sample;
    });

    const isSame =
      samples.length === before.length && samples.every((one, at) => one === before[at]);
    if (isSame) return before;

    this.cached = undefined;
    return samples;
  }

  private arrange(devices: ReadonlyMap<string, Device>): SampleLayout {
    const all = [...this.replica.origins()].flatMap((node) =>
      [...(this.nodes.get(node)?.entries.values() ?? [])].flat(),
    );

    const byRoom = new Map<string, IndexedSample[]>();
    for (const sample of all) {
      const device = devices.get(sample.deviceId);
      const shown = sample.channels.filter(({ kind }) => !isHistoryKind(kind));
      for (const room of new Set(shown.map((channel) => roomOfReading(channel, device)))) {
        const samples = byRoom.get(room) ?? [];
        samples.push(sample);
        byRoom.set(room, samples);
      }
    }
    return { all, byRoom, devices };
  }
}

/** Decodes the readings of a sample. */
export function decodeSample({ held, position, sensor }: IndexedSample): StoredSample {
  return samplesIn(held.entry)[position] ?? { sensor, readings: [] };
}

/** A wireless sensor moves at once, before its Pi has written a value in the new room. */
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
      channels.some((one) => one.kind === kind && one.room === room),
    )
  );
}

/**
 * Moves a sample to its new entry. Wireless sensors share entries, so the old readings of one are
 * written again with the new ones of another. That does not count as a change.
 */
function noteReadings(sample: IndexedSample, held: HeldEntry, { readings }: StoredSample): void {
  let writtenSumMs = 0;
  let measuredSumMs = 0;
  let isCarriedAlong = sharedSamplesTable.has(held.entry.key);
  for (const reading of readings) {
    writtenSumMs += writtenAt(held.entry, reading);
    measuredSumMs += held.heardMs - reading.ageMs;
    isCarriedAlong &&= reading.ageMs > (reading.lateMs ?? 0) && reading.restored !== 1;
  }

  const hasSameTimes =
    writtenSumMs === sample.writtenSumMs &&
    Math.abs(measuredSumMs - sample.measuredSumMs) <= SAME_TIME_MS * readings.length;
  sample.held = held;
  if (isCarriedAlong && hasSameTimes) return;

  sample.version += 1;
  sample.writtenSumMs = writtenSumMs;
  sample.measuredSumMs = measuredSumMs;
}
