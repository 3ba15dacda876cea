import { groupBy } from "#base/group-by";
import type { NodeId } from "#base/id";
import { KINDS, type Kind } from "#base/readings/kind";
import { compareTexts } from "#mesh/protocol/crdt/lattice";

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
/** Above this number of values, sorting by insertion is slow. */
const FEW_MAX = 16;

/**
 * The value of one kind in a room. Everything that shows or uses it calls this function, or its two
 * parts `votesOf` and `valueOfVotes`.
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
  const votes = votesOf(kind, reported, rule);
  const [first, ...others] = votes.flat();
  if (first === undefined) return undefined;

  const value = valueOfVotes(kind, votes, (one) => one.value);
  if (KINDS[kind].combine === "median") return { value, from: [first, ...others] };
  const [source = first, ...equal] = [first, ...others].filter((one) => one.value === value);
  return { value, from: [source, ...equal] };
}

/** The sensors that count, by their votes and in the order of their rank. No value is read. */
export function votesOf<T extends SensorValue>(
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
  const { chosen } = rule;
  const wanted = sorted.find(
    ({ node, sensor }) => node === chosen?.node && sensor === chosen.sensor,
  );
  if (wanted !== undefined) return [[wanted]];

  const { combine } = KINDS[kind];
  if (combine === "median") return votesForMedian(sorted, rule);
  return (combine === "first" ? sorted.slice(0, 1) : sorted).map((one) => [one]);
}

/** Combines the result of `votesOf`, which must not be empty. */
export function valueOfVotes<T>(
  kind: Kind,
  votes: readonly (readonly T[])[],
  read: (sensor: T) => number,
): number {
  const valueOfVote = (some: readonly T[] = []) =>
    some.length === 1 ? read(some[0] as T) : median(some.map(read));
  if (votes.length === 1) return valueOfVote(votes[0]);

  const values = votes.map(valueOfVote);
  const { combine } = KINDS[kind];
  if (combine === "median") return median(values);
  return combine === "any" ? Math.max(...values) : Math.min(...values);
}

function votesForMedian<T extends SensorValue>(
  sorted: readonly T[],
  { voterOf, isOnAir }: RoomRule,
): readonly (readonly T[])[] {
  let votes = [...groupBy(sorted, (one) => voterOf?.(one) ?? one.node)];
  if (sorted.some(({ node }) => node !== sorted[0]?.node)) {
    // Against other Pis, a Pi with adopted devices here gets no further vote.
    const adopting = new Set(sorted.flatMap((one) => (voterOf?.(one) ? one.node : [])));
    votes = votes.filter(([voter]) => !adopting.has(voter as NodeId));
    // In a tie the last vote is left out, because one lie could pull a mean anywhere. That is no
    // help if a hacked Pi could speak for all of these sensors.
    if (votes.length % 2 === 0 && !sorted.every(({ sensor }) => isOnAir?.(sensor))) votes.pop();
  }
  return votes.map(([, some]) => some);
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
