import type { Values } from "#base/settings/values";
import { Shared } from "../browser/shared.ts";

/** The settings with the person's changes, and those that the person began with. */
export interface SettingsDraft {
  readonly base: Values;
  readonly values: Values;
  /** Whether it has the sections that only administrators can read. */
  readonly isComplete: boolean;
}

/** The changes that are not saved yet. They stay while the person looks at other views. */
export const settingsDraft = new Shared<SettingsDraft | undefined>(undefined);

window.addEventListener("beforeunload", (event) => {
  if (settingsDraft.value === undefined) return;
  event.preventDefault();
  // Chrome before 119 asks only with this.
  event.returnValue = true;
});
