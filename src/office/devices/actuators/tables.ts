// The feature `control` writes these rows. They lie here, because earlier features read them.

import { bytes, nested, oneOf, optional, type RecordOf, record, text, uint } from "#base/bytes/tlv";
import type { NodeId } from "#base/id";
import { type Switched, UNIT_MODES } from "#base/readings/actuator";
import { compareStamps } from "#base/time/hlc";
import { HOUR_MS } from "#base/time/time";
import type { Entry } from "#mesh/protocol/replica/entry";
import type { Replica } from "#mesh/protocol/replica/replica";
import { nameKey } from "#mesh/tables/keys";
import type { HeardRow } from "#mesh/tables/single-writer-table";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import type { ToWrite } from "#mesh/tables/table";
import { type ActuatorDevice, isInNetwork, officeDevices } from "../devices.ts";

/**
 * The strength of a request to run. If a room's heating and cooling both want to, the higher wins.
 */
export const CLAIMS = { none: 0, schedule: 1, person: 2, frost: 3 } as const;

const WORD_BYTES_MAX = 64;
/** The longest host name, with a port. */
export const ADDRESS_BYTES_MAX = 260;
/** A quarter of the largest entry each. */
const JSON_BYTES_MAX = 3_000;
const NEXT_BYTES_MAX = 400;
const HASH_BYTES = 32;
export const OVERRIDE_MS_MAX = 7 * 24 * HOUR_MS;

/** A name of 40 characters in any script. */
const WHO_BYTES_MAX = 160;

const STATES: readonly Switched[] = ["off", "on"];

const switchEventFields = {
  policy: text(1, JSON_BYTES_MAX),
  facts: text(2, JSON_BYTES_MAX),
  state: oneOf(3, STATES),
  policyHash: bytes(4, HASH_BYTES, HASH_BYTES),
  factsHash: bytes(5, HASH_BYTES, HASH_BYTES),
  resultHash: bytes(6, HASH_BYTES, HASH_BYTES),
  /** When the node decided, by its clock. Only to show to people. */
  wallMs: uint(7),
  /** Counts the changes, from 1. */
  number: uint(8),
};
/** A switch event (`switch-event.ts`). */
export const switchEventRecord = record(switchEventFields);
export type SwitchEventRecord = RecordOf<typeof switchEventFields>;

const unitFields = {
  job: oneOf(1, ["heating", "cooling"] as const),
  /** The mode that it reports. */
  mode: optional(oneOf(2, UNIT_MODES)),
  /** Its last report (`settingOf`). Missing while a command is on its way. */
  setting: optional(text(3, WORD_BYTES_MAX)),
  /** The shift of its setpoint in °C, as text because it has a sign. */
  shift: text(4, WORD_BYTES_MAX),
};
/** The part of an actuator's row that only an air conditioner has. */
export type UnitRecord = RecordOf<typeof unitFields>;

