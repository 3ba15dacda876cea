import { groupBy } from "#base/group-by";
import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { rulesOf } from "#base/problems/problem-types";
import { isBooleanKind, isHistoryKind, isRoomKind, KINDS, unitOf } from "#base/readings/kind";
import { freshMs } from "#base/readings/validity";
import { HLC_DRIFT_MS_MAX } from "#base/time/hlc";
import { CLOCK_SET_S, HOUR_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { HeldEntry } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import {
  type Device,
  failureRow,
  isHeardByRadio,
  isInNetwork,
  isPushed,
  isWirelessSensor,
  mayReport,
  officeDevices,
  reportingPis,
} from "../devices/devices.ts";
import { roomOfReading } from "../devices/sample-index.ts";
import { countsForRoom } from "../devices/shared/counting.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import {
  compareLeakStates,
  type StoredReading,
  type StoredSample,
  writtenAt,
} from "../devices/stored-readings.ts";
import { deviceProblemTable } from "../devices/tables.ts";
import { type Arrivals, type NamedNode, namedNodes } from "../nodes/nodes.ts";
import type { DoorFold } from "./doors.ts";
import type { RoomRules } from "./office-rules.ts";
import { type RoomRule, roomValue } from "./room-rule.ts";
import { passagesTable } from "./tables.ts";
import type {
  AnyTargetView,
  OccupancyView,
  ReadingView,
  RoomDetails,
  RoomReadingView,
  RoomView,
} from "./views.ts";

/** A stale window counts as open up to this age, so that no room stays cold for ever. */
const OPEN_WINDOW_MS_MAX = HOUR_MS;

export interface ReadingsContext {
  readonly self: NodeId;
  readonly nowMs: Millis;
  /** This node's wall clock, to correct the times of nodes whose clock is wrong. */
  readonly wallMs?: Millis;
  /** Decides which of several nodes with one name keeps it. */
  readonly arrivals?: Arrivals;
}

/** The newest values of one sensor. Until `untilMs`, only their ages change. */
export interface SampleView {
  /** It is empty if the sample's Pi does not serve the device. */
  readonly readings: readonly ReadingView[];
  readonly untilMs: Millis;
  readonly facts: SampleFacts;
}

/** The facts about a sample's Pi and device that its readings depend on. */
interface SampleFacts extends Pick<NamedNode, "name" | "isUnproven"> {
  readonly device: Device | undefined;
  readonly isShown: boolean;
  /** When its device failed, monotonic. Earlier values are stale. -Infinity if it works. */
  readonly failedMs: Millis;
  readonly bootMs: Millis | undefined;
}

/** The entry that holds a sample, and the Pi that wrote it. */
interface SampleSource {
  readonly node: NamedNode;
  readonly held: HeldEntry;
}

const workingPis = oncePer(
  (all: readonly NamedNode[]) =>
    new Set(all.flatMap((one) => (one.isAbsent ? [] : one.node.origin))),
);

/** The rows in which Pis say that a device fails, by its id. */
const deviceFailures = ofTables([deviceProblemTable], (replica) =>
  groupBy(deviceProblemTable.rows(replica), ({ key }) => key),
);

/** When the last of these Pis found a device failing. -Infinity while it works for one of them. */
function failureTime(replica: Replica, id: string, pis: readonly NodeId[]): Millis {
  // If only one value of a device is broken, its Pi marks that, and the others stay good.
  const rows = pis.flatMap((pi) => failureRow(replica, pi, id) ?? []);
  const times = rows.flatMap(({ value, heardMs }) =>
    rulesOf(value.type).ofOneValue ? [] : heardMs,
  );
  return times.length < pis.length ? -Infinity : Math.max(...times);
}

/**
 * The view of a sample. `before` is an earlier view of the same readings, and is returned if their
 * Pi and device have not changed either.
 */
