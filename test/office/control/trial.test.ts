import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS, MINUTE_MS } from "../../../src/base/time/time.ts";
import type { RuleTrialDocument } from "../../../src/office/control/schemas.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { storePast } from "./stored-past.ts";

const HOUR_S = 3_600;

test("a trial counts short peaks that the means of hours hide, for any span", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-0", "lab");
  // Above the limit for 20 minutes of each hour. The mean of an hour is 800.
  const valueAt = (atMs: number) => (atMs % HOUR_MS < 20 * MINUTE_MS ? 1_200 : 600);
  storePast(pi, { hour: 2, minute: 2 }, [{ sensor: "air", kind: "co2", valueAt }]);
  const rule = { kind: "co2", above: 900, switch: "ventilation" };
  for (const span of ["3d", "40d"]) {
    const body = { room: "lab", rule, for: span };
    const trial = await office.wait(pi.call<RuleTrialDocument>("POST /v1/rules/try", body));
    // Two days, and today until 8:00.
    assert.deepEqual([trial.on_s, trial.starts], [(56 * HOUR_S) / 3, 56]);
    assert.ok(trial.points.length <= 1_101);
    const shownS = trial.points.reduce((sum, [, , share]) => sum + share * trial.step_s, 0);
    assert.ok(Math.abs(shownS / trial.on_s - 1) < 0.02, `${shownS} s in the chart`);
  }
});
