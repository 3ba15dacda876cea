// Reads a message of Home Assistant's MQTT discovery. Anybody on the broker can have written it.
// Keys are named in full and then abbreviated. Templates are never run: only JSON paths count.

import * as v from "valibot";
import { diagnose } from "#base/problems/diagnoses";
import { mappingOf } from "#base/settings/values";
import { parseJson } from "#base/text/json";
import { type SetpointScale, toCelsius } from "../actuators/setpoint-scale.ts";
import { type EntityMeaning, meaningOf } from "../wireless/device-classes.ts";
import { pathOfSetpoint, pathOfTemplate } from "./template.ts";

/** A valve has a "setpoint", and an air conditioner the other two. */
type SetpointRole = "setpoint" | "cooling-setpoint" | "heating-setpoint";
type ClimateRole = SetpointRole | "commanded" | "mode" | "preset" | "action" | "own-temperature";

/** One value of a device. A climate entity has several. */
export interface Channel extends SetpointScale {
  /** "unknown": we don't understand the entity, and `entity` is a sample of it, or the reason. */
  readonly role: EntityMeaning["kind"] | ClimateRole | "online" | "last-seen" | "unknown";
  /** The id of the entity within its device. */
  readonly entity: string;
  /** For "unknown": what the entity is, if it is something that we would use, and its id. */
  readonly missed?: {
    readonly what: EntityMeaning["kind"] | "climate";
    readonly entity: string;
  };
  /** Where the device reports the value, and its place in the JSON there. A level may be `+`. */
  readonly topic?: string | undefined;
  readonly path?: readonly string[] | undefined;
  /** From the reported number to our unit. */
  readonly convert?: (value: number) => number;
  /** The reported texts for 0 and 1, if the value is no number. */
  readonly states?: readonly string[];
  /** The topic that sets the value, and a relay's texts for off and on. */
  readonly command?: string | undefined;
  readonly commands?: readonly [off: string, on: string];
  readonly modes?: readonly string[];
}

export interface DiscoveryMessage {
  /** The first identifier of the device. Unlike its name and topics, it never changes. */
  readonly id: string;
  readonly name: string;
  readonly model: string;
  readonly channels: readonly Channel[];
  readonly availability: readonly Channel[];
}

type Fields = Readonly<Record<string, unknown>>;

