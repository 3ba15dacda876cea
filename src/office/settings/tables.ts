import * as v from "valibot";
import { record, text, uint } from "#base/bytes/tlv";
import { oncePer } from "#base/once-per";
import type { Replica } from "#mesh/protocol/replica/replica";
import { singleKey, textKey } from "#mesh/tables/keys";
import { type LwwMapRow, lwwMap } from "#mesh/tables/lww-map";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import { checkSetting, resolve } from "./resolve.ts";
import { canBeSecret } from "./secrets.ts";
import { FIRST_RULE_KEY, READY_RULES } from "./shared/ready-rules.ts";

const storedSetting = v.object({
  /** `resolve.ts` checks the key and the value, so that a Pi can say what it does not apply. */
  value: v.unknown(),
  /** For a secret: the host that it was entered for. */
  host: v.optional(v.string()),
});
type Row = LwwMapRow<string, v.InferOutput<typeof storedSetting>>;

/** One row for each setting, such as `presence.away_after`, and for each rule: `rules.NAME`. */
export const settingsTable = lwwMap({
  name: "setting",
  key: textKey(() => true),
  schema: storedSetting,
  isPrivate: canBeSecret,
  lists: ["rooms", "nodes", "subnets"],
  log: "with value",
  hasFields: (key) => key.startsWith("rules."),
  // The first rule exists without a row, so deleting it stores null.
  isDeletion: ({ value }) => value === null,
  example: { key: "presence.away_after", value: { value: "10min" } },
});

/** The time zone of a Pi's system unless it is UTC, and the Pi's rank in the order of joining. */
export const zoneTable = singleWriterTable({
  name: "zone",
  key: singleKey,
  record: record({ zone: text(1, 64), rank: uint(2) }),
});

export const SETTINGS_TABLES = [settingsTable, zoneTable];

/** Each value is checked once, however often other keys change. */
const settingOf = oncePer(({ key, value: { value, host } }: Row) => checkSetting(key, value, host));

const resolved = oncePer((rows: readonly Row[]) => {
  const stored = new Map(rows.map((row) => [row.key, settingOf(row)]));
  const first = rows.find(({ key }) => key === FIRST_RULE_KEY);
  if (!first) stored.set(FIRST_RULE_KEY, checkSetting(FIRST_RULE_KEY, READY_RULES.stuffy));
  else if (first.value.value === null) stored.delete(FIRST_RULE_KEY);
  return { ...resolve(stored), stored };
});

/** The stored settings, and those that apply. The same object until one changes. */
export function currentSettings(replica: Replica) {
  return resolved(settingsTable.rows(replica));
}
