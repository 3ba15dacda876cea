import type { NodeId } from "#base/id";
import { type Fault, fault } from "#base/problems/fault";
import { diagnosis } from "#base/problems/fault-error";
import type { Service } from "#base/service";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { isOnEmulatedBoard } from "#firmware-bridge/buses/hardware";
import { ofTables } from "#mesh/tables/cached";
import { absentNodes, nextAbsenceInMs, offlineNodes } from "../nodes/contact.ts";
import { isNews, recordOfFault } from "../nodes/fault-record.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { nodeRoom } from "../nodes/nodes.ts";
import { blockedDevices } from "./conflicts.ts";
import {
  DEVICE_SOURCES,
  type Device,
  hearingPis,
  listeningPis,
  officeDevices,
  reachOf,
  reportingPis,
} from "./devices.ts";
import {
  deviceProblemTable,
  deviceTable,
  frequentTable,
  heardTable,
  passwordTable,
  pushedTable,
  unreachedTable,
} from "./tables.ts";

/** How often to look for absent Pis. */
const POLL_MS = SECOND_MS;
/** A task that goes through all devices waits this long for each: 15 s with 500 devices. */
const MS_PER_DEVICE = 30;

/** A new object whenever a row changes that can move a device to another Pi. */
const assignments = ofTables([heardTable, pushedTable, frequentTable, unreachedTable], () => ({}));

/** Knows which devices this Pi serves, and publishes their problems. */
export class Devices implements Service {
  /** When a device was last edited or the working Pis last changed, monotonic. */
  changedMs: Millis = -Infinity;
  private hasLeft = false;
  private readonly listeners: (() => void)[] = [];
  private own: readonly Device[] = [];
  /** The facts from which `own` was computed. */
  private basis: Readonly<Record<string, unknown>> = {};
  private working: ReadonlySet<NodeId> = new Set();
  private cancelPoll: (() => void) | undefined;

  constructor(readonly context: FeatureContext) {}

  start(): void {
    const { mesh } = this.context;
    const tables = [...DEVICE_SOURCES, passwordTable, unreachedTable];
    mesh.onEntries((entries) => {
      if (entries.some(({ key }) => tables.some((table) => table.isChangedBy(key)))) this.poll();
    });
    mesh.every(POLL_MS, () => {
      this.poll();
      this.pollAtNextAbsence();
    });
    this.poll();
  }

  stop(): void {
    this.cancelPoll?.();
  }

  /** Repeats a task that goes through all devices. With many devices, it runs less often. */
  every(intervalMs: Millis, task: () => void): void {
    const { mesh, replica, clock } = this.context;
    let nextMs = 0;
    mesh.every(intervalMs, () => {
      if (clock.monotonicMs() < nextMs) return;
      nextMs = clock.monotonicMs() + officeDevices(replica).size * MS_PER_DEVICE;
      task();
    });
  }

  /** The devices that this Pi serves now, without those that are in conflict with another. */
  served(): readonly Device[] {
    const blocked = blockedDevices(this.context.replica);
    return this.own.filter(({ id }) => !blocked.has(id));
  }

  /** Whether this node is a laptop that has left the office. */
  get hasLeftOffice(): boolean {
    return this.hasLeft;
  }

  /**
   * A node that has left the office serves no device in the network, because strangers may have
   * their addresses. This takes effect with the next poll.
   */
  setLeftOffice(whereabouts: { readonly hasLeft: boolean }): void {
    this.hasLeft = whereabouts.hasLeft;
  }

  /** The Pis that serve a device, in their order. */
  pisOf(device: Device): readonly NodeId[] {
    return reportingPis(device, this.working, this.context.replica);
  }

  /** The signals with which the working Pis hear a device, in dBm. */
  signalsOf(id: string): readonly number[] {
    const { replica } = this.context;
    const pis = (hearingPis(replica).get(id) ?? []).filter((pi) => this.working.has(pi));
    return pis.flatMap((pi) => heardTable.get(replica, pi, id)?.signal ?? []);
  }

