// Builds the document in which the API returns the office settings.

import { type Values, withValue } from "#base/settings/values";
import type { Replica } from "#mesh/protocol/replica/replica";
import { firstProblems, problemsText } from "./resolve.ts";
import type { SettingsDocument } from "./schemas.ts";
import { withoutSecret } from "./secrets.ts";
import { isIntegrationSetting } from "./shared/settings-pages.ts";
import { currentSettings } from "./tables.ts";
import { defaultZone } from "./week.ts";

/**
 * Returns the settings with their secrets masked. Only administrators see the settings of
 * integrations, the addresses of proxies, and the "refused" settings, which are stored but don't
 * apply because they are invalid.
 */
export function settingsDocument(
  replica: Replica,
  reader: "administrator" | "other",
): SettingsDocument {
  const { applied, refused } = currentSettings(replica);
  const isComplete = reader === "administrator";

  let values: Values = {};
  for (const [key, { value }] of applied) {
    if (!isComplete && (isIntegrationSetting(key) || key === "access.trusted_proxies")) continue;
    values = withValue(values, key.split("."), withoutSecret(key, value));
  }

  const common = { values, default_time_zone: defaultZone(replica) };
  if (!isComplete) return { ...common, refused: [], complete: false };

  return {
    ...common,
    refused: [...refused].map(([key, problems]) => ({
      key,
      reason: problemsText(problems),
      errors: firstProblems(problems),
    })),
    complete: true,
  };
}
