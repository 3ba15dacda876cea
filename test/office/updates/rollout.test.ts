import assert from "node:assert/strict";
import test from "node:test";
import type { NodeId } from "#base/id";
import type { UpdateAttempt, UpdaterReport } from "#office/nodes/restarts";
import { RESTART_MS_MAX } from "#office/nodes/restarts";
import {
  AUTOMATIC,
  chooseUpdateTarget,
  planRollout,
  type RolloutPi,
} from "#office/updates/rollout";

const SIGNED = { version: "2", round: "a" };
const BY_ITSELF = { version: "2", round: AUTOMATIC };
const REPORT: UpdaterReport = { boot: "", hasSource: 1, needsRestart: 0, isRipe: 0 };
const RIPE = { newest: "2", isRipe: 1 };

/** A Pi that is on, and runs version 1. */
function pi(id: string, report: Partial<UpdaterReport> = {}): RolloutPi {
  const rest = { version: "1", awayMs: undefined, skip: undefined };
  return { id: id as NodeId, report: { ...REPORT, ...report }, ...rest };
}

function tried(step: UpdateAttempt["step"], target = SIGNED) {
  return { attempt: { ...target, step, log: [] } };
}

test("a Pi takes a ripe release only if it is newer than the signed version", () => {
  const own = (newest: string, isRipe: number) => ({ ...REPORT, newest, isRipe });
  assert.deepEqual(chooseUpdateTarget(SIGNED, own("3", 1)), { version: "3", round: AUTOMATIC });
  assert.equal(chooseUpdateTarget(SIGNED, own("3", 0)), SIGNED);
  assert.equal(chooseUpdateTarget(SIGNED, own("2", 1)), SIGNED);
});

test("a Pi that joins does not start beside the health check of another wave", () => {
  assert.deepEqual(planRollout(SIGNED, [pi("a"), pi("b", tried("installing"))]).turns, []);
});

test("a Pi that has the version without a source does not count as the first wave", () => {
  const byHand = { ...pi("a", { hasSource: 0 }), version: "2" };
  assert.deepEqual(planRollout(SIGNED, [byHand, pi("b"), pi("c")]).turns, ["b"]);
});

test("nobody waits for a Pi that is off, or does not take the release by itself yet", () => {
  const off = { ...pi("a", RIPE), awayMs: 1 };
  const pis = [off, pi("b", { newest: "2" }), pi("c", { ...RIPE, newest: "3" }), pi("d", RIPE)];
  assert.deepEqual(planRollout(BY_ITSELF, pis).turns, ["d"]);
});

test("a Pi may be away for a restart, but stops the rollout if it takes longer", () => {
  const stateAfter = (awayMs: number) =>
    planRollout(SIGNED, [{ ...pi("a", tried("installing")), awayMs }, pi("b")]).state;
  assert.equal(stateAfter(RESTART_MS_MAX), "running");
  assert.equal(stateAfter(RESTART_MS_MAX + 1), "stopped");
});

test("an automatic rollout does not try again what rolled back in any round", () => {
  const pis = [pi("a", { ...RIPE, ...tried("rolled-back") }), pi("b", RIPE)];
  const { state, turns } = planRollout(BY_ITSELF, pis);
  assert.deepEqual([state, turns], ["stopped", []]);
});

test("a Pi rests after a failed download, but not if an administrator starts again", () => {
  const pis = [pi("a", tried("not-installed"))];
  assert.deepEqual(planRollout(SIGNED, pis).turns, []);
  assert.deepEqual(planRollout({ ...SIGNED, round: "b" }, pis).turns, ["a"]);
});

test("the failure of an older or a newer version stands in nobody's way", () => {
  const turnsAfter = (version: string) =>
    planRollout(SIGNED, [pi("a", tried("rolled-back", { ...SIGNED, version })), pi("b")]).turns;
  assert.deepEqual(turnsAfter("1.5"), ["a"]);
  assert.deepEqual(turnsAfter("3"), ["b"]);
});

test("a failure is over when the Pi runs a newer version, or an administrator resumes", () => {
  const failed = pi("a", tried("rolled-back", BY_ITSELF));
  assert.equal(planRollout(undefined, [failed]).state, "stopped");
  assert.equal(planRollout(undefined, [{ ...failed, version: "3" }]).state, "idle");
  assert.equal(planRollout(undefined, [{ ...failed, skip: BY_ITSELF }]).state, "idle");
});
