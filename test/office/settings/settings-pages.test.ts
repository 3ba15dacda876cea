import assert from "node:assert/strict";
import test from "node:test";
import { SCHEMA_BY_KEY } from "#config/office-schema";
import { pagesOf, SETTINGS_SECTIONS, sectionOf } from "#office/settings/shared/settings-pages";

test("each office setting is on exactly one page of Settings", () => {
  for (const key of SCHEMA_BY_KEY.keys()) assert.equal(pagesOf([key]).length, 1, key);
  for (const section of Object.values(SETTINGS_SECTIONS).flat()) {
    assert.ok(SCHEMA_BY_KEY.has(section), section);
  }
});

test("a setting can be on a different page than the rest of its section", () => {
  assert.deepEqual(pagesOf(["office.quiet_hours", "notifications.team.url"]), ["rules", "alerts"]);
  assert.equal(sectionOf("office.language"), "office");
  assert.equal(sectionOf("weekend"), undefined);
});
