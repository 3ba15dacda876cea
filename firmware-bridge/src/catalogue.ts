// The catalogue of all sensor and actuator platforms, and the schema of a device's settings. A
// platform is a named driver, such as `bme280` or `shelly`. The API validates devices against this
// catalogue, and the dashboard generates its forms from it. See `docs/internals/devices.md`.

import * as v from "valibot";
import { type NodeId, parseNodeId } from "#base/id";
import { differenceIn } from "#base/language/degrees";
import { isCustomKind } from "#base/readings/custom-kind";
import { isKind } from "#base/readings/kind";
import { DEVICE_NAME_LENGTH_MAX } from "#base/readings/reading";
import { err, ok, type Result } from "#base/result";
import { type InputMistake, mistakeOf, reasonOfIssue, suchAs, typed } from "#base/settings/mistake";
import { allowedWords, mapping, number, optional, room } from "#base/settings/schema-values";
import { mappingOf, type Values } from "#base/settings/values";
import { ROOM_NAME_PATTERN } from "#base/text/room-name";
import {
  ACTUATOR_PLATFORMS,
  type ActuatorPlatform,
  type actuatorSettings,
  actuatorSettingsOf,
  type CompletedActuator,
  completeActuator,
} from "./actuators/catalogue.ts";
import type { DiscoveryRules } from "./discoverable.ts";
import { checkSensorSource } from "./mqtt/settings.ts";
import { SENSOR_PLATFORMS } from "./sensors/drivers/catalogue.ts";
import { kindSettings } from "./sensors/filters/filter-spec.ts";
import { adviceForChip } from "./sensors/other-chips.ts";
import {
  type Completed,
  commonSettings,
  completeSensor,
  type Platform,
} from "./sensors/platform.ts";

export const PLATFORMS = { ...SENSOR_PLATFORMS, ...ACTUATOR_PLATFORMS };
type PlatformName = keyof typeof PLATFORMS;

// Each `*_ALLOWED` constant completes the error message "it must be …". `typed` and `suchAs` also
// attach the type of the mistake to that text.
const NAME_ALLOWED = typed(
  "text-length",
  `a name of at most ${DEVICE_NAME_LENGTH_MAX} characters that includes a letter or digit`,
  { max: DEVICE_NAME_LENGTH_MAX },
);
const CHANNEL_ALLOWED = suchAs(
  "a kind",
  "temperature",
  ", or a channel and a kind such as air.co2",
);
const channel = v.pipe(
  v.string(),
  v.check((text) => isKind(text.slice(text.lastIndexOf(".") + 1)), CHANNEL_ALLOWED),
);

/**
 * A chip on a warm Pi is off by up to 15 °C. An offset above this limit is probably a mistake, such
 * as a reference temperature in °F.
 */
const OFFSET_DEGC_MAX = 20;
const OFFSET_LIMIT = `${OFFSET_DEGC_MAX} °C (${differenceIn(OFFSET_DEGC_MAX, "F")} °F)`;
const OFFSET_ALLOWED = `at most ${OFFSET_LIMIT} for a temperature. Check your reference value`;
const isLikelyOffset = ([name, offset]: [string, number]) =>
  !name.endsWith("temperature") || Math.abs(offset) <= OFFSET_DEGC_MAX;

const COUNTING_ALLOWED = "true, false, or a mapping such as { temperature: false }";
const channelCounting = v.union([v.boolean(), v.literal("unconfirmed")], "true or false");

export const deviceSettings = {
  name: v.pipe(
    v.string(NAME_ALLOWED),
    v.maxLength(DEVICE_NAME_LENGTH_MAX, NAME_ALLOWED),
    v.regex(ROOM_NAME_PATTERN, NAME_ALLOWED),
    v.description("The name that is shown on the dashboard."),
  ),
  node: v.pipe(
    v.string("the ID of a Pi"),
    v.check((text) => parseNodeId(text) !== undefined, "the ID of a Pi"),
    v.description(
      "The Pi that the device is wired to. For a wireless or network device, this is the " +
        "Pi that normally handles it.",
    ),
    v.transform((text) => text as NodeId),
  ),
  room: optional(room, "The room that the device is in. Defaults to the room of its Pi."),
  offsets: optional(
    v.pipe(
      v.record(channel, number, "a mapping such as { temperature: -0.5 }"),
      v.check((offsets) => Object.entries(offsets).every(isLikelyOffset), OFFSET_ALLOWED),
    ),
    "Corrections to add to the device's readings, such as `{ temperature: -0.5 }`.",
  ),
  counts_for_room: optional(
    v.union([v.boolean(), v.record(channel, channelCounting)], COUNTING_ALLOWED),
    "Whether the sensor's readings count for its room, which they do by default. Use `false` " +
      "for the whole device, or a mapping such as `{ temperature: false }` for single channels. " +
      "A channel that is `unconfirmed` doesn't count until an administrator has decided.",
  ),
};

/**
 * A union with the validated settings of each platform in `All`. Each member combines the `Common`
 * settings with the platform's `Own`, which take priority. `deviceSettings` isn't included.
 */
type Checked<All, Common> = {
  [P in keyof All]: All[P] extends { readonly settings: infer Own }
    ? Omit<Common, keyof Own> & Own extends infer E extends v.ObjectEntries
      ? { readonly platform: P } & v.InferOutput<v.StrictObjectSchema<E, undefined>>
      : never
    : never;
}[keyof All];

// `Completed` turns validated settings into a driver's config. `T extends unknown` applies it to
// each member of a union separately.
type CompletedSensors<T> = T extends unknown ? Completed<T> : never;
type CompletedActuators<T> = T extends unknown ? CompletedActuator<T> : never;

