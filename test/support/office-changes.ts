import { setByVisitors } from "#api/client/set-by-visitors";
import type { Values } from "#base/settings/values";
import { endingVisitorRights, ruleChange, settingChanges } from "#office/settings/changes";
import type { SettingsDocument } from "#office/settings/schemas";

/** A rule that follows the target, so that each room with a thermometer offers one. */
export const TARGET_RULE = ruleChange("too-warm", {
  kind: "temperature",
  above_target: 10,
  say: "It is much warmer than you wanted.",
});

let count = 0;

/** The changes that the page would make for a JSON Merge Patch. `get` reads as an administrator. */
export async function officeChanges(patch: object, get: (path: string) => Promise<unknown>) {
  const stored = (await get("/v1/settings/all")) as SettingsDocument;
  const changes = settingChanges(stored, patch as Values, `test-${1_000 + count++}`);
  const rights = endingVisitorRights(changes, stored.values);
  if (rights.length === 0) return changes;

  return [...(await setByVisitors({ send: (_, path) => get(path) }, rights)), ...changes];
}
