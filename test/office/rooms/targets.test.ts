import assert from "node:assert/strict";
import test from "node:test";
import { targetChange } from "#office/rooms/changes";
import { targetViews } from "#office/rooms/targets/stored-targets";
import { meet, Site } from "../../support/office-site.ts";

const TWELVE_YEARS_MS = 12 * 365 * 86_400_000;
const threeSites = () => [new Site(1, "a"), new Site(2, "b"), new Site(3, "c", TWELVE_YEARS_MS)];

function set(site: Site, value: number | undefined, nowMs: number): void {
  site.change(targetChange("lab", "temperature", value ?? null, null), nowMs);
}

const view = (site: Site | undefined) => site && targetViews(site.replica)[0];
const shown = (site: Site | undefined) => {
  const target = view(site);
  return target && [target.value, target.node_name, target.concurrent.map(({ value }) => value)];
};

test("a clock that is twelve years ahead does not win over later writes", () => {
  const [a, , ahead] = threeSites() as [Site, Site, Site];
  set(ahead, 28, 0);
  meet([a, ahead], 1);
  set(a, 20, 2);
  meet([a, ahead], 3);
  assert.deepEqual(shown(ahead), [20, "a", []]);
  assert.ok(a.replica.clock.latest.wallMs < a.wall(0) + TWELVE_YEARS_MS / 2, "it pulled a's clock");
});

test("after a partition heals, the later target wins, and the other is shown as concurrent", () => {
  const [a, b] = threeSites() as [Site, Site, Site];
  set(a, 18, 0);
  meet([a, b], 1);
  for (const value of [19, 20, 21]) set(a, value, 2);
  set(b, 25, 3);
  meet([a, b], 4);
  assert.deepEqual(shown(a), [25, "b", [21]]);
  assert.deepEqual(shown(b), shown(a));
});

test("clearing a target wins over a concurrent change, and the conflict is shown", () => {
  const [a, b] = threeSites() as [Site, Site, Site];
  set(a, 18, 0);
  meet([a, b], 1);
  set(b, undefined, 2);
  set(a, 19, 5);
  meet([a, b], 6);
  assert.deepEqual(shown(b), [null, "b", [19]]);
  set(b, undefined, 7);
  meet([a, b], 8);
  assert.deepEqual(shown(a), [null, "b", []]);
});
