// Writes the readings of wireless sensors. Up to three Pis hear each, and the office gets each
// value once: a Pi waits its place in the list times a step, and then writes the value unless the
// office has it. So nobody has to notice first that a Pi has died.

import { groupBy } from "#base/group-by";
import type { NodeId } from "#base/id";
import { isSlowKind, KINDS } from "#base/readings/kind";
import type { Reading } from "#base/readings/reading";
import { freshMs, wirelessRepeatMs } from "#base/readings/validity";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import {
  type Device,
  failureRow,
  isHeardByRadio,
  isWirelessSensor,
  officeDevices,
} from "../../devices/devices.ts";
import type { Devices } from "../../devices/served-devices.ts";
import { deviceOfSensor } from "../../devices/shared/device-id.ts";
import {
  agedReadings,
  hasReadings,
  readingsIn,
  type StoredReading,
  sampleRows,
  samplesIn,
  storedReading,
  toSample,
  writeReadings,
  writtenAt,
} from "../../devices/stored-readings.ts";
import {
  REPEAT_AGE_MS,
  SHARING_MAX,
  sampleTable,
  sharedSamplesTable,
} from "../../devices/tables.ts";
import { offlineNodes, SILENT_MS, wasReachedSince } from "../../nodes/contact.ts";
import {
  contradictsLeakState,
  hasLatestLeakState,
  mayChangeLeakState,
  stampLeakState,
} from "../leak-states.ts";
import type { Sensors } from "../sensors.ts";

/** Slow values are written this often. All Pis do it in the same second, to wake less often. */
const ROUND_MS = 10 * SECOND_MS;
/** How much longer each further Pi waits: until the entry of the one before must have arrived. */
const STEP_MS = { event: 250, slow: ROUND_MS + 2 * SECOND_MS };
/** After a power cut, all Pis have marked their old values within this time. */
const START_MS = MINUTE_MS;

/** A reading, and when it was heard or repeated. Times are monotonic. */
interface Measured {
  readonly reading: Reading;
  readonly measuredMs: Millis;
}

/** The newest reading of a channel that the office has. */
interface Newest {
  readonly reading: StoredReading;
  readonly measuredMs: Millis;
  readonly held: HeldEntry;
  /** Readers show an outdated value of this time, until this reading is repeated after it. */
  readonly outdatedMs?: Millis;
  /** Its Pi has restarted, so readers take it for stale until another Pi repeats it. */
  readonly isOrphan?: true;
}

/** One of this Pi's shared entries, with the readings and sensors that stay in it. */
interface SharedEntry {
  readonly key: string;
  readonly row: HeldEntry;
  kept: readonly StoredReading[];
  readonly sensors: Set<string>;
  readonly isChanged: boolean;
}

const keyOf = ({ sensor, kind }: Pick<Reading, "sensor" | "kind">) => `${sensor}/${kind}`;
const deviceOfKey = (key: string) => deviceOfSensor(key.slice(0, key.indexOf("/")));

export class WirelessPublisher {
  /** The wireless sensors that this Pi listens to, by their ids. */
  private listened = new Map<string, Device>();
  private readonly newest = new Map<string, Newest>();
  /** Slow readings that are newer than the office's, and since when they differ from it. */
  private readonly waiting = new Map<string, Measured & { differsSinceMs: Millis | undefined }>();
  /** The last value of each channel that this Pi has heard itself, and when the sensor took it. */
  private readonly heard = new Map<string, { readonly value: number; readonly takenMs: Millis }>();
  private round: number | undefined;
  private cancelRepeat: (() => void) | undefined;
  private isStarting = true;
  private isStopped = false;

  constructor(
    private readonly context: NodeContext,
    private readonly devices: Devices,
    private readonly sensors: Sensors,
  ) {}

