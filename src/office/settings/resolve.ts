import * as v from "valibot";
import { messageIn } from "#base/problems/rule-message";
import { type InputMistake, mistakeLine, reason } from "#base/settings/mistake";
import { mapping } from "#base/settings/schema-values";
import { secretHint, type Values, withValue } from "#base/settings/values";
import { nearest } from "#base/text/nearest";
import { type ConfigMistake, findProblems } from "#config/check";
import {
  announcement,
  entriesOf,
  type OfficeSettings,
  officeSchema,
  ruleSettings,
  SCHEMA_BY_KEY,
} from "#config/office-schema";
import { fileSchema } from "#config/schema";
import type { Rule } from "#config/shared/rule";
import { hostFor } from "./secrets.ts";

// Decides which stored settings apply. The Pi that takes a change and all Pis that read it run this
// same code, so a Pi applies nothing that its own API would refuse.

/** Each rule is one key. The limit is a guess. */
const RULE_KEY = /^rules\.[a-z0-9][\w-]{0,39}$/;
const RULES_MAX = 1_000;
/** Each field of an announcement is a key, so that its secrets stay when another one changes. */
const NOTIFICATION_KEY = /^notifications\.[a-z0-9][\w-]{0,39}\.\w+$/;
const ANNOUNCEMENTS_MAX = 64;

/** The mappings whose keys only work together. */
const CONNECTIONS = ["mqtt", "influx", "chat.slack", "chat.mattermost"];

/** The value of one key, checked alone. */
export interface Setting {
  /** As people write it. */
  readonly value: unknown;
  /** For a secret: the host that it was entered for. */
  readonly host: string;
  /** In the units and names of the code. */
  readonly parsed: unknown;
  readonly problems: readonly InputMistake[];
}

export interface Resolved {
  readonly settings: OfficeSettings;
  /** The names of the items of `settings.notifications`, in their order. */
  readonly notificationNames: readonly string[];
  /** The keys that apply, sorted. */
  readonly applied: ReadonlyMap<string, Setting>;
  /** The other keys, with the reasons. */
  readonly refused: ReadonlyMap<string, readonly InputMistake[]>;
}

/** Checks any JSON value of any key. Never throws. */
export function checkSetting(key: string, value: unknown, host = ""): Setting {
  const wrong = (problems: Setting["problems"]) => ({ value: null, host, parsed: null, problems });
  const refusal = (detail: string) => wrong([mistakeAt(key, { detail })]);
  const names = [...key.split("."), ...Object.keys(Object(value))];
  if (names.some((name) => name in Object.prototype))
    return refusal("This setting contains a reserved key. Use another name.");
  const schema = schemaOf(key);
  if (schema === undefined) return refusal(unknownKey(key));
  if (secretHint(value) !== undefined) return wrong([mistakeAt(key, SECRET_GONE)]);
  const parsed = v.safeParse(schema, value, { abortEarly: true });
  if (parsed.success) return { value, host, parsed: parsed.output, problems: [] };
  // The name of the key decides whether a message may repeat the value.
  const name = key.split(".").at(-1) ?? "";
  const found = findProblems(mapping({ [name]: schema }), { [name]: structuredClone(value) });
  return wrong(found.map((one) => mistakeInside(key, { ...one, keys: one.keys.slice(1) })));
}

type Unplaced = Omit<InputMistake, "place">;

function mistakeAt(key: string, mistake: Unplaced): InputMistake {
  return { place: key.split("."), ...mistake };
}

function mistakeInside(key: string, found: ConfigMistake): InputMistake {
  const { keys, message, isUnknownKey: _isUnknownKey, ...why } = found;
  return { place: [...key.split("."), ...keys.map(String)], detail: message, ...why };
}

/** The schema of a key's value. Undefined for unknown keys, and for whole sections. */
function schemaOf(key: string): v.GenericSchema | undefined {
  if (RULE_KEY.test(key)) return ruleSettings;
  if (NOTIFICATION_KEY.test(key)) return v.unknown();
  const schema = SCHEMA_BY_KEY.get(key);
  return schema === undefined || isSection(key) ? undefined : schema;
}

function isSection(key: string): boolean {
  const schema = SCHEMA_BY_KEY.get(key);
  return (
    /^(rules|notifications(\.[^.]*)?)$/.test(key) || (schema && entriesOf(schema)) !== undefined
  );
}

function unknownKey(key: string): string {
  const [section = "", ...rest] = key.split(".");
  const known = Object.keys(entriesOf(SCHEMA_BY_KEY.get(section) ?? {}) ?? {}).join(", ");
  const hint = known === "" ? "" : ` The section "${section}" has these settings: ${known}.`;
  if (isSection(key))
    return `This value must be a mapping of keys to values.${rest.length === 0 ? hint : ""}`;
  if (["rules", "notifications"].includes(section)) {
    return "A name can have up to 40 letters, digits and dashes.";
  }
  if (/_(?:file|env)$/.test(key)) {
    return (
      `An office setting can't refer to a file or an environment variable. Use "watercooler ` +
      'settings import" instead.'
    );
  }
  const near = nearest(key, [...SCHEMA_BY_KEY.keys()]);
  const isOwn = Object.hasOwn(fileSchema.entries, section) && (rest.length === 0 || !near);
  if (isOwn) return "This setting belongs in the watercooler.yaml file of each Pi that needs it.";
  return near === undefined
    ? `This setting doesn't exist.${hint}`
    : `This setting doesn't exist. Did you mean ${near}?`;
}