  /** Calls `listener` whenever `served` or a password may have changed. */
  onChange(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** The Pis that can serve devices: all but the absent ones. */
  workingPis(): ReadonlySet<NodeId> {
    const { replica, self, clock } = this.context;
    const working = new Set([self, ...[...replica.origins()].map(({ origin }) => origin)]);
    for (const pi of absentNodes(replica, self, clock.monotonicMs())) working.delete(pi);
    return working;
  }

  /** Whether an actuator switches nothing real, so that it may obey simulated sensors. */
  isSimulated({ id, config }: Device): boolean {
    if (isOnEmulatedBoard(config, this.context.hardware)) return true;

    const fakes = this.context.simulation?.actuators ?? [];
    return config.platform === "simulated_switch" || fakes.includes(id);
  }

  /** The room of a device that this Pi serves. */
  roomOf(id: string): string {
    const { replica, self, use } = this.context;
    const { room, pi = self } = officeDevices(replica).get(id) ?? {};
    return room ?? (pi === self ? use(nodesFeature).naming.room : nodeRoom(replica, pi));
  }

  /** Finds the devices that this Pi serves, if that may have changed. */
  poll(): void {
    const { replica, self, clock } = this.context;
    const all = officeDevices(replica);
    const pis = this.workingPis();
    const offline = offlineNodes(replica, self, clock.monotonicMs());
    const basis = {
      all,
      edits: deviceTable.revisionIn(replica),
      passwords: passwordTable.revisionIn(replica),
      working: [...pis].join(),
      assignments: assignments(replica),
      offline: offline.join(),
      hasLeft: this.hasLeft,
    };
    const hasChanged = (part: keyof typeof basis) => basis[part] !== this.basis[part];
    const isSame = !(["all", "passwords", "working", "hasLeft"] as const).some(hasChanged);
    if (isSame && !hasChanged("assignments") && !hasChanged("offline")) return;

    if (hasChanged("edits") || hasChanged("working")) this.changedMs = clock.monotonicMs();
    this.basis = basis;
    this.working = pis;
    const before = this.own;
    const reachable = [...all.values()].filter((device) => !basis.hasLeft || !needsLan(device));
    this.own = reachable.filter((device) =>
      listeningPis(device, this.pisOf(device), offline, replica).includes(self),
    );
    const isSameList =
      before.length === this.own.length && before.every((one, at) => one.id === this.own[at]?.id);
    if (!isSame || !isSameList) for (const listener of this.listeners) listener();
  }

  /** This Pi's rows about the devices of one role. Those of removed devices count as sensors'. */
  rowsAbout<Row extends { readonly key: string }>(
    role: Device["role"],
    rows: readonly Row[],
  ): Row[] {
    const all = officeDevices(this.context.replica);
    return rows.filter(({ key }) => (all.get(key)?.role ?? "sensor") === role);
  }

  /**
   * Writes the problems of this Pi's sensors or actuators, given the faults of their drivers.
   * Returns the devices that have a problem.
   */
  writeProblems(
    role: Device["role"],
    faultOf: (id: string) => Fault | undefined,
  ): readonly Device[] {
    const { context } = this;
    const nowMs = context.clock.monotonicMs();
    const rows = deviceProblemTable.rowsIn(context.replica.state(context.self));
    const unconfirmed = new Map(this.rowsAbout(role, rows).map((row) => [row.key, row]));
    const troubled: Device[] = [];

    for (const device of this.own.filter((one) => one.role === role)) {
      const found = this.firstFault(device, faultOf(device.id));
      if (found === undefined) continue;
      troubled.push(device);

      const record = recordOfFault(found);
      const row = unconfirmed.get(device.id);
      if (row === undefined || isNews([row.value], [record], nowMs - row.heardMs)) {
        deviceProblemTable.set(context, device.id, record);
      }
      unconfirmed.delete(device.id);
    }

    for (const id of unconfirmed.keys()) deviceProblemTable.delete(context, id);
    return troubled;
  }

  /** Lamps wait for the failover, so it must not wait for the next regular poll as well. */
  private pollAtNextAbsence(): void {
    const { replica, self, clock, timers } = this.context;
    const leftMs = nextAbsenceInMs(replica, self, clock.monotonicMs());
    this.cancelPoll?.();
    if (leftMs < 2 * POLL_MS)
      this.cancelPoll = timers.set(Math.ceil(leftMs) + 2, () => this.poll());
  }

  private firstFault(
    { id, role, room, pi }: Device,
    ofDriver: Fault | undefined,
  ): Fault | undefined {
    const { replica } = this.context;
    const conflict = blockedDevices(replica).get(id);
    if (conflict !== undefined) return diagnosis(conflict);

    const isHomeless = room === undefined && replica.state(pi) === undefined;
    const ofRoom = isHomeless ? fault("device-without-room") : undefined;
    return role === "sensor" ? (ofDriver ?? ofRoom) : (ofRoom ?? ofDriver);
  }
}

function needsLan(device: Device): boolean {
  const reach = reachOf(device);
  return reach === "network" || reach === "broker";
}