/** Guesses, far above what real devices announce. */
export const DISCOVERY_TEXT_MAX = 200;
const PARTS_MAX = 200;
const SAMPLE_LENGTH_MAX = 80;
/** Home Assistant gives these to a climate entity that lists none. */
const DEFAULT_MODES = ["auto", "off", "cool", "heat", "dry", "fan_only"];
const shortText = v.pipe(
  // Most values are numbers, and each type that does not match builds an error.
  v.union([v.number(), v.string(), v.boolean()]),
  v.transform(String),
  v.maxLength(DISCOVERY_TEXT_MAX),
);
/** Brokers disconnect a client that uses other topics, and all devices share that connection. */
const TOPIC = /^(?!\$)[^+#\p{C}]+$/u;

export const fieldsOf = (value: unknown) => (value instanceof Object ? value : {}) as Fields;
/** Copies only `max` items, because all parts of a message can share one long list. */
const listOf = (value: unknown, max: number): readonly unknown[] =>
  Array.isArray(value) ? value.slice(0, max) : [value ?? []].flat();

/** A short text. Undefined for anything else. */
export function textOf(value: unknown): string | undefined {
  const parsed = value === undefined ? undefined : v.safeParse(shortText, value);
  return parsed?.success ? parsed.output : undefined;
}

/** `source` is the topic without the discovery prefix: `COMPONENT/[NODE/]OBJECT/config`. */
export function parseDiscovery(source: string, text: string): DiscoveryMessage {
  const [component = "", ...ids] = source.split("/").slice(0, -1);
  const fields = fieldsOf(parseJson(text));
  const device = fieldsOf(fields.device ?? fields.dev);
  const connection = listOf(device.connections ?? device.cns, 1)[0];
  const identifier = listOf(device.identifiers ?? device.ids, 1)[0] ?? fieldsOf(connection)[1];
  const id = textOf(identifier) || ids.join("/");
  const parts = Object.entries(mappingOf(fields.components ?? fields.cmps)).slice(0, PARTS_MAX);
  const entities =
    component === "device"
      ? parts.map(([key, own]) => new Entity(key, fieldsOf(own), fields))
      : [new Entity(ids.at(-1) ?? "", fields, { platform: component })];
  return {
    id,
    name: textOf(device.name) ?? textOf(fields.name) ?? id,
    model: textOf(device.model_id ?? device.mdl_id ?? device.model ?? device.mdl) ?? "",
    channels: Object.keys(fields).length === 0 ? [unknown(text)] : entities.flatMap(channelsOf),
    availability: entities[0] === undefined ? [] : availabilityOf(entities[0]),
  };
}

/** The fields of an entity, and those that it has from its message. */
class Entity {
  constructor(
    readonly id: string,
    private readonly own: Fields,
    private readonly shared: Fields,
  ) {}

  field(key = "", short = key): unknown {
    return this.own[key] ?? this.own[short] ?? this.shared[key] ?? this.shared[short];
  }

  text(...keys: readonly string[]): string | undefined {
    return textOf(this.field(...keys));
  }

  number(key: string): number | undefined {
    const value = Number.parseFloat(this.text(key) ?? "");
    return Number.isFinite(value) ? value : undefined;
  }

  topic(...keys: readonly string[]): string | undefined {
    const topic = this.expanded(keys);
    return TOPIC.test(topic) ? topic : undefined;
  }

  /** Bluetooth gateways write `+` for their own levels, so that any of them may report. */
  stateTopic(...keys: readonly string[]): string | undefined {
    const topic = this.expanded(keys);
    const levels = topic.split("/");
    const isNarrow = levels.some((level) => level !== "+" && level !== "");
    const example = levels.map((level) => (level === "+" ? "any" : level)).join("/");
    return isNarrow && TOPIC.test(example) ? topic : undefined;
  }

  /** Where a value is reported. Undefined without a topic, or if the template is a program. */
  place(topic: string | undefined, ...templateKeys: readonly string[]) {
    const path = pathOfTemplate(this.field(...templateKeys) ?? "{{ value }}");
    return path && topic ? { topic, path } : undefined;
  }

  private expanded(keys: readonly string[]): string {
    return textOf(this.text(...keys)?.replace(/^~|~$/g, () => this.text("~") ?? "~")) ?? "";
  }
}

function unknown(sample: string): Channel {
  // People read this text, and a message that isn't valid JSON can have a template anywhere.
  const [plain = ""] = sample.slice(0, SAMPLE_LENGTH_MAX).split(/\{[{%]/);
  // A slice alone would keep the whole message in memory.
  return { role: "unknown", entity: [...plain].join("") };
}

function channelsOf(one: Entity): readonly Channel[] {
  const entity = textOf(one.id) ?? "";
  const component = one.text("platform", "p") ?? "";
  const deviceClass = one.text("device_class", "dev_cla");
  const unit = one.text("unit_of_measurement", "unit_of_meas");
  const isDiagnostic = Boolean(one.text("entity_category", "ent_cat"));
  const place = one.place(one.stateTopic("state_topic", "stat_t"), "value_template", "val_tpl");
  const off = one.text("payload_off", "pl_off") ?? "OFF";
  const on = one.text("payload_on", "pl_on") ?? "ON";
  const states = [one.text("state_off", "stat_off") ?? off, one.text("state_on", "stat_on") ?? on];
  const meaning = meaningOf({ component, name: entity, deviceClass, unit, isDiagnostic });
  // With a delay, the device never reports the end of a motion.
  if (place && meaning && !one.field("off_delay", "off_dly")) {
    const channel = { ...place, role: meaning.kind, entity, convert: meaning.convert };
    return [component === "sensor" ? channel : { ...channel, states }];
  }
  if (place && entity === "last_seen") return [{ ...place, role: "last-seen", entity }];
  if (isDiagnostic) return [];
  const command = one.topic("command_topic", "cmd_t");
  // Zigbee2MQTT announces each option of a device as a switch, with a topic below `set`.
  const isRelay = component === "switch" && command && !/\/set\/\w+$/.test(command);
  if (place && isRelay && !one.field("command_template", "cmd_tpl")) {
    return [{ ...place, role: "relay", entity, states, command, commands: [off, on] }];
  }
  const sample = [component, deviceClass ?? entity, unit].filter(Boolean).join(" ");
  if (component === "climate") {
    const missed = { what: "climate", entity } as const;
    const mode = modeOf(one, entity);
    const found = mode.modes?.includes("cool") ? airConditionerOf(one, mode) : valveOf(one, mode);
    return typeof found === "object" ? found : [{ ...unknown(found ?? sample), missed }];
  }
  // Its unit may be what we don't understand.
  const what = (meaning ?? meaningOf({ component, name: entity, deviceClass, isDiagnostic }))?.kind;
  return [{ ...unknown(sample), ...(what && { missed: { what, entity } }) }];
}

function valveOf(one: Entity, mode: Channel): readonly Channel[] | undefined {
  const setpoint = setpointOf(one, mode.entity, "");
  if (setpoint === undefined) return undefined;

  const hasMode =
    one.stateTopic("mode_state_topic", "mode_stat_t") ??
    one.topic("mode_command_topic", "mode_cmd_t");
  return [setpoint, commandsTo(setpoint), ...(hasMode ? [mode] : []), ...reportsOf(one, setpoint)];
}

/** Returns its channels, or the reason why it can't be used. */
function airConditionerOf(one: Entity, mode: Channel): readonly Channel[] | string {
  // A unit that has both uses its range only in the mode "heat_cool".
  const single = setpointOf(one, mode.entity, "");
  const cooling = single ?? setpointOf(one, mode.entity, "_high");
  const heating = single ?? setpointOf(one, mode.entity, "_low");
  if (!mode.modes?.includes("off")) return diagnose("found-no-off-mode");
  if (!mode.command || !mode.topic) return diagnose("found-complex-mode");
  if (!cooling || !heating) return diagnose("found-complex-setpoint");

  return [
    mode,
    { ...cooling, role: "cooling-setpoint" },
    { ...heating, role: "heating-setpoint" },
    ...[...new Set([mode, cooling, heating])].map(commandsTo),
    ...reportsOf(one, cooling),
  ];
}

function modeOf(one: Entity, entity: string): Channel {
  const command = one.topic("mode_command_topic", "mode_cmd_t");
  const topic = one.stateTopic("mode_state_topic", "mode_stat_t");
  // Older Faikins list no modes. Some valves don't either, but they have no fan.
  const unlisted = one.field("fan_mode_command_topic", "fan_mode_cmd_t") ? DEFAULT_MODES : [];
  return {
    ...one.place(topic, "mode_state_template", "mode_stat_tpl"),
    role: "mode",
    entity,
    command: one.field("mode_command_template", "mode_cmd_tpl") ? undefined : command,
    modes: listOf(one.field("modes") ?? unlisted, 8).flatMap((text) => textOf(text) ?? []),
  };
}

/** The only setpoint, or an end of a range. Undefined unless it can be set and confirmed. */
function setpointOf(one: Entity, entity: string, end: "" | "_low" | "_high"): Channel | undefined {
  const key = `temperature${end}`;
  const short = { "": "temp", _low: "temp_lo", _high: "temp_hi" }[end];
  const command = one.topic(`${key}_command_topic`, `${short}_cmd_t`);
  const topic = one.stateTopic(`${key}_state_topic`, `${short}_stat_t`);
  const template = one.field(`${key}_state_template`, `${short}_stat_tpl`);
  const path = pathOfSetpoint(template ?? "{{ value }}");
  const isProgram = one.field(`${key}_command_template`, `${short}_cmd_tpl`);
  if (!command || !topic || !path || isProgram) return undefined;

  const unit = one.text("temperature_unit", "temp_unit") === "F" ? "F" : "C";
  return {
    topic,
    path,
    role: "setpoint",
    entity,
    convert: (value) => toCelsius({ unit }, value),
    command,
    unit,
    min: one.number("min_temp"),
    max: one.number("max_temp"),
    step: one.number("temp_step"),
  };
}

/**
 * In a partitioned office another Pi sends commands too, and those are not the knob or the remote.
 */
function commandsTo({ entity, command, topic, convert = Number }: Channel): Channel {
  const heard = command === topic ? undefined : command;
  return { role: "commanded", entity, topic: heard, path: [], convert };
}

/** The values of a climate entity that we only read. They are in the unit of its setpoint. */
function reportsOf(one: Entity, { entity, convert = Number }: Channel): readonly Channel[] {
  const actionTopic = one.stateTopic("action_topic", "act_t");
  const action = one.place(actionTopic, "action_template", "act_tpl");
  const ownTopic = one.stateTopic("current_temperature_topic", "curr_temp_t");
  const own = one.place(ownTopic, "current_temperature_template", "curr_temp_tpl");
  const presetTopic = one.stateTopic("preset_mode_state_topic", "pr_mode_stat_t");
  const preset = one.place(presetTopic, "preset_mode_value_template", "pr_mode_val_tpl");
  return [
    { ...preset, role: "preset", entity },
    { ...action, role: "action", entity },
    { ...own, role: "own-temperature", entity, convert },
  ];
}

/** The device is offline if one of these says so. The mode "any" is therefore left out. */
function availabilityOf(entity: Entity): readonly Channel[] {
  if (entity.text("availability_mode", "avty_mode") === "any") return [];
  const single = {
    topic: entity.field("availability_topic", "avty_t"),
    value_template: entity.field("availability_template", "avty_tpl"),
    payload_not_available: entity.field("payload_not_available", "pl_not_avail"),
  };
  return listOf(entity.field("availability", "avty") ?? single, 4).flatMap((fields) => {
    const one = new Entity("", fieldsOf(fields), { "~": entity.field("~") });
    const place = one.place(one.topic("topic", "t"), "value_template", "val_tpl");
    const states = [one.text("payload_not_available", "pl_not_avail") ?? "offline"];
    return place ? { ...place, role: "online", entity: "", states } : [];
  });
}
