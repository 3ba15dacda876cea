import { pick, randomInt, type SeededRandom, sample } from "#base/random";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { OverlayParameters } from "#mesh/protocol/overlay/parameters";
import type { Fault, FaultType } from "./fault.ts";
import type { Framing } from "./frames.ts";
import type { PartitionFrames } from "./network.ts";

/** A history before it runs: everything that the seed decides in advance. */
export interface SimPlan {
  readonly seed: number;
  readonly hosts: number;
  readonly framing: Framing;
  readonly partitionFrames: PartitionFrames;
  /** Numbers of the hosts that speak a newer wire version. */
  readonly newer: readonly number[];
  /** Clock speed of each host; 1 is exact. */
  readonly rates: readonly number[];
  readonly spanMs: Millis;
  readonly faults: readonly Fault[];
  /** "safety": all hosts recover before the final checks. "liveness": only a few of them do. */
  readonly mode: "safety" | "liveness";
  /** How many readings a host writes at the same moment, as a sensor with several values does. */
  readonly readingsAtOnce: number;
  /** Small views and messages reach limits that a mesh of ten nodes otherwise never has. */
  readonly parameters: Partial<OverlayParameters>;
}

const READINGS_AT_ONCE = [1, 1, 5, 12];
const PARAMETERS: readonly Partial<OverlayParameters>[] = [
  {},
  {},
  { activeMax: 3, passiveMax: 6 },
  { syncBytesMax: 2_000 },
];
/** Enough lost frames to need the repair of the broadcast tree. */
const LOSSY = { loss: 0.1, duplication: 0, reordering: 0, latencyMs: 20 };

/** Virtual length of a random history. */
export const SWARM_SPAN_MS = 10 * MINUTE_MS;
const HOSTS_MIN = 8;
/** No faults at the start, while the nodes find each other, nor at the end. */
const WARM_UP_MS = 15 * SECOND_MS;
const COOL_DOWN_MS = 60 * SECOND_MS;
const FAULTS_MAX = 24;
/** One in this many histories encodes all frames, which is slower but tests the codec. */
const ENCODED_EVERY = 16;
/** One in this many histories is a liveness run. */
const LIVENESS_EVERY = 8;

const KINDS: readonly FaultType[] = [
  "kill",
  "power-cut",
  "stop",
  "freeze",
  "flap",
  "partition",
  "one-way-partition",
  "mute",
  "storm",
  "clock-step",
  "boot-in-1970",
  "disk-full",
  "disk-lost",
  "restore",
  "clone",
  "retire",
  "newcomer",
  "deaf-lan",
];

/**
 * Makes a random history. Each seed uses only a few kinds of faults, because all kinds at once
 * would hide some bugs (swarm testing: Groce and others, ISSTA 2012). Without `nodes` the size is
 * random.
 */
export function randomPlan(random: SeededRandom, seed: number, nodes?: number): SimPlan {
  const drawn = randomSize(random);
  const hosts = nodes ?? drawn;
  const kinds = sample(random, KINDS, 1 + randomInt(random, 6));
  const count = 2 + randomInt(random, FAULTS_MAX);
  const faults = Array.from({ length: count }, () => randomFault(random, kinds, hosts));
  const plan: Omit<SimPlan, "faults" | "readingsAtOnce" | "parameters"> = {
    seed,
    hosts,
    framing: randomInt(random, ENCODED_EVERY) === 0 ? "encoded" : "by-reference",
    partitionFrames: random.next() < 0.5 ? "late" : "lost",
    newer: random.next() < 0.2 ? [randomInt(random, hosts)] : [],
    rates: Array.from({ length: hosts }, () => 1 + (random.next() - 0.5) * 0.02),
    spanMs: SWARM_SPAN_MS,
    mode: randomInt(random, LIVENESS_EVERY) === 0 ? "liveness" : "safety",
  };
  // These come last, so that older seeds keep their other faults.
  const all = [...onlyOneCardEach(faults), ...extraFaults(random, hosts)];
  return {
    ...plan,
    faults: all.sort((left, right) => left.atMs - right.atMs),
    readingsAtOnce: pick(random, READINGS_AT_ONCE) ?? 1,
    parameters: pick(random, PARAMETERS) ?? {},
  };
}