  start(): void {
    const { mesh, replica, clock } = this.context;
    const follow = () => {
      const all = this.devices.served().filter(isWirelessSensor);
      const hasOnlyLost =
        all.length < this.listened.size && all.every(({ id }) => this.listened.has(id));
      this.listened = new Map(all.map((device) => [device.id, device]));
      for (const key of this.heard.keys()) {
        if (!this.listened.has(deviceOfKey(key))) this.heard.delete(key);
      }
      if (all.length === 0 || hasOnlyLost) return;

      for (const pi of replica.origins()) sampleRows(pi).forEach(this.note);
    };
    follow();
    this.context.timers.set(START_MS, () => (this.isStarting = false));
    this.devices.onChange(follow);
    mesh.onEntries((entries) => {
      for (const { origin, key } of this.listened.size > 0 ? entries : []) {
        this.note(replica.get(origin, key));
      }
    });
    mesh.every(SECOND_MS, () => {
      const round = Math.floor(clock.wallMs() / ROUND_MS);
      if (round !== this.round) this.writeRound();
      this.round = round;
    });
  }

  stop(): void {
    this.isStopped = true;
    this.cancelRepeat?.();
  }

  /** Takes a reading if its sensor is wireless. Returns false if it is not. */
  take(reading: Reading): boolean {
    const device = this.listened.get(deviceOfSensor(reading.sensor));
    if (device === undefined) return false;
    const key = keyOf(reading);
    const measuredMs = this.context.clock.monotonicMs();
    const newest = this.newest.get(key);
    // After a failover, the office's value is from before it, even if it is the same.
    const isFirst = !this.heard.has(key) && this.placeOf(device, this.offline()) === 0;
    this.heard.set(key, { value: reading.value, takenMs: measuredMs - (reading.ageMs ?? 0) });
    if (isSlowKind(reading.kind)) {
      const sinceMs = this.waiting.get(key)?.differsSinceMs ?? measuredMs;
      const differsSinceMs = isFirst || differs(reading, newest) ? sinceMs : undefined;
      this.waiting.set(key, { reading, measuredMs, differsSinceMs });
      // Neither a first value nor the end of a broken one waits for the round.
      if (newest === undefined || isFirst || reading.everyMs === 0) this.round = undefined;
    } else {
      const waitMs = this.placeOf(device, this.offline()) * STEP_MS.event;
      this.context.timers.set(waitMs, () => this.writeEvent(device, { reading, measuredMs }));
    }
    return true;
  }

  private readonly note = (held: HeldEntry | undefined): void => {
    if (held === undefined || !hasReadings(held.entry.key)) return;

    for (const { sensor, readings } of samplesIn(held.entry)) {
      // Most readings are of sensors that other Pis listen to.
      const device = this.listened.get(deviceOfSensor(sensor));
      for (const reading of readings) {
        if (reading.restored === 1) this.noteRestored(reading, held);
        else if (device !== undefined) this.noteReading(device, reading, held);
      }
    }
  };

  private noteReading(device: Device, reading: StoredReading, held: HeldEntry): void {
    const { entry, heardMs } = held;
    const { key } = reading;
    const known = this.newest.get(key);
    const measuredMs = heardMs - reading.ageMs;

    // An unchanged reading travels along with the new ones of its entry.
    const isKnown =
      known?.held.entry.origin === entry.origin &&
      reading.ageMs > (reading.lateMs ?? 0) &&
      writtenAt(known.held.entry, known.reading) === writtenAt(entry, reading);
    if (isKnown || known?.held.entry === entry) return;
    if (!isHeardByRadio(device) && !this.devices.pisOf(device).includes(entry.origin)) return;

    const other = known?.held.entry.origin === entry.origin ? undefined : known;
    const one = { reading, measuredMs, held };
    this.newest.set(key, other ? newerOf(other, one) : one);
    if ((this.waiting.get(key)?.measuredMs ?? 0) <= measuredMs) this.waiting.delete(key);
  }

  /** Notes a reading whose Pi has restarted. That matters if it was the channel's newest one. */
  private noteRestored({ key }: StoredReading, { entry }: HeldEntry): void {
    const known = this.newest.get(key);
    if (known?.held.entry.origin !== entry.origin) return;

    // This Pi has restarted too, so nobody has listened for a while.
    if (this.isStarting) {
      this.newest.delete(key);
      return;
    }

    // A heater would pause until the next repeat.
    this.newest.set(key, { ...known, isOrphan: true });
    this.cancelRepeat?.();
    this.cancelRepeat = this.context.timers.set(0, () => this.writeRound());
  }

