// Tests the three-way merge that runs when someone else has changed the settings while a form was
// open. "Mine" are the user's edits, "theirs" are the other person's, and both start from `BASE`.

import assert from "node:assert/strict";
import test from "node:test";
import { type MergeRules, mergeEdits } from "#base/settings/three-way-merge";
import { mappingOf, mergePatch, type Values } from "#base/settings/values";

const RULE = { kind: "co2", above: 900, say: "Open a window." };
const BASE = {
  rules: { stuffy: RULE },
  influx: { url: "http://database:8086", bucket: "office" },
  presence: { away_after: "15min" },
  week: { holidays: ["01-01", "12-25"] },
  notifications: { hook: { to: "webhook", rooms: ["hall", "lab"] } },
};

const RULES: MergeRules = {
  isAtomic: (path) => path[0] === "rules" && path.length === 2,
  defaultAt: (path) => (path.at(-1) === "events" ? ["info", "warning"] : undefined),
};

const patched = (patch: Values) => mappingOf(mergePatch(BASE, patch));
const merge = (mine: Values, theirs: Values) =>
  mergeEdits({ base: BASE, mine: patched(mine), theirs: patched(theirs) }, RULES);
const conflicting = (mine: Values, theirs: Values) =>
  merge(mine, theirs).conflicts.map(({ path }) => path.join("."));
const hook = (fields: Values | null) => ({ notifications: { hook: fields } });

function assertMerged(mine: Values, theirs: Values, both: Values): void {
  assert.deepEqual(merge(mine, theirs), { values: patched(both), conflicts: [] });
  assert.deepEqual(merge(theirs, mine), { values: patched(both), conflicts: [] });
}

test("changes of different fields both apply, and equal changes don't conflict", () => {
  const stuffy = { above: 800 };
  assertMerged({ rules: { stuffy } }, { rules: { dry: RULE } }, { rules: { stuffy, dry: RULE } });
  assertMerged({ rules: { stuffy } }, { rules: { stuffy } }, { rules: { stuffy } });

  const friday = "closed";
  assertMerged({ week: null }, { week: { friday } }, { week: { friday, holidays: null } });
});

test("a change of the same setting is a conflict, and a rule counts as one setting", () => {
  assert.deepEqual(merge({ presence: { away_after: "5min" } }, { presence: null }).conflicts, [
    { path: ["presence", "away_after"], base: "15min", mine: "5min", theirs: undefined },
  ]);

  const rule = (stuffy: Values) => ({ rules: { stuffy } });
  assert.deepEqual(conflicting(rule({ above: 800 }), rule({ say: "Air!" })), ["rules.stuffy"]);
});

test("an edit of a destination conflicts with its deletion", () => {
  assert.deepEqual(conflicting(hook({ kinds: ["co2"] }), hook(null)), ["notifications.hook"]);
  assert.deepEqual(conflicting(hook(null), hook({ kinds: ["co2"] })), ["notifications.hook"]);
});

test("additions to and removals from a list are merged, starting from its default", () => {
  const days = (...holidays: string[]) => ({ week: { holidays } });
  assertMerged(
    days("05-01", "12-25"),
    days("01-01", "08-15", "12-25"),
    days("05-01", "08-15", "12-25"),
  );

  const sends = (...events: string[]) => hook({ events });
  assertMerged(sends("warning"), sends("info", "warning", "report"), sends("warning", "report"));
});

test("removals that together would empty a room list, which means all rooms, are a conflict", () => {
  const paths = conflicting(hook({ rooms: ["hall"] }), hook({ rooms: ["lab"] }));
  assert.deepEqual(paths, ["notifications.hook.rooms"]);
});

test("a secret is not saved for a URL that the user has not seen", () => {
  const moved = { influx: { url: "http://elsewhere:8086" } };
  assert.deepEqual(conflicting({ influx: { token: "secret" } }, moved), ["influx.url"]);
  assert.deepEqual(conflicting({ influx: { bucket: "lab" } }, moved), []);

  const slack = (fields: Values) => ({ chat: { slack: fields } });
  const paths = conflicting(slack({ bot_token: "secret" }), slack({ api_url: "http://elsewhere" }));
  assert.deepEqual(paths, ["chat.slack.api_url"]);
});
