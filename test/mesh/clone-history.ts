import assert from "node:assert/strict";
import * as fc from "fast-check";
import { utf8 } from "#base/bytes/bytes";
import { nodeIdOfKey } from "#base/id";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { CloneWatch, OwnIncarnations } from "#mesh/own-incarnations";
import { deltasFor, vectorOf } from "#mesh/protocol/replica/sync";
import { EntryWriter } from "#mesh/protocol/replica/writer";
import { simSign } from "../simulator/trust.ts";
import { ManualClock, ManualTimers } from "../support/manual-time.ts";
import { codec, newReplica } from "./replica-bench.ts";

const CLONED = nodeIdOfKey(new Uint8Array(32).fill(7));
const KEYS = ["a", "b", "c", "d"];
const ROUNDS = 40;
const DELTA_BYTES = 100_000;
/** Longer than a node collects entries of a former incarnation. */
const WAIT_MS = 400;

/** Another node, which only receives entries. */
class Witness {
  readonly replica = newReplica();
  readonly clones = new CloneWatch(this.replica);
  hasLeft = false;

  pull(from: Witness, bytesMax: number): void {
    if (this.hasLeft || from.hasLeft) return;
    const { deltas } = deltasFor(from.replica, vectorOf(this.replica), bytesMax);
    for (const { origin, from: start, to, entries } of deltas) {
      for (const entry of entries) {
        const outcome = this.replica.join(entry, 0, 1_000);
        assert.equal(outcome.equivocation, false, "two entries have the same dot");
        if (outcome.fresh || outcome.changed) this.receive(entry);
      }
      this.replica.cover(origin, start, to);
    }
  }

  values(): Record<string, string> {
    const pairs = [...this.replica.live()].map(({ entry }): [string, string] => [
      entry.key,
      new TextDecoder().decode(entry.value),
    ]);
    return Object.fromEntries(pairs.sort());
  }

  protected receive(_: Parameters<OwnIncarnations["onEntry"]>[0]): void {}
}

/** One of the processes that share an identity. */
class CloneProcess extends Witness {
  readonly incarnations: OwnIncarnations;
  readonly wrote = new Map<string, string>();
  private readonly writer: EntryWriter;

  constructor(
    at: number,
    random: SeededRandom,
    machine: "same" | "other",
    timers: ManualTimers,
    from: Witness,
  ) {
    super();
    for (const { origin, rows } of from.replica.origins()) {
      const coverage = from.replica.state(origin)?.coverage() ?? "";
      this.replica.restore(origin, coverage, [...rows.values()]);
    }
    const boot = `${at} ${random.next()}`;
    const moved = machine === "other";
    const clock = new ManualClock();
    this.writer = new EntryWriter(this.replica, {
      self: CLONED,
      credential: utf8("member"),
      boot,
      moved,
      random,
      codec,
      sign: (body) => simSign(CLONED, body),
      carryOver: (_, value) => value,
      reserved: 0,
      reserve: () => {},
    });
    this.incarnations = new OwnIncarnations({
      boot,
      moved,
      writer: this.writer,
      clock,
      timers,
      log: silentLog,
      announce: () => {},
      leave: () => {
        this.hasLeft = true;
      },
    });
    this.writer.begin(0, 1_000);
  }

  write(key: string, value: string): void {
    if (this.incarnations.isClone) return;
    this.writer.write(key, utf8(value), 0, 1_000);
    this.wrote.set(key, value);
  }

  protected override receive(entry: Parameters<OwnIncarnations["onEntry"]>[0]): void {
    if (entry.origin === CLONED) this.incarnations.onEntry(entry);
  }
}

interface Step {
  readonly type: "write" | "send" | "receive" | "wait" | "restart";
  readonly process: number;
  readonly key: string;
}

const step: fc.Arbitrary<Step> = fc.record({
  type: fc.constantFrom("write", "send", "receive", "wait", "restart"),
  process: fc.nat(1),
  key: fc.constantFrom(...KEYS),
});

export type History = readonly [seed: number, machine: "same" | "other", steps: readonly Step[]];

/** Plays a history, then checks that one process stopped and that no write was lost. */
export function play(history: History): void {
  clonesAfter(history);
}

/** The same. Returns the clones that the remaining process reports at the end. */
export function clonesAfter([seed, machine, steps]: History): readonly string[] {
  let hasEndedAlarm = false;
  const timers = new ManualTimers(new ManualClock());
  const card = new CloneProcess(0, new SeededRandom(seed), "same", timers, new Witness());
  for (const key of KEYS) card.write(key, `${key} from before`);
  const processes = [1, 2].map(
    (at) =>
      new CloneProcess(at, new SeededRandom(seed + at), at === 2 ? machine : "same", timers, card),
  ) as [CloneProcess, CloneProcess];
  const [, second] = processes;
  const witnesses = [new Witness(), new Witness()] as const;
  for (const [at, { type, process: which, key }] of steps.entries()) {
    const writer = processes[which] ?? second;
    if (type === "write") writer.write(key, `${key} at ${at}`);
    else if (type === "send") witnesses[0].pull(writer, DELTA_BYTES);
    else if (type === "receive") writer.pull(witnesses[0], DELTA_BYTES);
    else if (type === "restart") {
      // Only the first process restarts. Its card has everything that it wrote.
      const { incarnations, wrote } = processes[0];
      if (incarnations.isClone) continue;
      incarnations.stop();
      hasEndedAlarm ||= processes[0].clones.found().length > 0;
      const again = new CloneProcess(
        at + 3,
        new SeededRandom(seed - at),
        "same",
        timers,
        processes[0],
      );
      for (const [name, value] of wrote) again.wrote.set(name, value);
      processes[0] = again;
    } else timers.advance(WAIT_MS);
  }
  for (let round = 0; round < ROUNDS; round++) {
    // The two clones have no connection to each other.
    for (const node of [...processes, witnesses[1]]) {
      witnesses[0].pull(node, DELTA_BYTES);
      node.pull(witnesses[0], DELTA_BYTES);
    }
    timers.advance(WAIT_MS);
  }
  const [first] = processes;
  const clones = processes.filter(({ incarnations }) => incarnations.isClone);
  assert.equal(clones.length, 1);
  assert.ok(clones.every(({ hasLeft }) => hasLeft));
  if (machine === "other") assert.equal(clones[0], second);
  const survivor = clones[0] === first ? second : first;
  for (const { clones: known, replica, values } of [survivor, ...witnesses].map((node) => ({
    clones: node.clones.found(),
    replica: node.replica,
    values: node.values(),
  }))) {
    assert.deepEqual(known, hasEndedAlarm ? survivor.clones.found() : [CLONED]);
    assert.deepEqual(replica.digest(), survivor.replica.digest());
    for (const key of KEYS) {
      const written = processes.flatMap(({ wrote }) => wrote.get(key) ?? []);
      const expected = written.length === 0 ? [`${key} from before`] : written;
      assert.ok(expected.includes(values[key] ?? ""), `${key}: ${values[key]}, not ${expected}`);
    }
  }
  return survivor.clones.found();
}

export const histories: fc.Arbitrary<History> = fc.tuple(
  fc.nat(),
  fc.constantFrom("same", "other"),
  fc.array(step, { maxLength: 40 }),
);