/** A sensor's config for its driver. `name` is the device's id, and times are in milliseconds. */
export type SensorConfig = CompletedSensors<
  Checked<typeof SENSOR_PLATFORMS, typeof commonSettings>
>;
export type ActuatorConfig = CompletedActuators<
  Checked<typeof ACTUATOR_PLATFORMS, typeof actuatorSettings>
>;

/** A device's validated settings. */
export type DeviceConfig = Omit<
  v.InferOutput<v.ObjectSchema<typeof deviceSettings, undefined>>,
  "node"
> & { readonly pi: NodeId } & (
    | { readonly role: "sensor"; readonly config: SensorConfig }
    | { readonly role: "actuator"; readonly config: ActuatorConfig }
  );

export function roleOf(platform: string): DeviceConfig["role"] {
  return Object.hasOwn(ACTUATOR_PLATFORMS, platform) ? "actuator" : "sensor";
}

/** Returns the settings that say what a device is used for, as opposed to which hardware it is. */
export function roleSettingsOf(platform: PlatformName): readonly string[] {
  if (roleOf(platform) === "actuator") return Object.keys(actuatorSettingsOf(platform));

  const canBeContact = "mounted_on" in PLATFORMS[platform].settings;
  return canBeContact ? ["counts_for_room", "mounted_on"] : ["counts_for_room"];
}

/** Returns a platform's discovery rules, or undefined if it is unknown or has no such rules. */
export function discoverableOf(platform: unknown): DiscoveryRules | undefined {
  const name = NAMES.find((candidate) => candidate === platform);
  const described: Platform | ActuatorPlatform | undefined = name && PLATFORMS[name];
  return described?.discoverable;
}

/** Whether the devices of a platform are attached to one Pi. False for an unknown platform. */
export function isWired(platform: unknown): boolean {
  const name = NAMES.find((candidate) => candidate === platform);
  if (name === undefined || name === "push") return false;

  const { reach, isInNetwork }: Pick<Platform, "settings" | "reach"> & { isInNetwork?: boolean } =
    PLATFORMS[name];
  return reach === undefined && !isInNetwork;
}

const NAMES = Object.keys(PLATFORMS) as readonly PlatformName[];

/**
 * Describes the valid platforms for an error message. People often enter the name of a chip or
 * product instead, so we suggest the matching platform.
 */
function allowedPlatforms(input: unknown): string {
  const product = String(input).toLowerCase();
  const advice = adviceForChip(product);
  if (advice !== undefined) return `another platform. ${advice}`;

  const found = NAMES.find((name) => {
    const { products = [] }: Platform | ActuatorPlatform = PLATFORMS[name];
    return products.includes(product);
  });
  if (found === undefined) return allowedWords(NAMES, input);
  return `one of ${NAMES.join(", ")}; for ${input}, use ${found}`;
}

/** The schema of a device's settings, in the form in which people write them. */
export const deviceSchema = v.variant(
  "platform",
  NAMES.map((platform) =>
    mapping({
      platform: v.literal(platform),
      ...deviceSettings,
      ...(roleOf(platform) === "actuator" ? actuatorSettingsOf(platform) : commonSettings),
      ...PLATFORMS[platform].settings,
    }),
  ),
  ({ input, expected }) =>
    expected === "Object"
      ? "a mapping that includes the device's platform and name"
      : allowedPlatforms(input),
);

/** Like a built-in kind, a custom one is also a setting of a sensor, which holds its filters. */
export function schemaFor(settings: Values): typeof deviceSchema {
  const keys = Object.keys(settings).filter(isCustomKind);
  if (keys.length === 0 || roleOf(String(settings.platform)) === "actuator") return deviceSchema;

  const added = Object.fromEntries(keys.map((key) => [key, kindSettings]));
  const options = deviceSchema.options.map(({ entries }) => mapping({ ...added, ...entries }));
  return v.variant("platform", options, deviceSchema.message) as typeof deviceSchema;
}

/**
 * Validates a device's stored settings, and fills in the defaults. `id` becomes the `name` in the
 * driver's config. On failure, returns the first mistake, with the path of the setting in `place`.
 */
export function parseDevice(id: string, settings: unknown): Result<DeviceConfig, InputMistake> {
  // The setting `node` is stored under the name `pi`.
  const { pi: node, ...others } = mappingOf(settings);
  const parsed = v.safeParse(schemaFor(others), { ...others, node }, { abortEarly: true });
  if (!parsed.success) {
    const [issue] = parsed.issues;
    const mistake = mistakeOf(issue);
    // The message for an unknown or missing key is already complete. The others only say what is
    // allowed.
    if (issue.type === "strict_object") return err(mistake);
    const allowed = issue.message;
    return err({ ...mistake, detail: `it must be ${allowed}`, ...reasonOfIssue(issue, allowed) });
  }

  const { name, node: pi, room, offsets, counts_for_room, ...platformSettings } = parsed.output;

  // Valibot silently drops keys such as `__proto__` from its output. We store the settings as they
  // were written, so refuse any key that it has dropped.
  for (const [field, valid] of Object.entries({ offsets, counts_for_room })) {
    const written = Object.keys(Object(settings)[field] ?? {});
    const skipped = written.find((key) => !Object.hasOwn(Object(valid), key));
    if (skipped === undefined) continue;

    return err({ place: [field, skipped], detail: "it must be a kind, such as temperature" });
  }

  const mistake =
    platformSettings.platform === "mqtt_sensor" ? checkSensorSource(platformSettings) : undefined;
  if (mistake !== undefined) return err(mistake);

  const role = roleOf(platformSettings.platform);
  const named = { ...platformSettings, name: id };
  const config = role === "actuator" ? completeActuator(named as never) : completeSensor(named);
  return ok({ name, pi, room, offsets, counts_for_room, role, config } as DeviceConfig);
}
