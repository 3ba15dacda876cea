// Defines what a sensor platform is: a schema for its settings, and a function that creates its
// driver. This file also has the settings that several platforms share. `drivers/catalogue.ts`
// lists the platforms themselves.

import * as v from "valibot";
import type { OpenDeviceBroker } from "#base/device-broker";
import { forEachKind, isBuiltInKind, isKind, type Kind, ROOM_KINDS } from "#base/readings/kind";
import { openKinds } from "#base/readings/kind-schema";
import { NAME_PATTERN } from "#base/readings/reading";
import { suchAs } from "#base/settings/mistake";
import {
  durationText,
  oneOf,
  optional,
  text,
  toMillis,
  whole,
  withDefault,
} from "#base/settings/schema-values";
import type { Hardware } from "../buses/hardware.ts";
import type { I2cDriverClass, I2cPlace } from "../buses/i2c/driver.ts";
import { makeExclusive } from "../buses/i2c/exclusive-driver.ts";
import type { OpenByteStream } from "../buses/serial/serial-port.ts";
import type { DiscoveryRules } from "../discoverable.ts";
import type { WirelessDriver } from "../wireless/wireless-sensor.ts";
import { type FiltersByKind, kindSettings } from "./filters/filter-spec.ts";
import type { PolledDriver } from "./polled-sensor.ts";
import type { Sensor, SensorDeps } from "./sensor.ts";

/** The highest BCM number of a GPIO line on a Pi. */
const GPIO_MAX = 53;
export const pin = v.pipe(
  whole(0, GPIO_MAX),
  v.description("The pin's GPIO (BCM) number, which isn't the same as its position on the header."),
);
const CHIP_ALLOWED = suchAs("the label of a GPIO chip,", "mcp23017");
export const chip = v.exactOptional(
  v.pipe(
    v.string(CHIP_ALLOWED),
    v.regex(/^(?:\/dev\/gpiochip\d+|\w[\w.:-]{0,63})$/, CHIP_ALLOWED),
    v.description("The GPIO chip's label. Only needed if the pin isn't on the Pi's own header."),
  ),
);

export const mountedOn = withDefault(
  oneOf(["window", "door"]),
  "window",
  "Where a contact sensor is mounted. An open window pauses heating and cooling, but " +
    "an open door doesn't.",
);

const CHANNEL_ALLOWED = suchAs("the name of one of the device's channels,", "external_temperature");
/** Chooses between several values of one kind, for devices that describe their own values. */
export const channels = optional(
  v.record(
    v.pipe(v.string(), v.check(isBuiltInKind, suchAs("a kind", "temperature"))),
    v.pipe(v.string(CHANNEL_ALLOWED), v.regex(NAME_PATTERN, CHANNEL_ALLOWED)),
    "a mapping such as { temperature: probe }",
  ),
  "Which channel to use if the device reports several readings of the same kind, such " +
    "as `{ temperature: probe }`. Defaults to the device's main channel.",
);

/** Settings for interpreting serial or MQTT messages that don't fully describe their values. */
export const lineSettings = {
  field: optional(
    text(1),
    "The label or path of the value to use, such as `BME280.Temperature`. A Tasmota " +
      "probe can also be named by its `Id`, as in `0000048EC42B.Temperature`. Separate several " +
      "fields with commas. By default, all recognised values are used.",
  ),
  kind: optional(openKinds(ROOM_KINDS), "The kind of reading, if the device doesn't name it."),
  unit: optional(
    text(1),
    "The unit of values that are sent without one, such as `F`. Separate several with commas.",
  ),
};

/** Replaces `update_interval` for sensors that decide when to send, which have no default. */
export const sendInterval = v.exactOptional(
  v.pipe(
    // A script may rest for a long weekend.
    durationText("100ms", "7d"),
    v.description(
      "How often readings are expected to arrive. By default, this is the sensor's longest " +
        "pause of today and yesterday.",
    ),
    v.examples(["10s", "5min"]),
    toMillis,
  ),
);

