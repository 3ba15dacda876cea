// Holds the unsaved changes to the settings, so that they survive a visit to another view. While
// there are any, the browser asks for confirmation before it leaves the page.

import type { Values } from "#base/settings/values";
import { Shared } from "../browser/shared.ts";
import { signOutCount } from "../connection/credential.ts";

/** The settings before the user's changes (`base`) and after them (`values`). */
export interface SettingsDraft {
  readonly base: Values;
  readonly values: Values;
  /** Whether the draft includes the sections that only administrators can read. */
  readonly isComplete: boolean;
}

/** The current draft, or undefined if there are no unsaved changes. */
export const settingsDraft = new Shared<SettingsDraft | undefined>(undefined);

// A draft can hold settings that only administrators may read.
signOutCount.listen(() => settingsDraft.set(undefined));

window.addEventListener("beforeunload", (event) => {
  if (settingsDraft.value === undefined) return;

  event.preventDefault();
  // Chrome before version 119 only asks for confirmation if this is set.
  event.returnValue = true;
});