/** Faults that each history may have, whatever its kinds. */
function extraFaults(random: SeededRandom, hosts: number): readonly Fault[] {
  const atMs = () => WARM_UP_MS + random.next() * (SWARM_SPAN_MS - COOL_DOWN_MS - 2 * WARM_UP_MS);
  const host = randomInt(random, hosts);
  const faults: readonly Fault[] = [
    { atMs: atMs(), type: "remove", host, forMs: WARM_UP_MS },
    { atMs: atMs(), type: "forge", host: randomInt(random, hosts) },
    { atMs: atMs(), type: "storm", ...LOSSY, forMs: 2 * WARM_UP_MS },
  ];
  return faults.filter(() => random.next() < 0.4);
}

/** Mostly small meshes; sometimes one with more nodes than fit into a view. */
function randomSize(random: SeededRandom): number {
  const drawn = random.next();
  if (drawn < 0.8) return HOSTS_MIN + randomInt(random, 3);
  return drawn < 0.996 ? HOSTS_MIN + randomInt(random, 7) : 28 + randomInt(random, 12);
}

function randomFault(random: SeededRandom, kinds: readonly FaultType[], hosts: number): Fault {
  const lastMs = SWARM_SPAN_MS - COOL_DOWN_MS;
  const atMs = WARM_UP_MS + random.next() * (lastMs - WARM_UP_MS);
  const type = pick(random, kinds) ?? "kill";
  const host = randomInt(random, hosts);
  const forMs = Math.min(lastMs - atMs, randomSpan(random));
  switch (type) {
    case "flap": {
      const everyMs = 500 + random.next() * 3_000;
      const times = 1 + randomInt(random, Math.max(1, Math.min(20, forMs / (2 * everyMs))));
      return { atMs, type, host, times, everyMs };
    }
    case "partition": {
      const all = Array.from({ length: hosts }, (_, at) => at);
      const side = sample(random, all, 1 + randomInt(random, hosts - 1));
      return { atMs, type, side, forMs };
    }
    case "one-way-partition":
      return { atMs, type, from: host, to: randomInt(random, hosts), forMs };
    case "storm":
      return { atMs, type, ...randomStorm(random), forMs: Math.min(forMs, MINUTE_MS) };
    case "clock-step":
      return { atMs, type, host, byMs: randomClockStep(random) };
    case "boot-in-1970":
    case "retire":
      return { atMs, type, host };
    case "restore":
      return { atMs, type, host, sinceMs: Math.min(atMs, randomSpan(random)) };
    case "newcomer":
      return { atMs, type };
    case "deaf-lan":
      return { atMs, type, forMs };
    default:
      return { atMs, type, host, forMs };
  }
}

/** From 0.2 s to 200 s, evenly spread on a logarithmic scale. */
function randomSpan(random: SeededRandom): Millis {
  return 200 * 1_000 ** random.next();
}

function randomStorm(random: SeededRandom) {
  return {
    loss: random.next() < 0.5 ? 0 : 0.3 * random.next(),
    duplication: random.next() < 0.5 ? 0 : 0.3 * random.next(),
    reordering: random.next() < 0.5 ? 0 : 0.3 * random.next(),
    latencyMs: 2 + 300 * random.next() ** 2,
  };
}

function randomClockStep(random: SeededRandom): Millis {
  const far = [HOUR_MS, -HOUR_MS, 12 * 365 * 24 * HOUR_MS, -6 * 365 * 24 * HOUR_MS];
  return (random.next() < 0.5 ? pick(random, far) : undefined) ?? (random.next() - 0.5) * 20_000;
}

/** Restores or clones each disk at most once, so that the checks know what to expect. */
function onlyOneCardEach(faults: readonly Fault[]): Fault[] {
  const touched = new Set<number>();
  return faults.filter((fault) => {
    if (fault.type !== "restore" && fault.type !== "clone") return true;
    if (touched.has(fault.host)) return false;
    touched.add(fault.host);
    return true;
  });
}
