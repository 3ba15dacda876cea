import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Fleet } from "./fleet.ts";
import { spreadMs, type WriteRecord } from "./tally.ts";
import { nowMs, until } from "./waiting.ts";

/** The length of each measurement. */
export interface Effort {
  readonly writes: number;
  readonly quietS: number;
  readonly restS: number;
  readonly busyS: number;
  readonly burstS: number;
}

const HELLO_MS = 1_000;
const FORM_MS_MAX = 180_000;
const WRITE_MS = 50;
/** Writes a second while processor time is measured. */
const BUSY_RATE = 100;
const WARM_UP = 200;
const STRAGGLER_MS = 3_000;
/** Time between the readings of a node in the idle measurement. */
const REST_WRITE_MS = 10_000;
const WITHIN_MS = 1_000;
/** The share of writes in a burst that must reach all nodes in time. */
const IN_TIME_SHARE = 0.999;
const RATE_FIRST = 64;
const RATE_MAX = 16_384;
const AFTER_KILL_S = 8;
const AFTER_KILL_WRITE_MS = 100;

/**
 * Time from the start of the processes until each has received something from each other. Members
 * repeat their first write every second, because not every system stores it for late members.
 */
export async function coldStart(fleet: Fleet): Promise<number> {
  await fleet.prepare();
  const startMs = nowMs();
  fleet.start();
  await until("all members are ready", FORM_MS_MAX, () => fleet.isOpen);
  const { members, tally } = fleet;
  let wroteMs = Number.NEGATIVE_INFINITY;
  await until("all members have received something from each other", FORM_MS_MAX, () => {
    const unheard = members.filter((index) => !tally.isHeard(index, members));
    if (nowMs() - wroteMs > HELLO_MS) {
      wroteMs = nowMs();
      for (const index of unheard) fleet.write(index);
    }
    return unheard.length === 0;
  });
  return nowMs() - startMs;
}

export interface Latency {
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Writes that did not reach all members. */
  readonly lost: number;
  readonly bytesPerWrite: number;
  readonly packetsPerWrite: number;
  readonly messagesPerWrite: number | undefined;
}

/** Writes on one member after another. Measures the time to reach all, and the traffic. */
export async function latency(fleet: Fleet, effort: Effort): Promise<Latency> {
  const { members } = fleet;
  await writeInTurn(fleet, WARM_UP);
  const idle = await cost(fleet, () => sleep(effort.quietS * 1_000));
  const fromMs = nowMs();
  const busy = await cost(fleet, () => writeInTurn(fleet, effort.writes));
  const records = fleet.tally.between(fromMs, nowMs());
  const spreads = records.map((record) => spreadMs(record, members));
  const known = spreads.filter((one) => one !== undefined);
  const share = busy.spanMs / idle.spanMs;
  const each = (whole: number, atRest: number) =>
    Math.max(0, whole - atRest * share) / effort.writes;
  return {
    p50Ms: quantile(known, 0.5),
    p99Ms: quantile(known, 0.99),
    lost: effort.writes - known.length,
    bytesPerWrite: each(busy.bytes, idle.bytes),
    packetsPerWrite: each(busy.packets, idle.packets),
    messagesPerWrite:
      busy.messages === undefined ? undefined : each(busy.messages, idle.messages ?? 0),
  };
}

async function writeInTurn(fleet: Fleet, writes: number): Promise<void> {
  const { members } = fleet;
  for (let done = 0; done < writes; done += 1) {
    // The step covers all members, but never two neighbours in a row.
    fleet.write(members[(done * 7) % members.length] ?? 0);
    await sleep(WRITE_MS);
  }
  const limitMs = nowMs() + STRAGGLER_MS;
  while (!fleet.tally.isEven(members) && nowMs() < limitMs) await sleep(WRITE_MS);
}

interface Cost extends Traffic {
  readonly messages: number | undefined;
  readonly spanMs: number;
}

async function cost(fleet: Fleet, work: () => Promise<unknown>): Promise<Cost> {
  const [messages, before, startMs] = [await fleet.messages(), traffic(), nowMs()];
  await work();
  const [after, later, endMs] = [traffic(), await fleet.messages(), nowMs()];
  return {
    bytes: after.bytes - before.bytes,
    packets: after.packets - before.packets,
    messages: later === undefined || messages === undefined ? undefined : later - messages,
    spanMs: endMs - startMs,
  };
}

/** Processor time of an average member for each write in the mesh, at 100 a second, in ms. */
export async function cpuPerWrite(fleet: Fleet, { busyS }: Effort): Promise<number> {
  const cpuS = () => fleet.footprints().reduce((sum, one) => sum + one.cpuS, 0);
  // Node.js compiles the busy code in the first half.
  fleet.burst(BUSY_RATE, 2 * busyS);
  await sleep(busyS * 1_000);
  const before = cpuS();
  await sleep(busyS * 1_000);
  return ((cpuS() - before) * 1_000) / fleet.members.length / (BUSY_RATE * busyS);
}

export interface Rest {
  readonly rssBytes: number;
  readonly pssBytes: number;
  readonly cpuSPerMinute: number;
  readonly bytesPerSecond: number;
  readonly hubRssBytes: number | undefined;
}