export function sampleView(
  replica: Replica,
  { node, held }: SampleSource,
  stored: StoredSample,
  context: ReadingsContext,
  before?: SampleView,
): SampleView {
  const facts = factsOf(replica, node, stored, context);
  if (before !== undefined && hasSameFacts(before.facts, facts)) return before;

  const shown = facts.isShown ? stored.readings.filter(({ kind }) => !isHistoryKind(kind)) : [];
  const all = shown.map((reading) => readingView(held, reading, facts, context.nowMs));
  const untilMs = Math.min(...all.map((one) => one.untilMs));
  return { readings: all.map(({ view }) => view), untilMs, facts };
}

function factsOf(
  replica: Replica,
  { node: { origin }, name, isUnproven, isAbsent }: NamedNode,
  { sensor, readings }: StoredSample,
  context: ReadingsContext,
): SampleFacts {
  const { self, nowMs, arrivals } = context;
  const id = deviceOfSensor(sensor);
  const device = officeDevices(replica).get(id);
  const reporters = () => {
    const working = workingPis(namedNodes(replica, self, nowMs, arrivals));
    return device ? reportingPis(device, working, replica) : [origin];
  };

  let isShown = device?.pi === origin || mayReport(replica, origin, sensor);
  if (device && isInNetwork(device) && !isHeardByRadio(device)) {
    // The last value of a dead Pi is shown, soon as stale, until another Pi has one.
    const isLast = isAbsent && device.role === "sensor";
    // A Pi that no longer listens to a leak sensor may still have its latest state.
    const hasLeakState = isWirelessSensor(device) && readings.some(({ kind }) => kind === "leak");
    isShown = isLast || hasLeakState || reporters().includes(origin);
  }

  const mayFail = deviceFailures(replica).has(id);
  const failedMs = mayFail ? failureTime(replica, id, reporters()) : -Infinity;

  return { name, isUnproven, device, isShown, failedMs, bootMs: startOfClock(context) };
}

function hasSameFacts(facts: SampleFacts, others: SampleFacts): boolean {
  const names = Object.keys(facts) as (keyof SampleFacts)[];
  return names.every((name) => facts[name] === others[name]);
}

/** Sorts readings by age. Of those that several Pis have for one sensor, one is left. */
export function newestFirst(all: ReadingView[]): readonly ReadingView[] {
  const leaks = all.filter(({ kind }) => kind === "leak").sort(compareLeakStates);
  const latestLeaks = new Map(leaks.map(({ channel, value }) => [channel, value]));

  const best = new Map<string, ReadingView>();
  for (const view of all) {
    if (view.channel === undefined) continue;
    if (view.kind === "leak" && view.value !== latestLeaks.get(view.channel)) continue;

    const other = best.get(view.channel);
    if (other === undefined || freshFirst(view, other) < 0) best.set(view.channel, view);
  }
  const single = all.filter(
    (view) => view.channel === undefined || best.get(view.channel) === view,
  );
  return single.sort((left, right) => left.ageMs - right.ageMs);
}

/** The facts about a room besides its readings. */
interface RoomContext {
  readonly rules: RoomRules;
  readonly details?: RoomDetails | undefined;
  readonly label?: string | undefined;
  readonly targets?: readonly AnyTargetView[];
  readonly occupancy?: OccupancyView | undefined;
}

/** Builds a room from the readings of all its sensors. */
export function roomView(
  room: string,
  all: readonly ReadingView[],
  { rules, details, label, targets = [], occupancy }: RoomContext,
): RoomView {
  const readings = all.filter(({ isRuledOut }) => !isRuledOut);
  const values = roomReadings(room, readings, rules);
  const motion = values.find(({ kind }) => kind === "motion");
  return {
    room,
    readings: values,
    targets: targets.filter((one) => one.value !== null),
    cleared: targets.filter((one) => one.value === null),
    motion: motion === undefined || motion.stale ? undefined : motion.value === true,
    ...(readings.some(isOpenWindow) && { isWindowOpen: true }),
    count: occupancy?.count,
    ...(occupancy === undefined ? {} : { occupancy }),
    ...details,
    ...(label !== undefined && { label }),
  };
}

function isOpenWindow(view: ReadingView): boolean {
  const isOpen = view.mountedOn === "window" && view.value === false;
  return isOpen && (!view.stale || unconfirmedMs(view) <= OPEN_WINDOW_MS_MAX);
}

