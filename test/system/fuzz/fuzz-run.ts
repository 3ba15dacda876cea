import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { pick, type Random, randomInt, SeededRandom } from "#base/random";
import { changeBytes, INPUT_BYTES_MAX } from "./mutate-bytes.ts";
import { changeFields } from "./mutate-fields.ts";
import { changeText } from "./mutate-text.ts";
import type { FuzzTarget } from "./target.ts";

/** How long a parser may take for an input. */
export const INPUT_MS_MAX = 100;
/** A slow input is tried again, because the machine may have been busy. */
const SLOW_TRIES = 5;
/** From the second try on CPU time counts, but an input that takes this long hangs. */
const HANG_MS = 10_000;
/** After this many inputs, caches are full and memory should no longer grow. */
const WARM_INPUTS = 200_000;
/**
 * How much memory may still grow then. Finds a leak of 16 bytes per input after a million inputs.
 */
const GROWTH_BYTES_MAX = 4 * 1024 * 1024;
const CHANGES_MAX = 6;
/** Keeps the inputs of neighbouring seeds different. */
const SEED_STEP = 2 ** 24;

/** Relative to the repository's root, where tests run. */
const CORPUS = "test/system/fuzz/corpus";

export interface FuzzPlan {
  readonly seed: number;
  /** Number of changed inputs, in addition to the corpus. */
  readonly count: number;
  /** Runs only this input, to repeat a failure. */
  readonly only?: number | undefined;
  /** Time limit per input in milliseconds. Default: the parser's own limit. */
  readonly msMax?: number;
  readonly progress?: (done: number) => void;
}

export interface FuzzFigures {
  readonly inputs: number;
  readonly perSecond: number;
  readonly slowestMs: number;
  readonly grownBytes: number;
}

/** A parser failed. The message has the command that repeats it. */
export class FuzzFailure extends Error {
  readonly what: string;
  readonly input: Uint8Array;

  constructor(what: string, replay: string, input: Uint8Array) {
    super(`${what}\nTo repeat it: ${replay}\ninput: ${shown(input)}`);
    this.what = what;
    this.input = input;
  }
}

/** The sample inputs of a parser. */
export function corpusOf(name: string): readonly { name: string; bytes: Uint8Array }[] {
  const folder = join(CORPUS, name);
  return readdirSync(folder)
    .sort()
    .map((file) => ({ name: file, bytes: new Uint8Array(readFileSync(join(folder, file))) }));
}

/** Runs a parser on its corpus, then on changed samples. Rejects with a FuzzFailure. */
export async function fuzz(target: FuzzTarget, plan: FuzzPlan): Promise<FuzzFigures> {
  const corpus = corpusOf(target.name);
  const samples = corpus.map(({ bytes }) => bytes);
  const startedMs = performance.now();
  let slowestMs = 0;
  let warmBytes: number | undefined;
  const one = async (input: Uint8Array, replay: string) => {
    slowestMs = Math.max(slowestMs, await feed(target, input, replay, plan.msMax));
  };
  for (const { name, bytes } of plan.only === undefined ? corpus : []) {
    await one(bytes, `node --test test/system/fuzz/fuzz.slow.test.ts (corpus file ${name})`);
  }
  const first = plan.only ?? 0;
  const last = plan.only === undefined ? plan.count : plan.only + 1;
  for (let at = first; at < last; at++) {
    if (at === Math.min(WARM_INPUTS, Math.floor(plan.count / 2))) warmBytes = heldBytes();
    const input = inputAt(target, samples, plan.seed, at);
    const how = `npm run tool -- fuzz --parser ${target.name} --seed ${plan.seed} --input ${at}`;
    await one(input, how);
    plan.progress?.(at + 1);
  }
  const seconds = (performance.now() - startedMs) / 1_000;
  const grownBytes = warmBytes === undefined ? 0 : heldBytes() - warmBytes;
  if (grownBytes > GROWTH_BYTES_MAX) {
    const how = `npm run tool -- fuzz --parser ${target.name} --seed ${plan.seed} --count ${plan.count}`;
    throw new FuzzFailure(`memory grew by ${grownBytes} bytes`, how, new Uint8Array());
  }
  return { inputs: last - first, perSecond: (last - first) / seconds, slowestMs, grownBytes };
}

/** Runs one input. Returns the time it took. */
async function feed(
  target: FuzzTarget,
  input: Uint8Array,
  replay: string,
  msMax = target.msMax ?? INPUT_MS_MAX,
): Promise<number> {
  let tookMs = Number.POSITIVE_INFINITY;
  for (let tries = 0; tries < SLOW_TRIES && tookMs > msMax; tries++) {
    const startMs = performance.now();
    const used = tries === 0 ? undefined : process.cpuUsage();
    try {
      const pending = target.take(input);
      // "await" takes longer than most parsers, so use it only if needed.
      if (pending !== undefined) await pending;
    } catch (error) {
      throw new FuzzFailure((error as Error).stack ?? String(error), replay, input);
    }
    const wallMs = performance.now() - startMs;
    tookMs = Math.min(tookMs, used === undefined || wallMs > HANG_MS ? wallMs : msSince(used));
  }
  if (tookMs > msMax) throw new FuzzFailure(`took ${tookMs} ms`, replay, input);
  return tookMs;
}

function msSince(before: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1_000;
}

/** The input with this number. It depends only on the seed and the number. */
function inputAt(
  target: FuzzTarget,
  samples: readonly Uint8Array[],
  seed: number,
  at: number,
): Uint8Array {
  const random = new SeededRandom(seed * SEED_STEP + at);
  let input = pick(random, samples) ?? new Uint8Array();
  const changes = 1 + randomInt(random, CHANGES_MAX);
  for (let change = 0; change < changes; change++) {
    const other = pick(random, samples) ?? input;
    input = structured(target, input, random) ?? changeBytes(input, random, other);
  }
  return input.slice(0, target.bytesMax ?? INPUT_BYTES_MAX);
}

function structured(
  { form, words = [] }: FuzzTarget,
  input: Uint8Array,
  random: Random,
): Uint8Array | undefined {
  if (form === "text") return random.next() < 0.8 ? changeText(input, random, words) : undefined;
  return random.next() < 0.6 ? changeFields(input, random) : undefined;
}

let collect: (() => void) | undefined;

/** Memory in use after a garbage collection. */
function heldBytes(): number {
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as () => void;
  }
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

function shown(input: Uint8Array): string {
  const text = JSON.stringify(Buffer.from(input).toString("latin1"));
  return text.length > 2_000 ? `${text.slice(0, 2_000)}... (${input.length} bytes)` : text;
}