  private writeEvent(device: Device, event: Measured): void {
    const { context } = this;
    const newest = this.newest.get(keyOf(event.reading));
    const isOvertaken =
      newest && newest.held.entry.origin !== context.self && newest.measuredMs >= event.measuredMs;
    if (this.isStopped || isOvertaken) return;

    const isNews = contradictsLeakState(context, event.reading)
      ? mayChangeLeakState(event.reading)
      : differs(event.reading, newest);
    if (!isNews) return;

    writeReadings(context, event.reading.sensor, [this.stored(device, event)]);
  }

  /** Writes the slow values that the office lacks, and repeats the values that still hold. */
  private writeRound(): void {
    const nowMs = this.context.clock.monotonicMs();
    const offline = this.listened.size > 0 ? this.offline() : [];
    const keys = new Set([...this.waiting.keys(), ...this.newest.keys()]);
    const due: StoredReading[] = [];
    for (const [id, some] of groupBy(keys, deviceOfKey)) {
      const device = this.listened.get(id);
      const place = device ? this.placeOf(device, offline) : 0;
      for (const key of some) {
        const { measuredMs = 0, reading = { everyMs: 0 } } = this.newest.get(key) ?? {};
        if (!device || nowMs - measuredMs > freshMs(reading.everyMs)) this.newest.delete(key);
        if (!device) this.waiting.delete(key);
        const next = device && this.dueOf(key, device, place, offline);
        if (next) due.push(this.stored(device, next));
      }
    }
    for (const { key } of due) this.waiting.delete(key);
    const events = due.filter(({ kind }) => !isSlowKind(kind));
    for (const [sensor, some] of groupBy(events, ({ sensor }) => sensor)) {
      writeReadings(this.context, sensor, some);
    }
    this.writeShared(due.filter(({ kind }) => isSlowKind(kind)));
    this.dropOvertakenEvents();
  }

  /** The reading of a channel that this Pi has to write now, if any. */
  private dueOf(key: string, device: Device, place: number, offline: readonly NodeId[]) {
    const nowMs = this.context.clock.monotonicMs();
    const waiting = this.waiting.get(key);
    const newest = this.newest.get(key);
    const waitMs = place * STEP_MS.slow;
    if (newest === undefined) {
      return waiting && nowMs - (waiting.differsSinceMs ?? 0) >= waitMs ? waiting : undefined;
    }
    const { reading, measuredMs, held, outdatedMs = Infinity } = newest;
    if (waiting?.differsSinceMs !== undefined) {
      const isTurn = nowMs - Math.max(waiting.differsSinceMs, held.heardMs) >= waitMs;
      return isTurn || newest.isOrphan ? waiting : undefined;
    }
    const { origin } = held.entry;
    const isListed = this.devices.pisOf(device).includes(origin);
    // A Pi that is new in the list can't know a value that readers no longer show.
    const isHidden = !isListed && !isHeardByRadio(device);
    const inherits = isHidden || (place === 0 && (!isListed || offline.includes(origin)));
    const dueMs = Math.min(measuredMs + reading.everyMs - ROUND_MS, outdatedMs + REPEAT_AGE_MS);
    const isOld = nowMs >= dueMs + waitMs;
    if (this.isStarting && origin !== this.context.self) return undefined;
    if (reading.everyMs === 0 || !(isOld || inherits || newest.isOrphan)) return undefined;
    if (!this.hasKnownAge(held) || contradictsLeakState(this.context, reading)) return undefined;
    if (!this.sensors.holds(reading, nowMs - takenAt(newest))) return undefined;
    const same: Reading = waiting?.reading ?? { ...reading, simulated: false, isCached: true };
    return { reading: same, measuredMs: Math.max(measuredMs, nowMs - REPEAT_AGE_MS) };
  }

  /** False if the entry arrived after we lost its Pi, in which case it may be hours old. */
  private hasKnownAge({ entry, heardMs }: HeldEntry): boolean {
    const { replica, self, clock } = this.context;
    const sinceMs = heardMs - SILENT_MS;
    return wasReachedSince(replica, self, clock.monotonicMs(), { id: entry.origin, sinceMs });
  }