/** The time since a value was measured, or since a Pi last confirmed it. */
function unconfirmedMs({ ageMs, heldMs = 0 }: ReadingView): Millis {
  return ageMs - heldMs;
}

function roomReadings(room: string, all: readonly ReadingView[], rules: RoomRules) {
  const byKind = groupBy(
    all.filter(({ kind }) => isRoomKind(kind)).sort(freshFirst),
    ({ kind }) => kind,
  );
  return [...byKind]
    .map(([kind, some]) => roomReading(some, rules(room, kind)))
    .filter((reading) => reading !== undefined);
}

/**
 * The value of a room, from its readings of one kind. Simulated and old ones only count if there
 * are no others. However, a room is never dry while one of its leak sensors last said "wet".
 */
export function roomReading(
  all: readonly ReadingView[],
  rule: RoomRule,
): RoomReadingView | undefined {
  const wet = all.filter(({ kind, value }) => kind === "leak" && value === true);
  const sorted = (wet.length > 0 ? wet : all).toSorted(freshFirst);
  const current = sorted.filter(({ stale }) => !stale);
  const real = current.filter(({ simulated }) => !simulated);
  const [newest] = sorted;
  if (newest === undefined) return undefined;
  const usable = [real, current].find((views) => views.length > 0) ?? [newest];
  const values = usable.map((view) => ({
    node: view.node,
    sensor: view.sensorKey,
    value: Number(view.value),
    view,
  }));
  const found = roomValue(newest.kind, values, rule);
  if (found === undefined) return undefined;
  const views = found.from.map(({ view }) => view);
  const latest = views.reduce((left, right) => (right.ageMs < left.ageMs ? right : left));
  const { node, sensor, sensorKey, room, kind, unit, simulated, mountedOn, stillMs, isQuiet } =
    found.from[0].view;
  const disagreement = disagreementAmong(views);
  // Not "{ ...view, value }": Node 20 gives each such object a hidden class of its own. These take
  // more memory than the readings, and make everything slow that reads them.
  return {
    node,
    sensor,
    sensorKey,
    room,
    kind,
    unit,
    simulated,
    value: isBooleanKind(kind) ? found.value !== 0 : found.value,
    atWallMs: latest.atWallMs,
    ageMs: latest.ageMs,
    stale: usable.every(({ stale }) => stale),
    sensors: views.map((view) => view.sensor),
    ...(disagreement && { disagreement }),
    ...(latest.staleSinceMs === undefined ? {} : { staleSinceMs: latest.staleSinceMs }),
    ...(isQuiet && { isQuiet }),
    ...(mountedOn && { mountedOn }),
    ...(stillMs === undefined ? {} : { stillMs }),
  };
}

function disagreementAmong(views: readonly ReadingView[]): RoomReadingView["disagreement"] {
  const [low, ...others] = views.toSorted(
    (left, right) => Number(left.value) - Number(right.value),
  );
  const high = others.at(-1);
  if (low === undefined || high === undefined) return undefined;

  const { jumpMax = Infinity } = KINDS[low.kind];
  return Number(high.value) - Number(low.value) > jumpMax ? [low, high] : undefined;
}

/** The count of a door sensor is replaced by the room's count over all doors. */
export function counted(
  view: ReadingView,
  replica: Replica,
  folds: ReadonlyMap<string, DoorFold>,
): ReadingView {
  const fold = view.kind === "count" && !view.isRuledOut ? folds.get(view.room) : undefined;
  const isDoor =
    fold && passagesTable.get(replica, view.node, { room: view.room, sensor: view.sensorKey });
  return isDoor ? { ...view, value: Math.max(0, fold.net) } : view;
}

function freshFirst(left: ReadingView, right: ReadingView): number {
  return (
    Number(left.stale) - Number(right.stale) ||
    Number(left.simulated) - Number(right.simulated) ||
    unconfirmedMs(left) - unconfirmedMs(right)
  );
}

/** Rounded, so that a reading has the same time in each answer. */
const BOOT_ROUNDING_MS = 10 * SECOND_MS;
const CLOCK_SET_MS = CLOCK_SET_S * SECOND_MS;

