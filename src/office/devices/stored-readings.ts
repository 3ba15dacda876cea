import { brieflyPer } from "#base/once-per";
import { isPlausible, KIND_NAMES, type Kind } from "#base/readings/kind";
import { isName, type Reading } from "#base/readings/reading";
import { DAY_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { HeldEntry, OriginState } from "#mesh/protocol/replica/origin-state";
import { type SampleRecord, sampleTable, sharedSamplesTable } from "./tables.ts";

/** A valid reading from the sample of a sensor. */
export type StoredReading = SampleRecord["readings"][number] & {
  readonly sensor: string;
  readonly kind: Kind;
  /** `SENSOR/KIND`. Tells it apart from all other readings of its node. */
  readonly key: string;
  readonly room: string;
  readonly ageMs: Millis;
  readonly everyMs: Millis;
};

/** The valid readings of one sensor in an entry. */
export interface StoredSample {
  readonly sensor: string;
  readonly readings: readonly StoredReading[];
}

/** Each decoded kind is a new string. The shared one is much faster to compare and to look up. */
const KNOWN_KINDS: ReadonlyMap<string, Kind> = new Map(KIND_NAMES.map((kind) => [kind, kind]));
const NONE: readonly StoredReading[] = [];
/**
 * If the replica's clock is ahead of the wall clock by more than this, a reading carries both, so
 * that charts can place it.
 */
const CLOCK_GAP_MS_MAX = SECOND_MS;
/** An invalid time in another Pi's entry must not make this Pi's next write fail. */
const SPAN_MS_MAX = 3_650 * DAY_MS;

export function hasReadings(key: string): boolean {
  return sampleTable.has(key) || sharedSamplesTable.has(key);
}

/** The entries of a Pi that can have readings. This decodes none of them. */
export function sampleRows(pi: OriginState | undefined): readonly HeldEntry[] {
  return [...sampleTable.entriesIn(pi), ...sharedSamplesTable.entriesIn(pi)];
}

export function readingsIn(entry: Entry): readonly StoredReading[] {
  return hasReadings(entry.key) ? allReadings(entry) : NONE;
}

const allReadings = brieflyPer((entry: Entry) =>
  samplesIn(entry).flatMap(({ readings }) => readings),
);

export const samplesIn = brieflyPer((entry: Entry): readonly StoredSample[] => {
  const row = sampleTable.read(entry);
  if (row !== undefined) return [validSample(row.key, row.value)];
  const { samples = [] } = sharedSamplesTable.read(entry)?.value ?? {};
  return samples.flatMap((one) => (isName(one.sensor) ? validSample(one.sensor, one) : []));
});

function validSample(sensor: string, sample: SampleRecord): StoredSample {
  const readings: StoredReading[] = [];
  const isInRoom = isName(sample.room);
  for (const one of sample.readings) {
    const { value, simulated, restored, wallMs, stillMs, lateMs, changedMs, ageMs = 0 } = one;
    const { room = sample.room, everyMs = sample.everyMs } = one;
    const kind = KNOWN_KINDS.get(one.kind);
    const hasRoom = room === sample.room ? isInRoom : isName(room);
    if (kind === undefined || !isPlausible(kind, value) || !hasRoom) continue;

    const key = `${sensor}/${kind}`;
    readings.push({
      value,
      ageMs,
      everyMs,
      simulated,
      restored,
      wallMs,
      stillMs: stillMs && Math.min(stillMs, SPAN_MS_MAX),
      heldMs: one.heldMs && Math.min(one.heldMs, SPAN_MS_MAX),
      lateMs,
      changedMs,
      sending: one.sending,
      sensor,
      kind,
      key,
      room,
    });
  }
  return { sensor, readings };
}

/** A new reading of this Pi. `stillMs` is for motion: how long there has been none. */
export function storedReading(
  { clock, replica }: NodeContext,
  { sensor, kind, value, room = "", simulated, everyMs, ageMs = 0, sending }: Reading,
  stillMs: Millis | undefined,
): StoredReading {
  const wallMs = Math.max(0, Math.floor(clock.wallMs()));
  const isBehind = replica.clock.latest.wallMs - wallMs > CLOCK_GAP_MS_MAX;
  return {
    sensor,
    kind,
    key: `${sensor}/${kind}`,
    value,
    room,
    ageMs,
    lateMs: ageMs || undefined,
    everyMs: Math.floor(everyMs),
    simulated: simulated ? 1 : undefined,
    wallMs: isBehind ? Math.max(0, wallMs - ageMs) : undefined,
    stillMs,
    sending,
  };
}

/** When a reading was measured, by the clock of its node. */
export function writtenAt({ stamp }: Entry, { ageMs, wallMs }: StoredReading): Millis {
  return ageMs > 0 && wallMs !== undefined ? wallMs : Math.max(0, stamp.wallMs - ageMs);
}

interface LeakState {
  readonly value: number | boolean;
  readonly changedMs?: Millis | undefined;
}

/** Sorts the states of one leak sensor from the earliest to the latest. In a tie, wet is later. */
export function compareLeakStates(left: LeakState, right: LeakState): number {
  return (left.changedMs ?? 0) - (right.changedMs ?? 0) || Number(left.value) - Number(right.value);
}

/** The last readings of a sensor of this node, with their present age. */
export function lastReadings(context: NodeContext, sensor: string): readonly StoredReading[] {
  const row = sampleTable.row(context.replica, context.self, sensor);
  return row === undefined ? NONE : agedReadings(context, row, readingsIn(row.entry));
}

/** Readings of an entry of this node, with their present age. */
export function agedReadings(
  context: NodeContext,
  row: HeldEntry,
  readings: readonly StoredReading[],
) {
  // At least 1, because charts take readings without an age as new ones.
  const moreMs = Math.max(1, Math.floor(context.clock.monotonicMs() - row.heardMs));
  return readings.map(
    (one): StoredReading => ({
      ...one,
      ageMs: one.ageMs + moreMs,
      // Ages are rounded. This stays the same, so nobody takes an old reading for a new one.
      wallMs: writtenAt(row.entry, one),
    }),
  );
}

/** Writes new readings of a sensor, together with the last ones of its other kinds. */
export function writeReadings(
  context: NodeContext,
  sensor: string,
  readings: readonly StoredReading[],
): void {
  // Otherwise this write could replace readings that it has not seen.
  context.mesh.mergeFormerIncarnation();
  const all = new Map(
    [...lastReadings(context, sensor), ...readings].map((one) => [one.kind, one]),
  );
  sampleTable.set(context, sensor, toSample([...all.values()]));
}

/** The sample with these readings of one sensor. */
export function toSample(readings: readonly StoredReading[]): SampleRecord {
  // Nearly always they all have the same.
  const { room = "", everyMs = 0 } = readings[0] ?? {};
  return {
    room,
    everyMs,
    readings: readings.map((one) => ({
      ...one,
      ageMs: one.ageMs === 0 ? undefined : one.ageMs,
      everyMs: one.everyMs === everyMs ? undefined : one.everyMs,
      room: one.room === room ? undefined : one.room,
    })),
  };
}
