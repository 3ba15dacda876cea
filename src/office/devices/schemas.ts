import * as v from "valibot";
import { kind, list, nodeId, optionalParameter, unit, value, word } from "../../feature/fields.ts";

const signal = v.exactOptional(v.pipe(v.number(), v.description("In dBm, at the nearest Pi.")));

export const deviceSchema = v.object({
  id: v.pipe(v.string(), v.description("It stays when the device gets a new name, address or Pi.")),
  name: v.string(),
  platform: v.string(),
  role: word(["sensor", "output"]),
  room: v.string(),
  pi: v.pipe(nodeId, v.description("The Pi that it is wired to, or that usually switches it.")),
  served_by: v.pipe(v.nullable(nodeId), v.description("The Pi that serves it now, if any.")),
  adopted: v.pipe(v.boolean(), v.description("false: its Pi has found it and uses it by itself.")),
  state: v.pipe(word(["ok", "failing", "offline"]), v.description("offline: its Pi is.")),
  problem: v.exactOptional(
    v.pipe(v.string(), v.description("What is wrong and what to do. A low battery leaves it ok.")),
  ),
  heard_by: v.exactOptional(v.pipe(list(nodeId), v.description("Only for a wireless device."))),
  signal,
  battery: v.exactOptional(v.pipe(v.number(), v.description("In percent."))),
  has_password: v.boolean(),
  warning: v.exactOptional(v.pipe(v.string(), v.description("Why its pin is a bad choice."))),
});
export type DeviceDocument = v.InferOutput<typeof deviceSchema>;

export const devicesQuery = v.strictObject({
  only: optionalParameter(v.picklist(["problems"]), "Only the devices that need attention."),
});

/** The value of `device/ID`. Each platform has more keys. */
export const deviceSettingsSchema = v.looseObject({
  platform: v.string(),
  name: v.string(),
  pi: nodeId,
  room: v.optional(v.string()),
  offsets: v.optional(v.record(v.string(), v.number())),
});
export type DeviceSettings = v.InferOutput<typeof deviceSettingsSchema>;

export const allDeviceSettingsSchema = v.record(v.string(), deviceSettingsSchema);

export const platformSchema = v.object({
  name: v.string(),
  role: word(["sensor", "output"]),
  settings: v.pipe(
    v.record(v.string(), v.unknown()),
    v.description("A JSON Schema, without filters and the settings that every device has."),
  ),
});
export type PlatformDocument = v.InferOutput<typeof platformSchema>;

export const pinSchema = v.object({
  position: v.pipe(v.number(), v.description("From 1 to 40.")),
  gpio: v.pipe(v.nullable(v.number()), v.description("null: power or ground.")),
  label: v.string(),
  bus: v.pipe(v.nullable(v.string()), v.description("I2C, 1-Wire, UART or EEPROM needs it.")),
  at_start: v.pipe(v.nullable(word(["high", "low"])), v.description("While the Pi starts.")),
  used_by: v.nullable(v.object({ id: v.string(), name: v.string() })),
});
export type PinDocument = v.InferOutput<typeof pinSchema>;

/** A device that a Pi reaches and nobody uses. */
export const foundSchema = v.object({
  id: v.pipe(v.string(), v.description("Adopt it by signing its settings as `device/ID`.")),
  pi: nodeId,
  role: word(["sensor", "output"]),
  what: v.string(),
  where: v.string(),
  settings: v.pipe(
    v.nullable(deviceSettingsSchema),
    v.description("null: it has no driver, or a bus can't be searched. `what` says what to do."),
  ),
  needs_password: v.boolean(),
  signal,
  values: list(v.object({ kind, value, unit })),
});
export type FoundDocument = v.InferOutput<typeof foundSchema>;

export const foundQuery = v.strictObject({
  look: optionalParameter(v.picklist(["yes", "no"]), "no: don't make the Pis search."),
});