/**
 * The wall clock time at which this node's monotonic clock was 0. Undefined if the wall clock was
 * never set.
 */
export function startOfClock({ wallMs = 0, nowMs }: ReadingsContext): Millis | undefined {
  const bootMs = Math.round((wallMs - nowMs) / BOOT_ROUNDING_MS) * BOOT_ROUNDING_MS;
  return wallMs < CLOCK_SET_MS ? undefined : bootMs;
}

/** The time that the origin gave. If that is impossible, the time when this node received it. */
function trueTime(givenMs: Millis, measuredMs: Millis, bootMs: Millis | undefined): Millis {
  if (bootMs === undefined) return Math.max(0, givenMs);
  const seenMs = bootMs + measuredMs;
  const isPossible = givenMs >= CLOCK_SET_MS && givenMs <= seenMs + 2 * HLC_DRIFT_MS_MAX;
  return isPossible ? givenMs : seenMs;
}

/** A contact is on a window, unless its settings say that it is on a door. */
export function mountingOf(device: Device | undefined) {
  return device?.settings.mounted_on === "door" ? "door" : "window";
}

/** The age from which it is a problem that a reading is stale. */
function overdueAgeMs({ kind, sending }: StoredReading, device: Device | undefined): Millis {
  if (sending) return sending.overdueMs ?? Infinity;

  // After a restart, a leak sensor may sleep for a day. Its driver reports a longer silence.
  return kind === "leak" && isWirelessSensor(device) ? Infinity : -Infinity;
}

function readingView(
  { entry, heardMs }: HeldEntry,
  reading: StoredReading,
  { name, isUnproven, device, failedMs, bootMs }: SampleFacts,
  nowMs: Millis,
): { readonly view: ReadingView; readonly untilMs: Millis } {
  const { sensor, kind, value, everyMs, simulated, restored, stillMs, heldMs = 0 } = reading;
  const isWireless = isWirelessSensor(device);
  const room = roomOfReading(reading, device);
  const id = deviceOfSensor(sensor);
  const part = sensor === `${id}.${room}` ? "" : sensor.slice(id.length);
  const bornMs = Math.min(nowMs, heardMs) - reading.ageMs;
  const staleMs = bornMs + freshMs(everyMs);
  const firstWrittenMs = bornMs + (reading.lateMs ?? 0);
  const markedMs = everyMs === 0 || restored === 1 ? heardMs : Infinity;
  const brokenMs = Math.min(markedMs, bornMs < failedMs ? failedMs : Infinity);
  const stale = nowMs > staleMs || isUnproven || brokenMs < Infinity;
  const overdueMs = bornMs + overdueAgeMs(reading, device);
  const isQuiet = stale && nowMs <= overdueMs && !isUnproven && failedMs === -Infinity;
  const mountedOn = kind === "contact" && mountingOf(device);
  const view: ReadingView = {
    node: entry.origin,
    sensor: `${name}/${device?.name ?? id}${part}`,
    sensorKey: sensor,
    room,
    kind,
    value: isBooleanKind(kind) ? value !== 0 : value,
    unit: unitOf(kind),
    atWallMs: trueTime(writtenAt(entry, reading) - heldMs, bornMs - heldMs, bootMs),
    ageMs: nowMs - bornMs + heldMs,
    stale,
    simulated: simulated === 1,
    ...(!countsForRoom(device?.counts_for_room, sensor, kind) && { isRuledOut: true }),
    ...(isPushed(device) && { channel: reading.key }),
    ...(isWireless && { channel: reading.key, heldMs }),
    ...(kind === "leak" && { changedMs: reading.changedMs }),
    ...(mountedOn && { mountedOn }),
    ...(stillMs === undefined ? {} : { stillMs }),
    ...(stale && { staleSinceMs: Math.min(Math.max(staleMs, firstWrittenMs), brokenMs) }),
    ...(isQuiet && { isQuiet }),
  };
  const closedMs = isOpenWindow(view) ? bornMs + OPEN_WINDOW_MS_MAX : Infinity;
  const staleUntilMs = Math.min(closedMs, isQuiet ? overdueMs : Infinity);
  return { view, untilMs: stale ? staleUntilMs : staleMs };
}