const actuatorFields = {
  /**
   * Higher than in all rows of this actuator that the Pi knew. The next Pi continues the highest.
   */
  version: uint(1),
  /** 1: the Pi has stopped switching it, or has restarted. */
  isOver: optional(uint(2, 1)),
  /** 1: the Pi has just left it to another one, and has not restarted since. */
  isHandover: optional(uint(15, 1)),
  /** The last change, if a Pi made it while another Pi was out of contact. */
  switchedApart: optional(oneOf(16, STATES)),
  /** The state for which the safety limits count, and 1 if the device confirms it. */
  state: oneOf(3, STATES),
  isConfirmed: optional(uint(8, 1)),
  /** How long it had had this state when this was written, and since when by the node's clock. */
  ageMs: uint(4),
  wallMs: uint(5),
  /** The last decision, with the desired state, and the last command. */
  decision: nested(6, switchEventRecord),
  sent: optional(oneOf(9, STATES)),
  /** The event that will change that decision, as the JSON of a `NextChange`. */
  next: optional(text(17, NEXT_BYTES_MAX)),
  /** A person's request, and how long it still lasts. Without `who`: made at the device. */
  request: optional(
    nested(
      7,
      record({
        state: oneOf(1, STATES),
        who: optional(text(2, WHO_BYTES_MAX)),
        leftMs: uint(3, OVERRIDE_MS_MAX),
        /** 1: it may also have been the command of a Pi that was out of contact. */
        isDoubtful: optional(uint(4, 1)),
      }),
    ),
  ),
  tripped: optional(text(10, WORD_BYTES_MAX)),
  /** Grows with each trip and each reset. For `tripped`, the row with the highest one counts. */
  tripVersion: optional(uint(14)),
  /** The first MAC address that answered at the plug's address. */
  plug: optional(
    nested(11, record({ address: text(1, ADDRESS_BYTES_MAX), mac: text(2, WORD_BYTES_MAX) })),
  ),
  /** 1: it is not in its safe state, and nothing changes that if its node dies. */
  stays: optional(uint(12, 1)),
  /** The last request that its node has heard (`last-request.ts`). */
  heard: optional(
    nested(
      13,
      record({
        /** The room in its key. Before any request: the first room of the device. */
        room: text(1, WORD_BYTES_MAX),
        wallMs: optional(uint(2)),
        /** It is at least this old. This counts only while a Pi serves the actuator. */
        ageMs: uint(3, OVERRIDE_MS_MAX),
        /** 1: it should still last, but came too late or has ended early. */
        isLost: optional(uint(4, 1)),
        /** The thermostat's mode when the device was last read (`lastModeChoice`). */
        modeId: optional(text(5, WORD_BYTES_MAX)),
      }),
    ),
  ),
  /** For heating and cooling: how much it wants to run (`CLAIMS`), and 1 if it may be running. */
  claim: optional(uint(20, CLAIMS.frost)),
  mayRun: optional(uint(21, 1)),
  /** For a heater, in 0.01 K: its room when the run began, and when its limit ends (`RunLimit`). */
  coldRunFrom: optional(uint(30)),
  limitedUntil: optional(uint(31)),
  /** For a valve: whether it reports that it heats, and its confirmed setpoint in 0.01 °C. */
  valve: optional(
    nested(
      22,
      record({
        state: optional(oneOf(1, STATES)),
        setpoint: optional(uint(2)),
        /** 1: the room's thermometer has shifted that setpoint away from the target. */
        isShifted: optional(uint(3, 1)),
        unit: optional(nested(4, record(unitFields))),
      }),
    ),
  ),
};
export type ActuatorRecord = RecordOf<typeof actuatorFields>;

/** The state of an actuator, by the id of its device. Only the row of the serving Pi is shown. */
export const actuatorTable = singleWriterTable({
  name: "actuator",
  key: nameKey,
  record: record(actuatorFields),
  afterRestart: (actuator) => ({ ...actuator, isOver: 1, isHandover: undefined }),
  aged: ({ request, ...actuator }, moreMs) => ({
    ...actuator,
    ageMs: actuator.ageMs + moreMs,
    request: request && { ...request, leftMs: Math.max(0, request.leftMs - moreMs) },
  }),
  kept: keepLastRows,
  lists: ["actuators", "thermostats"],
});

export type ActuatorRow = HeardRow<string, ActuatorRecord>;

/** The rows of an actuator, the newest first. For a wired one only that of its own Pi counts. */
export function rowsOf(replica: Replica, device: ActuatorDevice): readonly ActuatorRow[] {
  const pis = isInNetwork(device)
    ? [...replica.origins()].map(({ origin }) => origin)
    : [device.pi];
  return pis
    .flatMap((pi) => actuatorTable.row(replica, pi, device.id) ?? [])
    .sort(
      (left, right) =>
        right.value.version - left.value.version ||
        // Two Pis can write the same version during a network partition.
        (left.value.isOver ?? 0) - (right.value.isOver ?? 0) ||
        compareStamps(right.entry.stamp, left.entry.stamp),
    );
}

/**
 * Copies the rows of the network devices that a removed Pi was the last to control. The Pi that
 * takes over then continues their manual overrides, trips and run times, as in any other failover.
 */
function keepLastRows(replica: Replica, self: NodeId, removed: readonly Entry[]): ToWrite[] {
  return removed.flatMap((entry) => {
    const last = actuatorTable.read(entry);
    const device = last && officeDevices(replica).get(last.key);
    if (last === undefined || device?.role !== "actuator" || !isInNetwork(device)) return [];

    const isContinued = rowsOf(replica, device).some(
      ({ origin, value }) =>
        value.version >= last.value.version || (origin === self && value.isOver !== 1),
    );
    if (isContinued) return [];

    return { key: entry.key, value: actuatorTable.encode({ ...last.value, isOver: 1 }) };
  });
}
