import assert from "node:assert/strict";
import test from "node:test";
import { DAY_MS, HOUR_MS } from "#base/time/time";
import type { RulePreviewDocument } from "#office/control/schemas";
import { MemoryOffice } from "../../support/memory-office.ts";
import { storePast } from "./stored-past.ts";

const PREVIEW_MS_MAX = 3_000;
const BLOCKED_MS_MAX = 250;
const RULE = { kind: "co2", above: 900, switch: "ventilation" };
const isBusy = (atMs: number) => atMs % DAY_MS >= 9 * HOUR_MS && atMs % DAY_MS < 17 * HOUR_MS;

/** Returns this process's CPU time, which other programs on the machine don't affect. */
function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

test("previewing a rule over a year takes under 3 s, and doesn't block other work", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-0", "lab");
  storePast(pi, { hour: 365, minute: 30 }, [
    { sensor: "air", kind: "co2", valueAt: (atMs) => (isBusy(atMs) ? 1_200 : 500) },
    { sensor: "motion", kind: "motion", valueAt: (atMs) => Number(isBusy(atMs)) },
  ]);

  const body = { room: "lab", rule: RULE, from: "-365d" };
  let preview: RulePreviewDocument | undefined;
  const startedMs = cpuTimeMs();
  const tried = pi
    .call<RulePreviewDocument>("POST /v1/rules/preview", body)
    .then((result) => (preview = result));

  let blockedMs = 0;
  while (preview === undefined) {
    const beforeMs = cpuTimeMs();
    await office.run(1);
    blockedMs = Math.max(blockedMs, cpuTimeMs() - beforeMs);
  }

  const tookMs = cpuTimeMs() - startedMs;
  context.diagnostic(`${Math.round(tookMs)} ms, at most ${Math.round(blockedMs)} ms at a time`);
  const { on_s: onS, starts, unknown_s: unknownS } = await tried;
  assert.deepEqual([onS, starts, unknownS], [365 * 8 * 3_600, 365, 0]);
  assert.ok(tookMs < PREVIEW_MS_MAX, `${tookMs} ms`);
  assert.ok(blockedMs < BLOCKED_MS_MAX, `${blockedMs} ms`);
});
