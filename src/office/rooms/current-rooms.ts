import { isName } from "#base/readings/reading";
import type { Millis } from "#base/time/time";
import type { OriginState } from "#mesh/protocol/replica/origin-state";
import type { Replica } from "#mesh/protocol/replica/replica";
import { type Device, officeDevices } from "../devices/devices.ts";
import { deviceOfSensor } from "../devices/shared/device-id.ts";
import {
  type StoredReading,
  type StoredSample,
  sampleRows,
  samplesIn,
} from "../devices/stored-readings.ts";
import { type NamedNode, namedNodes, roomOfNode } from "../nodes/nodes.ts";
import { bookingsTable } from "./bookings.ts";
import type { RoomRules } from "./chosen-sensors.ts";
import { type DoorFold, doorFolds } from "./doors.ts";
import { likelihoodOf, occupancies, stateOf } from "./occupancy.ts";
import { goneRooms, recordedRooms } from "./room-life.ts";
import {
  counted,
  deviceFailures,
  newestFirst,
  type ReadingsContext,
  roomOfReading,
  roomViews,
  type SampleView,
  samplesOfNode,
  startOfClock,
} from "./rooms.ts";
import type { AnyTargetView, ReadingView, RoomDetails, RoomView } from "./views.ts";

export interface OfficeNow extends ReadingsContext {
  readonly rules: RoomRules;
  readonly details: ReadonlyMap<string, RoomDetails>;
  readonly targets: readonly AnyTargetView[];
  /** How fast motion stops counting as a sign that a room is occupied. */
  readonly halfLifeMs: Millis;
}

/** The readings of a node, with what they were computed from. */
interface KnownNode extends Pick<NamedNode, "name" | "isSilent"> {
  readonly bootMs: Millis | undefined;
  readonly revision: number;
  readonly untilMs: Millis;
  readonly samples: ReadonlyMap<StoredSample, SampleView>;
  /** Its own room, and those of its readings and bookings. */
  readonly rooms: ReadonlySet<string>;
  /** The time of the ages. */
  atMs: Millis;
}

interface KnownRoom {
  readonly view: RoomView;
  atMs: Millis;
}

/**
 * All rooms and readings. An office of 200 Pis has 1,000 readings, and several questions a second.
 * So only the rooms are computed again in which something happened. In all others, the ages are
 * updated in place.
 */
export class CurrentRooms {
  private readonly nodes = new Map<OriginState, KnownNode>();
  private readonly rooms = new Map<string, KnownRoom>();
  /** The rooms to compute again. */
  private readonly touched = new Set<string>();
  private before: Pick<OfficeNow, "rules" | "details" | "targets"> | undefined;
  /** The Pis, devices and failures at the last look. They decide whose values count. */
  private seen: Partial<Record<"all" | "devices" | "failures" | "recorded", unknown>> = {};
  private withDoors: readonly string[] = [];
  /** The keys of all rooms, sorted. Undefined after a change, until they are read again. */
  private names: readonly string[] | undefined;
  private all: readonly RoomView[] = [];

  constructor(private readonly replica: Replica) {}

  /** The newest value of every sensor in the mesh, newest first. */
  readings(now: OfficeNow): readonly ReadingView[] {
    this.readNodes(now);
    const all = this.readingsIn(now.nowMs, doorFolds(this.replica, now.nowMs));
    const gone = goneRooms(this.replica);
    return gone.size === 0 ? all : all.filter(({ room }) => !gone.has(room));
  }

  /**
   * All known rooms, by name. A room is the same object as before if only its ages and likelihood
   * changed.
   */
  views(now: OfficeNow): readonly RoomView[] {
    const { replica, rooms, touched, before } = this;
    const { nowMs, rules, details, targets, halfLifeMs } = now;
    this.readNodes(now);
    if (before?.targets !== targets) this.touchChanged(before?.targets ?? [], targets);
    if (before?.rules !== rules || before.details !== details) rooms.clear();
    this.before = now;
    const folds = doorFolds(replica, nowMs);
    for (const room of [...this.withDoors, ...folds.keys()]) touched.add(room);
    this.withDoors = [...folds.keys()];
    const isSameList = this.names !== undefined;
    this.names ??= this.findNames(targets);
    for (const room of this.names) {
      const known = rooms.get(room);
      if (known === undefined || !growOlder(known, nowMs, halfLifeMs)) touched.add(room);
    }
    if (isSameList && touched.size === 0) return this.all;
    const readings = this.readingsIn(nowMs, folds, touched);
    const options = { halfLifeMs, nowMs, rules };
    const changed = roomViews(readings, {
      rules,
      details,
      rooms: this.names.filter((room) => touched.has(room)),
      targets: targets.filter(({ room }) => touched.has(room)),
      occupancies: occupancies(replica, now.self, readings, options),
    });
    for (const view of changed) rooms.set(view.room, { view, atMs: nowMs });
    touched.clear();
    this.all = this.names.flatMap((room) => rooms.get(room)?.view ?? []);
    return this.all;
  }