  private stored(device: Device, { reading, measuredMs }: Measured): StoredReading {
    const { kind, value } = reading;
    const ageMs = Math.floor(this.context.clock.monotonicMs() - measuredMs);
    const intervalMs = device.role === "sensor" ? device.config.updateIntervalMs : 0;
    const everyMs = reading.everyMs === 0 ? 0 : Math.max(wirelessRepeatMs(reading), intervalMs);
    const room = this.devices.roomOf(device.id);
    const last = this.newest.get(keyOf(reading));
    const stillMs =
      kind === "motion" && value === 0 ? last && stillAt(measuredMs, last) : undefined;
    const stored = {
      ...storedReading(this.context, { ...reading, room, everyMs, ageMs }, stillMs),
      heldMs: this.heldMs({ reading, measuredMs }) || undefined,
    };
    if (isSlowKind(kind)) return stored;
    if (kind === "leak") return { ...stored, changedMs: stampLeakState(this.context, reading) };

    const { changedMs = 0 } = last?.reading ?? {};
    const nextMs = Math.max(Math.floor(this.context.clock.wallMs()), changedMs + 1);
    const isSame = last?.reading.value === value;
    return { ...stored, changedMs: isSame ? changedMs : Math.min(nextMs, Number.MAX_SAFE_INTEGER) };
  }

  /** The time since the last measurement of this value, whichever Pi has heard that. */
  private heldMs({ reading, measuredMs }: Measured): Millis {
    const own = this.heard.get(keyOf(reading));
    const newest = this.newest.get(keyOf(reading));
    const times = [
      own?.value === reading.value ? own.takenMs : [],
      newest?.reading.value === reading.value ? takenAt(newest) : [],
    ].flat();
    return times.length === 0 ? 0 : Math.max(0, Math.ceil(measuredMs - Math.max(...times)));
  }

  /** Writes slow readings into the entries that their sensors share, and tidies these. */
  private writeShared(due: readonly StoredReading[]): void {
    const { context } = this;
    if (due.length > 0) context.mesh.mergeFormerIncarnation();
    const rows = sharedSamplesTable.rowsIn(context.replica.state(context.self));
    const news = groupBy(due, ({ sensor }) => sensor);
    const entries = rows.map((row): SharedEntry => {
      const kept = readingsIn(row.entry).filter((one) => this.isNeeded(one, row));
      const sensors = new Set(kept.map(({ sensor }) => sensor));
      const isChanged =
        kept.length < readingsIn(row.entry).length || [...sensors].some((one) => news.has(one));
      return { key: row.key, row, kept, sensors, isChanged };
    });
    vacateLast(entries, news);

    const placed = new Set(entries.flatMap(({ sensors }) => [...sensors]));
    const open = new Map<string, Partial<SharedEntry>>(entries.map((e) => [e.key, e]));
    const unplaced = [...news.keys()].filter((sensor) => !placed.has(sensor));
    for (let number = 0; open.size > 0 || unplaced.length > 0; number++) {
      const key = String(number);
      const { row, kept = [], sensors = new Set<string>(), isChanged } = open.get(key) ?? {};
      open.delete(key);
      const added = unplaced.splice(0, SHARING_MAX - sensors.size);
      if (!isChanged && added.length === 0) continue;
      const stay = kept.filter(
        (one) => !news.get(one.sensor)?.some(({ kind }) => kind === one.kind),
      );
      const old = groupBy(row ? agedReadings(context, row, stay) : [], ({ sensor }) => sensor);
      const samples = [...sensors, ...added].map((sensor) => {
        const all = [...(old.get(sensor) ?? []), ...(news.get(sensor) ?? [])];
        return { sensor, ...toSample(all) };
      });
      if (samples.length > 0) sharedSamplesTable.set(context, key, { samples });
      else sharedSamplesTable.delete(context, key);
    }
  }

  private dropOvertakenEvents(): void {
    const { context } = this;
    for (const row of sampleTable.rowsIn(context.replica.state(context.self))) {
      const device = officeDevices(context.replica).get(deviceOfSensor(row.key));
      if (!isWirelessSensor(device)) continue;
      if (readingsIn(row.entry).some((one) => this.isNeeded(one, row))) continue;
      if (!hasLatestLeakState(context, row.key)) sampleTable.delete(context, row.key);
    }
  }

