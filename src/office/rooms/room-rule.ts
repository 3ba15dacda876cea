import { groupBy } from "#base/group-by";
import type { NodeId } from "#base/id";
import { KINDS, type Kind } from "#base/readings/kind";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { deviceOfSensor } from "../devices/shared/device-id.ts";

/** The value of one sensor. Booleans are 1 and 0. */
export interface SensorValue {
  readonly node: NodeId;
  /** The key of the sensor: `ID` or `ID.PART`. */
  readonly sensor: string;
  readonly value: number;
}

/** The rule for combining the sensors of a room. */
export interface RoomRule {
  /** Its nodes in the order in which they came (`arrivals.ts`). */
  readonly nodes: readonly NodeId[];
  /** Whether a sensor counts for the room. Charts use this to select their series. */
  counts?(sensor: string): boolean;
  /** The own Pi of a wireless or push sensor. It stands for the Pi that reported the value. */
  homeOf?(sensor: string): NodeId | undefined;
}

/** The value of a room, and the sensors that it is computed from, in the order of their rank. */
export interface RoomValue<T> {
  readonly value: number;
  readonly from: readonly [T, ...T[]];
}

/** A mean of two values gets no more digits than this. */
const DIGITS = 3;
/** Above this number of values, sorting by insertion is slow. */
const FEW_MAX = 16;

/**
 * The value of one kind in a room. Everything that shows or uses it calls this function, or its two
 * parts `countingGroups` and `combinedValue`.
 *
 * `reported` must only have sensors that count for the room. The room has the median of their
 * devices. A device with several channels counts once, with their median, so that a board with many
 * probes or a script with many channels does not outweigh the other thermometers.
 */
export function roomValue<T extends SensorValue>(
  kind: Kind,
  reported: readonly T[],
  rule: RoomRule,
): RoomValue<T> | undefined {
  const groups = countingGroups(kind, reported, rule);
  const [first, ...others] = groups.flat();
  if (first === undefined) return undefined;

  const value = combinedValue(kind, groups, (one) => one.value);
  if (KINDS[kind].combine === "median") return { value, from: [first, ...others] };
  const [source = first, ...equal] = [first, ...others].filter((one) => one.value === value);
  return { value, from: [source, ...equal] };
}

/**
 * The sensors that count, in the order of their rank. The sensors of one group count as one value.
 * No value is read, so a chart can use the result for many points in time.
 */
export function countingGroups<T extends SensorValue>(
  kind: Kind,
  reported: readonly T[],
  rule: RoomRule,
): readonly (readonly T[])[] {
  const all = reported.map((one) => {
    const node = rule.homeOf?.(one.sensor) ?? one.node;
    return node === one.node ? one : { ...one, node };
  });
  if (all.length < 2) return all.map((one) => [one]);

  const sorted = [...all].sort(byRank(rule, all));
  const { combine } = KINDS[kind];
  if (combine === "median") {
    const byDevice = groupBy(sorted, ({ node, sensor }) => `${node} ${deviceOfSensor(sensor)}`);
    return [...byDevice.values()];
  }

  return (combine === "first" ? sorted.slice(0, 1) : sorted).map((one) => [one]);
}

/** Combines the result of `countingGroups`, which must not be empty. */
export function combinedValue<T>(
  kind: Kind,
  groups: readonly (readonly T[])[],
  read: (sensor: T) => number,
): number {
  const valueOfGroup = (some: readonly T[] = []) =>
    some.length === 1 ? read(some[0] as T) : median(some.map(read));
  if (groups.length === 1) return valueOfGroup(groups[0]);

  const values = groups.map(valueOfGroup);
  const { combine } = KINDS[kind];
  if (combine === "median") return median(values);
  return combine === "any" ? Math.max(...values) : Math.min(...values);
}

/** Orders sensors by the arrival of their Pis, so that a new Pi does not change which is first. */
function byRank({ nodes }: RoomRule, all: readonly SensorValue[]) {
  // Only of the nodes in this room, because an office has many.
  const ranks = new Map(all.map(({ node }) => [node, nodes.indexOf(node)]));
  const rankOf = ({ node }: SensorValue) => {
    const rank = ranks.get(node) ?? -1;
    return rank === -1 ? nodes.length : rank;
  };
  return (left: SensorValue, right: SensorValue) =>
    rankOf(left) - rankOf(right) ||
    compareTexts(left.node, right.node) ||
    compareTexts(left.sensor, right.sensor);
}

/** Sorts `values` in place. */
function median(values: number[]): number {
  if (values.length > FEW_MAX) values.sort((left, right) => left - right);
  // A report calls this for each minute. For a few values, `sort` takes several times as long.
  for (let next = 1; next < values.length; next++) {
    const value = values[next] as number;
    let at = next;
    for (; at > 0 && (values[at - 1] as number) > value; at--)
      values[at] = values[at - 1] as number;
    values[at] = value;
  }

  const middle = (values.length - 1) / 2;
  const low = values[Math.floor(middle)] ?? Number.NaN;
  const high = values[Math.ceil(middle)] ?? Number.NaN;
  return low === high ? low : Number(((low + high) / 2).toFixed(DIGITS));
}