export const commonSettings = {
  update_interval: v.optional(
    v.pipe(
      // ESPHome's default is 60 s, which is too slow for someone watching the dashboard.
      durationText("100ms", "1d"),
      v.description("How often the sensor is read."),
      v.examples(["10s", "1min"]),
      toMillis,
    ),
    "10s",
  ),
  // Each kind of reading is a setting too. It holds that kind's filters, or is false to leave the
  // kind out.
  ...forEachKind(() => kindSettings),
};

/** Maps the keys that people write to the names in the code, where the two differ. */
const NAMES = {
  update_interval: "updateIntervalMs",
  i2c_bus: "i2cBus",
  self_calibration: "selfCalibration",
  temperature_offset: "temperatureOffset",
  pin_outside: "pinOutside",
  pin_inside: "pinInside",
  debounce: "debounceMs",
  window: "windowMs",
} as const;

/** Renames the keys of `T` according to `NAMES`, and drops the keys that are kinds of reading. */
type Renamed<T> = {
  readonly [K in keyof T as K extends Kind
    ? never
    : K extends keyof typeof NAMES
      ? (typeof NAMES)[K]
      : K]: T[K];
};
export type OutputOf<E extends v.ObjectEntries> = v.InferOutput<v.StrictObjectSchema<E, undefined>>;

/** The settings of a sensor as the code uses them. */
export type Completed<T> = Renamed<T> & {
  /** The id of the device. */
  readonly name: string;
  readonly password?: string;
  /** The update interval. It is 0 if the sensor decides when to send, and none is configured. */
  readonly updateIntervalMs: number;
  readonly filters: FiltersByKind;
  /** Kinds that the sensor measures, but must not report. */
  readonly leftOut?: readonly Kind[];
};
export type CommonConfig = Completed<OutputOf<typeof commonSettings>>;

/**
 * Converts validated settings to a driver's config. It renames the keys, and collects the settings
 * for individual kinds into `filters` and `leftOut`.
 */
export function completeSensor<T extends object>(settings: T): Completed<T> {
  const filters: { [K in Kind]?: FiltersByKind[K] } = {};
  const leftOut: Kind[] = [];
  const renamed: Record<string, unknown> = { updateIntervalMs: 0 };
  for (const [key, value] of Object.entries(settings)) {
    if (!isKind(key)) renamed[key in NAMES ? NAMES[key as keyof typeof NAMES] : key] = value;
    else if (value === false) leftOut.push(key);
    else if (value.filters !== undefined) filters[key] = value.filters;
  }
  if (leftOut.length > 0) renamed.leftOut = leftOut;
  return { ...renamed, filters } as Completed<T>;
}

export interface PlatformDeps extends SensorDeps {
  readonly hardware: Hardware;
  /** Opens the office's MQTT broker. */
  readonly openBroker?: OpenDeviceBroker;
  /** Returns the IP address at which a MAC address was last seen, with the port unless it is 80. */
  readonly addressOf?: (mac: string) => string | undefined;
  /** Opens the port of a serial sensor. The default opens the real port. */
  readonly openSerial?: (port: { readonly path: string; readonly baud: number }) => OpenByteStream;
}

/** Describes a sensor platform for the configuration, the bus scan and the command line. */
export interface Platform {
  /** One sentence that says which devices the platform is for. It appears in the manual. */
  readonly description: string;
  readonly settings: v.ObjectEntries;
  /** Chip names that people might enter as the platform. The error then suggests this one. */
  readonly products?: readonly string[];
  readonly i2c?: I2cScan;
  /**
   * How Pis reach a wireless device. This is omitted for a device that is wired to one Pi.
   *
   * - "radio": up to three of the nearest Pis listen.
   * - "broker": up to three Pis listen, wherever they are.
   * - "network": one Pi connects to the device.
   */
  readonly reach?: "radio" | "broker" | "network";
  /** Set for a platform whose devices any Pi can discover, by radio or on the network. */
  readonly discoverable?: DiscoveryRules;
  /**
   * Loads and creates the driver. Return a `PolledDriver` for a chip that has to be read, a
   * `WirelessDriver` for a device that broadcasts, or a `Sensor` to manage the timing yourself.
   */
  create(config: CommonConfig, deps: PlatformDeps): Promise<Sensor | PolledDriver | WirelessDriver>;
}