  /**
   * Whether an own reading may be the newest. Two Pis that wrote at the same time, or while they
   * were apart, each take the other's for newer. So only a clear lead counts, by both clocks.
   */
  private isNeeded(reading: StoredReading, own: HeldEntry): boolean {
    const { sensor, key, ageMs, everyMs, restored } = reading;
    const { replica, clock } = this.context;
    const id = deviceOfSensor(sensor);
    const newest = this.newest.get(key);
    const isFresh = clock.monotonicMs() - own.heardMs + ageMs < freshMs(everyMs);
    if (!this.listened.has(id)) {
      // The sensor's new Pis take the value from here, and so does one that now listens alone.
      const device = officeDevices(replica).get(id);
      const isListed = device && this.devices.pisOf(device).includes(this.context.self);
      return isFresh && restored !== 1 && (isListed || isHeardByRadio(device));
    }
    if (newest === undefined || newest.held.entry.origin === this.context.self) return true;
    const isClose = newest.measuredMs - (own.heardMs - ageMs) < ROUND_MS;
    const isLater = writtenAt(own.entry, reading) >= writtenAt(newest.held.entry, newest.reading);
    return restored !== 1 && (isClose || (isFresh && isLater));
  }

  /** The number of Pis before this one that can be expected to write. */
  private placeOf(device: Device, offline: readonly NodeId[]): number {
    const { replica, self } = this.context;
    const pis = this.devices.pisOf(device);
    const fails = (pi: NodeId) => failureRow(replica, pi, device.id) !== undefined;
    const before = pis.slice(0, Math.max(0, pis.indexOf(self)));
    return before.filter((pi) => !offline.includes(pi) && (!fails(pi) || fails(self))).length;
  }

  private offline(): readonly NodeId[] {
    const { replica, self, clock } = this.context;
    return offlineNodes(replica, self, clock.monotonicMs());
  }
}

/**
 * Sensors that move to other Pis leave gaps, and every Pi checks the signature of each entry. So if
 * fewer entries would do, sensors leave the last one as soon as all their readings are replaced.
 */
function vacateLast(
  entries: readonly SharedEntry[],
  news: ReadonlyMap<string, readonly StoredReading[]>,
): void {
  const count = entries.reduce((sum, { sensors }) => sum + sensors.size, 0);
  const [last] = entries.toSorted((left, right) => Number(right.key) - Number(left.key));
  if (last === undefined || count > (entries.length - 1) * SHARING_MAX) return;

  const isReplaced = ({ sensor, key }: StoredReading) =>
    news.get(sensor)?.some((reading) => reading.key === key) === true;
  for (const [sensor, readings] of groupBy(last.kept, ({ sensor }) => sensor)) {
    if (readings.every(isReplaced)) last.sensors.delete(sensor);
  }
  last.kept = last.kept.filter(({ sensor }) => last.sensors.has(sensor));
}

/** When the sensor took a value. A repeat does not change that. */
function takenAt({ reading, measuredMs }: Newest): Millis {
  return measuredMs - (reading.heldMs ?? 0);
}

/** Chooses between two Pis. One that was cut off goes on repeating a value that has changed. */
function newerOf(known: Newest, other: Newest): Newest {
  const [first, last] = other.measuredMs < known.measuredMs ? [other, known] : [known, other];
  const isOutdated =
    last.reading.value !== first.reading.value &&
    (last.reading.changedMs ?? 0) < (first.reading.changedMs ?? 0);
  return isOutdated ? { ...first, outdatedMs: last.measuredMs } : last;
}

/** Whether a reading is news for an office that has `newest`. */
function differs({ kind, value, everyMs }: Reading, newest: Newest | undefined): boolean {
  if (newest === undefined || (everyMs === 0) !== (newest.reading.everyMs === 0)) return true;
  const { deadband } = KINDS[kind];
  const before = newest.reading.value;
  const least =
    typeof deadband === "number"
      ? deadband
      : Math.max(deadband.min_value, deadband.share * Math.abs(before));
  // 21.1 - 21 is a little less than 0.1.
  return Math.abs(value - before) >= least * 0.999;
}

/** For a motion sensor that sees none at `atMs`: the time since its last motion, if any. */
function stillAt(atMs: Millis, { reading, measuredMs }: Newest): Millis | undefined {
  if (reading.value !== 0) return 0;
  return reading.stillMs === undefined
    ? undefined
    : Math.floor(reading.stillMs + Math.max(0, atMs - measuredMs));
}