  /** The keys of all rooms, sorted (`room-life.ts`). Forgets all others. */
  private findNames(targets: readonly AnyTargetView[]): readonly string[] {
    const names = new Set(targets.flatMap(({ room, value }) => (value === null ? [] : room)));
    for (const node of this.nodes.values()) for (const room of node.rooms) names.add(room);
    for (const { room } of officeDevices(this.replica).values()) if (room) names.add(room);
    for (const room of recordedRooms(this.replica).kept) names.add(room);
    for (const room of goneRooms(this.replica)) names.delete(room);
    for (const room of this.rooms.keys()) if (!names.has(room)) this.rooms.delete(room);
    return [...names].sort();
  }

  /** Reads the entries of the nodes that changed. */
  private readNodes(now: OfficeNow): void {
    const { replica, nodes } = this;
    const { self, nowMs, arrivals } = now;
    const bootMs = startOfClock(now);
    const all = namedNodes(replica, self, nowMs, arrivals);
    const devices = officeDevices(replica);
    const { seen } = this;
    const failures = deviceFailures(replica);
    const recorded = recordedRooms(replica);
    this.seen = { all, devices, failures, recorded };
    const isSameOffice = all === seen.all && failures === seen.failures;
    if (seen.devices !== devices || seen.recorded !== recorded) this.names = undefined;
    for (const named of all) {
      const { node, name, isSilent } = named;
      const { revision } = node;
      const known = nodes.get(node);
      const isSame = known?.name === name && known.isSilent === isSilent && known.bootMs === bootMs;
      if (isSame && isSameOffice && known.revision === revision && nowMs <= known.untilMs) {
        if (devices === seen.devices || hasSameDevices(known, devices)) continue;
      }
      if (known) ageSamples(known, nowMs);
      const samples = samplesOfNode(replica, named, now, isSame ? known.samples : undefined);
      const stated = [roomOfNode(node), ...bookingsTable.rowsIn(node).map(({ key }) => key)];
      const rooms = new Set(stated.filter(isName));
      let untilMs = Number.POSITIVE_INFINITY;
      for (const sample of samples.values()) {
        untilMs = Math.min(untilMs, sample.untilMs);
        for (const { room } of sample.readings) rooms.add(room);
      }
      nodes.set(node, { name, isSilent, bootMs, revision, rooms, atMs: nowMs, samples, untilMs });
      this.touchMissing(samples, known?.samples);
      this.touchMissing(known?.samples, samples);
      if ([...rooms].join() !== [...(known?.rooms ?? [])].join()) this.names = undefined;
    }
    if (nodes.size === all.length) return;
    for (const [node, known] of nodes) {
      if (replica.state(node.origin) === node) continue;
      nodes.delete(node);
      this.touch(known.rooms);
      this.names = undefined;
    }
  }

  /** Both lists are sorted, so the targets that changed lie between a common start and end. */
  private touchChanged(old: readonly AnyTargetView[], targets: readonly AnyTargetView[]): void {
    const shorter = Math.min(old.length, targets.length);
    let start = 0;
    let end = 0;
    while (start < shorter && old[start] === targets[start]) start += 1;
    while (start + end < shorter && old.at(-1 - end) === targets.at(-1 - end)) end += 1;
    const changed = [old, targets].map((all) => all.slice(start, all.length - end));
    this.touch(changed.flat().map(({ room }) => room));
    const [before, now] = changed.map((all) =>
      all.flatMap(({ room, value }) => (value === null ? [] : room)).join(),
    );
    if (before !== now) this.names = undefined;
  }

  /** Touches the rooms of the samples that the others lack. */
  private touchMissing(some?: KnownNode["samples"], others?: KnownNode["samples"]): void {
    for (const [stored, sample] of some ?? []) {
      if (others?.get(stored) !== sample) this.touch(sample.readings.map(({ room }) => room));
    }
  }

  private touch(rooms: Iterable<string>): void {
    for (const room of rooms) this.touched.add(room);
  }

