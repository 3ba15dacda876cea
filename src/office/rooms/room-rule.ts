import { groupBy } from "../../base/group-by.ts";
import type { NodeId } from "../../base/id.ts";
import { KINDS, type Kind } from "../../base/readings/kind.ts";
import { compareTexts } from "../../mesh/protocol/crdt/lattice.ts";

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
  /** The sensor that somebody chose for this kind. */
  readonly chosen?: Pick<SensorValue, "node" | "sensor"> | undefined;
  /** The own Pi of a wireless or push sensor. It stands for the Pi that reported the value. */
  homeOf?(sensor: string): NodeId | undefined;
  /** Whether any Pi may report this sensor, because any may hear it. */
  isOnAir?(sensor: string): boolean;
  /** The id of a sensor's device, if that has its own vote in this room. */
  voterOf?(sensor: SensorValue): string | undefined;
}

/** The value of a room, and the sensors that it is computed from, in the order of their rank. */
export interface RoomValue<T> {
  readonly value: number;
  readonly from: readonly [T, ...T[]];
}

/** A mean of two values gets no more digits than this. */
const DIGITS = 3;

/**
 * The value of one kind in a room. Everything that shows or uses it calls this function.
 *
 * The chosen sensor counts alone. Otherwise each adopted device has one vote, the median of its
 * channels. All other sensors of a Pi share one, so that a hacked Pi can't win by inventing
 * sensors. The room has the median of the votes.
 */
export function roomValue<T extends SensorValue>(
  kind: Kind,
  reported: readonly T[],
  rule: RoomRule,
): RoomValue<T> | undefined {
  const all = reported.map((one) => {
    const node = rule.homeOf?.(one.sensor) ?? one.node;
    return node === one.node ? one : { ...one, node };
  });
  const sorted = all.length < 2 ? all : [...all].sort(byRank(rule, all));
  const [first] = sorted;
  if (first === undefined) return undefined;
  const { chosen } = rule;
  const wanted = sorted.find(
    ({ node, sensor }) => node === chosen?.node && sensor === chosen.sensor,
  );
  if (wanted !== undefined) return { value: wanted.value, from: [wanted] };
  const { combine } = KINDS[kind];
  if (combine === "median") return medianOfVotes(sorted, first, rule);
  if (combine === "first") return { value: first.value, from: [first] };
  const values = sorted.map((one) => one.value);
  const value = combine === "any" ? Math.max(...values) : Math.min(...values);
  const [source = first, ...others] = sorted.filter((one) => one.value === value);
  return { value, from: [source, ...others] };
}

function medianOfVotes<T extends SensorValue>(
  sorted: readonly T[],
  first: T,
  { voterOf, isOnAir }: RoomRule,
): RoomValue<T> {
  let votes = [...groupBy(sorted, (one) => voterOf?.(one) ?? one.node)];
  if (sorted.some(({ node }) => node !== first.node)) {
    // Against other Pis, a Pi with adopted devices here gets no further vote.
    const adopting = new Set(sorted.flatMap((one) => (voterOf?.(one) ? one.node : [])));
    votes = votes.filter(([voter]) => !adopting.has(voter as NodeId));
    // In a tie the last vote is left out, because one lie could pull a mean anywhere. That is no
    // help if a hacked Pi could speak for all of these sensors.
    if (votes.length % 2 === 0 && !sorted.every(({ sensor }) => isOnAir?.(sensor))) votes.pop();
  }
  const values = votes.map(([, some]) => median(some.map(({ value }) => value)));
  const others = votes.flatMap(([, some]) => some).filter((one) => one !== first);
  return { value: median(values), from: [first, ...others] };
}

/** Adopted devices first, then by the arrival of their Pis. */
function byRank({ nodes, voterOf }: RoomRule, all: readonly SensorValue[]) {
  // Only of the nodes in this room, because an office has many.
  const ranks = new Map(all.map(({ node }) => [node, nodes.indexOf(node)]));
  const rankOf = ({ node }: SensorValue) => {
    const rank = ranks.get(node) ?? -1;
    return rank === -1 ? nodes.length : rank;
  };
  return (left: SensorValue, right: SensorValue) =>
    Number(!voterOf?.(left)) - Number(!voterOf?.(right)) ||
    rankOf(left) - rankOf(right) ||
    compareTexts(left.node, right.node) ||
    compareTexts(left.sensor, right.sensor);
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((left, right) => left - right);
  const middle = (sorted.length - 1) / 2;
  const low = sorted[Math.floor(middle)] ?? Number.NaN;
  const high = sorted[Math.ceil(middle)] ?? Number.NaN;
  return low === high ? low : Number(((low + high) / 2).toFixed(DIGITS));
}
