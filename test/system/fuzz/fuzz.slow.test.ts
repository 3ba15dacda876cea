import assert from "node:assert/strict";
import test from "node:test";
import { FuzzFailure, fuzz } from "./fuzz-run.ts";
import type { FuzzTarget } from "./target.ts";
import { TARGETS } from "./targets.ts";

/** The number of inputs per parser. `npm run tool -- fuzz` uses a million. */
const INPUTS = 700;
/** HTTP gets a tenth of the inputs, because each needs a connection. */
const HTTP_SHARE = 0.1;
/** Only finds parsers that hang. `npm run tool -- fuzz` on a quiet machine also finds slow ones. */
const MS_MAX = 2_000;

for (const target of TARGETS) {
  test(`the parser "${target.name}" survives random input`, async (context) => {
    context.after(() => target.close?.());
    const count = INPUTS * (target.name.startsWith("http") ? HTTP_SHARE : 1);
    const { perSecond, slowestMs } = await fuzz(target, { seed: 1, count, msMax: MS_MAX });
    context.diagnostic(`${Math.round(perSecond)} per second, slowest ${slowestMs.toFixed(1)} ms`);
  });
}

test("the fuzzer detects parsers that throw, are slow or leak memory", async () => {
  const [sample] = TARGETS;
  assert.ok(sample);
  const faultyParser = (take: FuzzTarget["take"]): FuzzTarget => ({ ...sample, take });

  const throwing = faultyParser((input) => {
    if (input.length > 3_000) throw new RangeError("too long for me");
  });
  const failure = await fuzz(throwing, { seed: 1, count: 2_000 }).then(
    () => undefined,
    (error: unknown) => error,
  );
  assert.ok(failure instanceof FuzzFailure);
  assert.match(
    failure.message,
    /too long for me[\s\S]*To repeat it: npm run tool -- fuzz --parser frame/,
  );

  const only = Number(/--input (\d+)/.exec(failure.message)?.[1]);
  await assert.rejects(fuzz(throwing, { seed: 1, count: 1, only }), (again: FuzzFailure) => {
    assert.deepEqual(again.input, failure.input);
    return true;
  });

  const slow = faultyParser(() => {
    const before = process.cpuUsage();
    while (process.cpuUsage(before).user < 130_000);
  });
  await assert.rejects(fuzz(slow, { seed: 1, count: 1 }), /took \d{3}/);

  const kept: Uint8Array[] = [];
  const leaking = faultyParser(() => void kept.push(new Uint8Array(4_000)));
  await assert.rejects(fuzz(leaking, { seed: 1, count: 3_000 }), /memory grew by/);
});