/** An almost idle office: each member has a reading every 10 seconds. Returns medians. */
export async function atRest(fleet: Fleet, { restS }: Effort): Promise<Rest> {
  const before = fleet.footprints();
  const [sent, startMs] = [traffic(), nowMs()];
  const { members } = fleet;
  const gapMs = REST_WRITE_MS / members.length;
  for (let at = 0; nowMs() - startMs < restS * 1_000; at += 1) {
    fleet.write(members[at % members.length] ?? 0);
    await sleep(gapMs);
  }
  const spanS = (nowMs() - startMs) / 1_000;
  const after = fleet.footprints();
  const cpu = after.map(({ cpuS }, at) => cpuS - (before[at]?.cpuS ?? 0));
  return {
    rssBytes: quantile(
      after.map(({ rssBytes }) => rssBytes),
      0.5,
    ),
    pssBytes: quantile(
      after.map(({ pssBytes }) => pssBytes),
      0.5,
    ),
    cpuSPerMinute: (cpu.reduce((sum, one) => sum + one, 0) / cpu.length / spanS) * 60,
    bytesPerSecond: (traffic().bytes - sent.bytes) / spanS,
    hubRssBytes: fleet.hubFootprint()?.rssBytes,
  };
}

/** The highest rate of writes, over all members, that all members receive within a second. */
export async function highestRate(fleet: Fleet, effort: Effort): Promise<number> {
  let best = 0;
  for (let rate = RATE_FIRST; rate <= RATE_MAX; rate *= 2) {
    if (!(await canHandle(fleet, rate, effort))) break;
    best = rate;
  }
  const between = best === 0 ? [] : [best * 1.5];
  for (const rate of between) if (await canHandle(fleet, rate, effort)) best = rate;
  return best;
}

async function canHandle(fleet: Fleet, rate: number, { burstS }: Effort): Promise<boolean> {
  const { members } = fleet;
  const fromMs = nowMs();
  fleet.burst(rate, burstS);
  await sleep(burstS * 1_000 + WITHIN_MS);
  const toMs = nowMs();
  const limitMs = toMs + STRAGGLER_MS;
  while (!fleet.tally.isEven(members) && nowMs() < limitMs) await sleep(WRITE_MS);
  const records = fleet.tally.between(fromMs, toMs);
  const inTime = records.filter((record) => (spreadMs(record, members) ?? Infinity) <= WITHIN_MS);
  return (
    inTime.length >= rate * burstS * 0.98 * IN_TIME_SHARE &&
    inTime.length >= records.length * IN_TIME_SHARE
  );
}

export interface AfterKill {
  /** Share of the survivors' first second of writes that was delivered within a second. */
  readonly firstSecondShare: number;
  /** Time until all writes are delivered within a second again; undefined if never. */
  readonly wholeAgainMs: number | undefined;
  /** Time until all survivors had all writes of the first second; undefined if never. */
  readonly evenMs: number | undefined;
}

/** Kills every second member. The others continue to write ten times per second. */
export async function afterKill(fleet: Fleet): Promise<AfterKill> {
  const victims = fleet.members.filter((index) => index % 2 === 1);
  const killMs = nowMs();
  fleet.kill(victims);
  const { members } = fleet;
  for (let at = 0; nowMs() - killMs < AFTER_KILL_S * 1_000; at += 1) {
    fleet.write(members[at % members.length] ?? 0);
    await sleep(AFTER_KILL_WRITE_MS / members.length);
  }
  const [writtenMs, limitMs] = [nowMs(), nowMs() + STRAGGLER_MS];
  while (!fleet.tally.isEven(members) && nowMs() < limitMs) await sleep(WRITE_MS / 4);
  const isEven = fleet.tally.isEven(members);
  const records = [...fleet.tally.between(killMs, writtenMs)].sort((a, b) => a.atMs - b.atMs);
  const first = records.filter(({ atMs }) => atMs < killMs + 1_000);
  const late = records.filter((record) => share([record], members) < 1).at(-1);
  const everWhole = late === undefined || late.atMs < writtenMs - 1_000;
  return {
    firstSecondShare: share(first, members),
    wholeAgainMs: everWhole ? (late === undefined ? 0 : late.atMs - killMs) : undefined,
    evenMs: isEven ? evenAfter(records, members, killMs) : undefined,
  };
}

/** When all writes of the first second had reached all members. */
function evenAfter(
  records: readonly WriteRecord[],
  members: readonly number[],
  killMs: number,
): number {
  const first = records.filter(({ atMs }) => atMs < killMs + 1_000);
  const last = first.map((record) => record.atMs + (spreadMs(record, members) ?? 0) - killMs);
  return Math.max(0, ...last);
}

/** The share of deliveries that took at most a second. */
function share(records: readonly WriteRecord[], members: readonly number[]): number {
  let [pairs, inTime] = [0, 0];
  for (const { origin, atMs, heardMs } of records) {
    for (const member of members) {
      if (member === origin) continue;
      pairs += 1;
      if ((heardMs.get(member) ?? Infinity) - atMs <= WITHIN_MS) inTime += 1;
    }
  }
  return pairs === 0 ? 0 : inTime / pairs;
}

export function quantile(numbers: readonly number[], share: number): number {
  const sorted = [...numbers].sort((left, right) => left - right);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? Number.NaN;
}

interface Traffic {
  readonly bytes: number;
  readonly packets: number;
}

/**
 * Bytes and packets sent in this network namespace, including headers and acknowledgements. Other
 * programs in the same namespace count too.
 */
function traffic(): Traffic {
  const rows = readFileSync("/proc/net/dev", "utf8").split("\n").slice(2);
  const sent = rows
    .map((row) => row.split(":")[1]?.trim().split(/\s+/).map(Number) ?? [])
    .filter((fields) => fields.length > 9);
  const sum = (at: number) => sent.reduce((total, fields) => total + (fields[at] ?? 0), 0);
  return { bytes: sum(8), packets: sum(9) };
}
