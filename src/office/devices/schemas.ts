import * as v from "valibot";
import { described, kind, list, nodeId, optionalField, unit, value, word } from "#feature/fields";

const signal = optionalField(v.number(), "In dBm, at the nearest Pi.");

export const deviceSchema = v.object({
  id: described(v.string(), "It stays when the device gets a new name, address or Pi."),
  name: v.string(),
  platform: v.string(),
  role: word(["sensor", "output"]),
  room: v.string(),
  pi: described(nodeId, "The Pi that it is wired to, or that usually switches it."),
  served_by: described(v.nullable(nodeId), "The Pi that serves it now, if any."),
  adopted: described(v.boolean(), "false: its Pi has found it and uses it by itself."),
  state: described(word(["ok", "failing", "offline"]), "offline: its Pi is."),
  problem: optionalField(v.string(), "What is wrong and what to do. A low battery leaves it ok."),
  heard_by: optionalField(list(nodeId), "Only for a wireless device."),
  signal,
  battery: optionalField(v.number(), "In percent."),
  channels: optionalField(
    list(v.object({ kind, names: list(v.string()), used: v.nullable(v.string()) })),
    "The kinds of which it has several values. Its setting `channels` chooses among them.",
  ),
  has_password: v.boolean(),
  warning: optionalField(v.string(), "Why its pin is a bad choice."),
});
export type DeviceDocument = v.InferOutput<typeof deviceSchema>;

/** The value of `device/ID`. Each platform has more keys. */
export const deviceSettingsSchema = v.looseObject({
  platform: v.string(),
  name: v.string(),
  pi: nodeId,
  room: v.optional(v.string()),
  offsets: v.optional(v.record(v.string(), v.number())),
  channels: v.optional(v.record(v.string(), v.string())),
});
export type DeviceSettings = v.InferOutput<typeof deviceSettingsSchema>;

export const allDeviceSettingsSchema = v.record(v.string(), deviceSettingsSchema);

export const platformSchema = v.object({
  name: v.string(),
  role: word(["sensor", "output"]),
  settings: described(
    v.record(v.string(), v.unknown()),
    "A JSON Schema, without filters and the settings that every device has.",
  ),
});
export type PlatformDocument = v.InferOutput<typeof platformSchema>;

export const pinSchema = v.object({
  position: described(v.number(), "From 1 to 40."),
  gpio: described(v.nullable(v.number()), "null: power or ground."),
  label: v.string(),
  bus: described(v.nullable(v.string()), "I2C, 1-Wire, UART or EEPROM needs it."),
  at_start: described(v.nullable(word(["high", "low"])), "While the Pi starts."),
  used_by: v.nullable(v.object({ id: v.string(), name: v.string() })),
});
export type PinDocument = v.InferOutput<typeof pinSchema>;

/** A device that a Pi reaches and nobody uses. */
export const foundSchema = v.object({
  id: described(v.string(), "Adopt it by signing its settings as `device/ID`."),
  pi: nodeId,
  role: word(["sensor", "output"]),
  what: v.string(),
  where: v.string(),
  settings: described(
    v.nullable(deviceSettingsSchema),
    "null: it has no driver, or a bus can't be searched. `what` says what to do.",
  ),
  needs_password: v.boolean(),
  signal,
  values: list(v.object({ kind, value, unit })),
});
export type FoundDocument = v.InferOutput<typeof foundSchema>;

export const foundQuery = v.strictObject({
  look: optionalField(v.picklist(["yes", "no"]), "no: don't make the Pis search."),
});