/** Leaves out what is wrong alone or together with other keys. Never throws. */
export function resolve(all: ReadonlyMap<string, Setting>): Resolved {
  const applied = new Map([...all].sort(([left], [right]) => (left < right ? -1 : 1)));
  const refused = new Map<string, readonly InputMistake[]>();
  const keysIn = (section: string) =>
    [...applied.keys()].filter((key) => key.startsWith(`${section}.`));
  const refuse = (keys: readonly string[], problems: readonly InputMistake[]) => {
    for (const key of problems.length > 0 ? keys : []) {
      if (applied.delete(key)) refused.set(key, problems);
    }
  };
  /** Checks the keys of a mapping together, and returns it parsed if it is right. */
  const together = <T>(place: string, schema: v.GenericSchema<unknown, T>): T | undefined => {
    const keys = keysIn(place);
    if (keys.length === 0) return undefined;
    const fields = keys.map((key) => [key.slice(place.length + 1), all.get(key)?.value]);
    const given = structuredClone(Object.fromEntries(fields));
    const problems = findProblems(schema, given).map((one) => mistakeInside(place, one));
    refuse(keys, problems);
    return problems.length === 0 ? v.parse(schema, given) : undefined;
  };

  for (const [key, { problems }] of all) refuse([key], problems);
  for (const [key, { host }] of applied) {
    const isMoved = host !== hostFor(key, (other) => applied.get(other)?.value);
    if (isMoved) refuse([key], [mistakeAt(key, OTHER_HOST)]);
  }
  for (const place of CONNECTIONS) together(place, SCHEMA_BY_KEY.get(place) ?? v.unknown());
  refuse(keysIn("rules").slice(RULES_MAX), [mistakeAt("rules", atMost(RULES_MAX))]);

  let sections: Values = {};
  for (const [key, { value }] of applied) {
    if (SCHEMA_BY_KEY.has(key)) sections = withValue(sections, key.split("."), value);
  }
  const settings = v.parse(officeSchema, sections);
  const places = new Set(keysIn("notifications").map((key) => key.slice(0, key.lastIndexOf("."))));
  const notificationNames: string[] = [];
  const notifications = [...places].flatMap((place, at) => {
    const item = together(place, announcement);
    const mistake =
      at < ANNOUNCEMENTS_MAX
        ? item && missingDestination(item, settings)
        : atMost(ANNOUNCEMENTS_MAX);
    if (mistake === undefined && item) notificationNames.push(place.slice("notifications.".length));
    if (mistake === undefined) return item ?? [];
    refuse(keysIn(place), [mistakeAt(place, mistake)]);
    return [];
  });
  const rules = keysIn("rules").map((key) => {
    const rule = all.get(key)?.parsed as OfficeSettings["rules"][number];
    return inOffice({ ...rule, id: key.slice("rules.".length) }, settings);
  });
  return { settings: { ...settings, rules, notifications }, notificationNames, applied, refused };
}

const SECRET_GONE = {
  detail: "This secret is no longer stored. Enter it again.",
  ...reason("secret-gone"),
};
const OTHER_HOST = {
  detail: "This secret was entered for a different address. Enter it again, or remove it.",
  ...reason("secret-moved"),
};
const atMost = (count: number) => ({
  detail: `You can have at most ${count} of these. Remove the ones that you don't need.`,
});

type Announcement = OfficeSettings["notifications"][number];

function missingDestination(
  one: Announcement,
  { chat, mqtt }: OfficeSettings,
): Unplaced | undefined {
  if (one.to === "mqtt" && one.url === undefined && mqtt.url === "") {
    return {
      detail: "No MQTT broker is configured. Add a url here, or set mqtt.url.",
      ...reason("no-broker"),
    };
  }
  if (one.to !== "slack" && one.to !== "mattermost") return undefined;
  const service = chat[one.to];
  if (service === undefined) {
    return {
      detail: `The integration chat.${one.to} isn't configured. Set it up first.`,
      ...reason("no-chat", { chat: one.to }),
    };
  }
  if (one.channel !== undefined || service.channel !== "") return undefined;
  return {
    detail: `No channel is configured. Add a channel here, or set chat.${one.to}.channel.`,
    ...reason("no-channel"),
  };
}

/** Translates a rule's message, and adds the quiet hours, which only hold back `info` alerts. */
function inOffice<R extends Rule>(rule: R, { office }: OfficeSettings): R {
  const { quiet_hours: quiet, language } = office;
  const said = rule.say === undefined ? rule : { ...rule, say: messageIn(language, rule.say) };
  const canBeQuiet = (rule.severity ?? "info") === "info" && !(rule.switch ?? rule.hours);
  return quiet !== undefined && canBeQuiet ? { ...said, quiet } : said;
}

/** The first problems, each once. Keys that only work together share theirs. */
export function firstProblems(problems: readonly InputMistake[]): readonly InputMistake[] {
  return [...new Map(problems.map((one) => [mistakeLine(one), one])).values()].slice(
    0,
    PROBLEMS_MAX,
  );
}

/** The first problems in one line. */
export function problemsText(problems: readonly InputMistake[]): string {
  return firstProblems(problems).map(mistakeLine).join("; ");
}

/** More don't fit on a screen. */
const PROBLEMS_MAX = 10;
