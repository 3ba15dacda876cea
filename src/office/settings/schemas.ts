import * as v from "valibot";
import { described, list, time } from "#feature/fields";

const lostValue = v.object({
  key: v.string(),
  value: described(v.unknown(), "Null: the default."),
  who: v.string(),
  at: time,
  winner: described(v.string(), "Who made the change that applies, and on which Pi."),
});

export const settingsSchema = v.object({
  values: described(
    v.record(v.string(), v.unknown()),
    "The settings that apply. Rules and announcements are listed by their names. A secret is " +
      "shown as `(set)` or `(set HOST)`. Only administrators get `announce`, `chat`, `influx` " +
      "and `mqtt`.",
  ),
  refused: described(
    list(v.object({ key: v.string(), reason: v.string() })),
    "Stored keys that this Pi does not apply.",
  ),
  lost: described(list(lostValue), "Changes that lost against another one, made at the same time."),
  default_time_zone: described(v.string(), "Applies without `office.time_zone`."),
  is_complete: described(v.boolean(), "False if the integrations are left out."),
});
export type SettingsDocument = v.InferOutput<typeof settingsSchema>;

/** A JSON Schema, with the names and defaults of all settings. */
export const settingsFormSchema = v.record(v.string(), v.unknown());
