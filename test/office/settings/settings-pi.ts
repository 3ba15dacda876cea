import assert from "node:assert/strict";
import { SeededRandom } from "#base/random";
import type { Values } from "#base/settings/values";
import { settingChanges } from "#office/settings/changes";
import { SharedSettings } from "#office/settings/shared-settings";
import { settingsTable } from "#office/settings/tables";
import { settingsDocument } from "#office/settings/view";
import { contextWith } from "../../support/fakes/context.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { Site } from "../../support/office-site.ts";

/** A Pi in memory with its settings. */
export class SettingsPi extends Site {
  readonly settings = new SharedSettings(
    contextWith({ self: this.self, replica: this.replica, clock: new ManualClock(), mesh: {} }),
  );
  /** The keys of the entries that it wrote. */
  readonly written: string[] = [];

  constructor(at = 1) {
    super(at, `pi-${at}`, at);
  }

  view() {
    return settingsDocument(this.replica, "administrator");
  }

  /** The reason why an administrator's patch is refused. "" if it is taken. */
  refusal(patch: Values): string {
    const changes = settingChanges(this.view(), patch, new SeededRandom(1));
    for (const { key, value } of changes) {
      const parsed = settingsTable.parse(key, JSON.stringify(value));
      if (!parsed.ok) return parsed.error.detail;
    }
    const checked = this.settings.check(changes);
    if (!checked.ok) return checked.error.detail;
    for (const change of changes) this.change(change, 0);
    this.written.push(...changes.map(({ key }) => key));
    return "";
  }

  set(patch: Values): void {
    assert.equal(this.refusal(patch), "");
  }
}
