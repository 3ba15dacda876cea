import * as v from "valibot";
import { list, time } from "../../feature/fields.ts";

const lostValue = v.object({
  key: v.string(),
  value: v.pipe(v.unknown(), v.description("Null: the default.")),
  who: v.string(),
  at: time,
  winner: v.pipe(v.string(), v.description("Who made the change that applies, and on which Pi.")),
});

/** The settings of the whole office. */
export const settingsSchema = v.object({
  values: v.pipe(
    v.record(v.string(), v.unknown()),
    v.description(
      "The settings that apply. Rules and announcements are listed by their names. A secret is " +
        "shown as `(set)` or `(set HOST)`. Only administrators get `announce`, `chat`, `influx` " +
        "and `mqtt`.",
    ),
  ),
  refused: v.pipe(
    list(v.object({ key: v.string(), reason: v.string() })),
    v.description("Stored keys that this Pi does not apply."),
  ),
  lost: v.pipe(
    list(lostValue),
    v.description("Changes that lost against another one, made at the same time."),
  ),
  default_time_zone: v.pipe(v.string(), v.description("Applies without `office.time_zone`.")),
  is_complete: v.pipe(v.boolean(), v.description("False if the integrations are left out.")),
});
export type SettingsDocument = v.InferOutput<typeof settingsSchema>;

/** A JSON Schema, with the names and defaults of all settings. */
export const settingsFormSchema = v.record(v.string(), v.unknown());