interface OwnParts<E extends v.ObjectEntries>
  extends Pick<Platform, "description" | "products" | "reach" | "discoverable"> {
  readonly settings: E;
}

/**
 * Declares a sensor platform, inferring the type of `create`'s config from `settings`.
 *
 * @example
 * // A polled driver that reads a temperature in thousandths of a degree from a kernel file.
 * const cpuPlatform = platform({
 *   description: "The thermometer in the Pi's processor.",
 *   settings: { zone: v.optional(whole(0, 9), 0) },
 *   create: async ({ zone }, { hardware }) => ({
 *     async measure() {
 *       const text = await hardware.files.read(`/sys/class/thermal/thermal_zone${zone}/temp`);
 *       return [{ kind: "temperature", value: Number(text) / 1_000 }];
 *     },
 *   }),
 * });
 */
export function platform<const E extends v.ObjectEntries>(
  parts: OwnParts<E> & {
    create(
      config: CommonConfig & Renamed<OutputOf<E>>,
      deps: PlatformDeps,
    ): Promise<Sensor | PolledDriver | WirelessDriver>;
  },
) {
  return parts;
}

interface I2cScan {
  /** The addresses that the chip can have, with the default first. */
  readonly addresses: readonly [number, ...number[]];
  /** Settings that only a person can choose. A scan prints them with these example values. */
  readonly toChoose?: Readonly<Record<string, string | number>>;
  /**
   * Set for a chip that doesn't measure the temperature. Other chips may need an administrator's
   * confirmation after a scan, before their temperature counts for the room.
   */
  readonly lacksThermometer?: true | undefined;
  load(): Promise<Pick<I2cDriverClass<never>, "identify">>;
}

export const I2C_BUS_DEFAULT = 1;
/** Linux numbers I2C buses from 0, with one for each channel of a multiplexer. */
const I2C_BUS_MAX = 255;
/** The range of 7-bit addresses that the I2C specification makes available to devices. */
export const I2C_ADDRESS_MIN = 0x08;
export const I2C_ADDRESS_MAX = 0x77;

const ADDRESS_ALLOWED = "an I2C address from 0x08 to 0x77";
const address = v.pipe(
  v.union(
    [
      v.pipe(
        v.number(),
        v.integer(ADDRESS_ALLOWED),
        v.minValue(I2C_ADDRESS_MIN, ADDRESS_ALLOWED),
        v.maxValue(I2C_ADDRESS_MAX, ADDRESS_ALLOWED),
      ),
      v.pipe(
        v.string(),
        v.regex(/^0x(?:0[89a-fA-F]|[1-6][0-9a-fA-F]|7[0-7])$/, ADDRESS_ALLOWED),
        v.transform(Number),
      ),
    ],
    ADDRESS_ALLOWED,
  ),
  v.description("The chip's I2C address."),
);

/**
 * Declares a platform for an I2C chip. It adds the `i2c_bus` and `address` settings, and includes
 * the chip in bus scans. `load` imports the driver's class on demand. Devices that share a chip
 * take turns to measure.
 */
export function i2cPlatform<const E extends v.ObjectEntries>({
  addresses,
  toChoose,
  lacksThermometer,
  load,
  settings,
  ...parts
}: OwnParts<E> &
  Pick<I2cScan, "addresses" | "toChoose" | "lacksThermometer"> & {
    readonly load: () => Promise<I2cDriverClass<Renamed<OutputOf<E>>>>;
  }) {
  type Config = CommonConfig & Renamed<OutputOf<E>> & I2cPlace;
  return {
    ...parts,
    settings: {
      i2c_bus: withDefault(whole(0, I2C_BUS_MAX), I2C_BUS_DEFAULT, "The number of the I2C bus."),
      address: v.optional(address, addresses[0]),
      ...settings,
    },
    i2c: { addresses, ...(toChoose === undefined ? {} : { toChoose }), lacksThermometer, load },
    create: async (config: Config, { hardware, timers, clock }: PlatformDeps) => {
      const Driver = await load();
      const { air } = hardware;
      const access = { bus: hardware.i2c(config.i2cBus), timers, clock };
      const driver = new Driver(config, air === undefined ? access : { ...access, air });
      return makeExclusive(driver, access.bus, config.address);
    },
  };
}
