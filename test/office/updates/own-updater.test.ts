import assert from "node:assert/strict";
import test from "node:test";
import { OwnUpdater } from "../../../src/office/updates/own-updater.ts";
import type { UpdaterReport } from "../../../src/office/updates/tables.ts";
import { StandInUpdater } from "../../support/stand-ins/updater.ts";

/** The steps that a Pi reports if the updater shows its result before it ends the trial. */
function stepsOf(outcome: "went_back" | "stuck") {
  const updater = new StandInUpdater();
  updater.begin("2", "1");
  const { trial } = updater.now;
  updater.end(outcome, "stopped");

  const own = new OwnUpdater("boot");
  let report: UpdaterReport | undefined;
  return [{ ...updater.now, trial }, updater.now].map((status) => {
    report = own.report(report, { status, isAutomatic: false, nowMs: 0, wallMs: 0 });
    return report.attempt?.step;
  });
}

test("a result that comes before the end of its trial is not lost", () => {
  assert.deepEqual(stepsOf("went_back"), ["installing", "went-back"]);
});

test("a failed way back stops the rollout, although its trial goes on", () => {
  assert.deepEqual(stepsOf("stuck"), ["went-back", "went-back"]);
});