  /** The readings in some rooms, or all of them. */
  private readingsIn(
    nowMs: Millis,
    folds: ReadonlyMap<string, DoorFold>,
    rooms?: ReadonlySet<string>,
  ): readonly ReadingView[] {
    const found: ReadingView[] = [];
    // In the order of the replica, which decides between readings of the same age.
    for (const origin of this.replica.origins()) {
      const node = this.nodes.get(origin);
      if (node === undefined || (rooms && !haveCommon(node.rooms, rooms))) continue;
      ageSamples(node, nowMs);
      for (const { readings } of node.samples.values()) {
        for (const reading of readings) {
          if (rooms?.has(reading.room) ?? true) found.push(counted(reading, this.replica, folds));
        }
      }
    }
    return newestFirst(found);
  }
}

/**
 * The rooms with these keys, sorted, as they are in the list of all rooms. A deleted room is left
 * out. A key that the office doesn't know gives a room without values.
 *
 * It reads only their own samples, and remembers nothing. Most Pis have no page open, and need only
 * the rooms of their outputs and those that may get advice.
 */
export function singleRooms(
  replica: Replica,
  keys: Iterable<string>,
  now: OfficeNow,
): readonly RoomView[] {
  const { self, nowMs, arrivals, rules, details } = now;
  const rooms = new Set(keys);
  if (rooms.size === 0) return [];
  for (const room of goneRooms(replica)) rooms.delete(room);

  const folds = doorFolds(replica, nowMs);
  const context = { ...now, rooms };
  const found = namedNodes(replica, self, nowMs, arrivals)
    .flatMap((node) => [...samplesOfNode(replica, node, context).values()])
    .flatMap(({ readings }) => readings.filter(({ room }) => rooms.has(room)));
  const readings = newestFirst(found.map((view) => counted(view, replica, folds)));

  return roomViews(readings, {
    rooms,
    rules,
    details,
    targets: now.targets.filter(({ room }) => rooms.has(room)),
    occupancies: occupancies(replica, self, readings, now),
  });
}

/** The keys of the rooms in which any Pi has a matching reading, even one that does not count. */
export function roomsWithReading(
  replica: Replica,
  matches: (reading: StoredReading) => boolean,
): ReadonlySet<string> {
  const devices = officeDevices(replica);
  const rooms = new Set<string>();
  for (const node of replica.origins()) {
    for (const { entry } of sampleRows(node)) {
      for (const { sensor, readings } of samplesIn(entry)) {
        for (const reading of readings) {
          if (matches(reading))
            rooms.add(roomOfReading(reading, devices.get(deviceOfSensor(sensor))));
        }
      }
    }
  }
  return rooms;
}

function haveCommon(some: ReadonlySet<string>, others: ReadonlySet<string>): boolean {
  for (const one of some) if (others.has(one)) return true;
  return false;
}

/** A sample without a device never counts as the same, because that may have been removed. */
function hasSameDevices({ samples }: KnownNode, devices: ReadonlyMap<string, Device>): boolean {
  for (const { id, device } of samples.values()) {
    if (device === undefined || device !== devices.get(id)) return false;
  }
  return true;
}

function ageSamples(node: KnownNode, nowMs: Millis): void {
  if (nowMs === node.atMs) return;
  for (const { readings } of node.samples.values()) addAge(readings, nowMs - node.atMs);
  node.atMs = nowMs;
}

/** Returns false if the room is no longer occupied, or is so now. It must be computed again. */
function growOlder(known: KnownRoom, nowMs: Millis, halfLifeMs: Millis): boolean {
  const laterMs = nowMs - known.atMs;
  const { readings, occupancy } = known.view;
  if (occupancy?.likelihood !== undefined) {
    const { count, movedMs, passedMs, isMoving } = occupancy;
    const aged = {
      movedMs: movedMs === undefined || isMoving ? movedMs : movedMs + laterMs,
      passedMs: passedMs === undefined ? undefined : passedMs + laterMs,
    };
    const evidence = { count, movedMs: aged.movedMs, passedMs: aged.passedMs ?? Infinity };
    const likelihood = likelihoodOf(evidence, halfLifeMs);
    if (stateOf(likelihood) !== occupancy.state) return false;
    Object.assign(occupancy, aged, { likelihood });
  }
  addAge(readings, laterMs);
  known.atMs = nowMs;
  return true;
}

function addAge(views: readonly { ageMs: Millis }[], moreMs: Millis): void {
  for (const view of views) view.ageMs += moreMs;
}
