// The format that describes an emulated board, on which tests and the demo run the real drivers.
// See "Emulated boards" in docs/internals/devices.md.

import * as v from "valibot";

const within = (min: number, max: number) => v.pipe(v.number(), v.minValue(min), v.maxValue(max));

/** The limits are the measuring ranges of the chips. */
const airSchema = v.strictObject({
  temperature: v.optional(within(-40, 85), 21),
  humidity: v.optional(within(0, 100), 45),
  pressure: v.optional(within(300, 1_100), 1_013),
  co2: v.optional(within(0, 40_000), 450),
  pm25: v.optional(within(0, 1_000), 5),
  voc: v.optional(within(1, 500), 100),
});

/** The air that the chips measure, in °C, percent relative humidity, hPa, ppm and µg/m³. */
export type EmulatedAir = v.InferOutput<typeof airSchema>;

export const boardSchema = v.strictObject({
  chips: v.optional(
    v.array(
      v.picklist(["bme280", "bme280-0x77", "scd4x", "scd30", "sen50", "sen54", "sen55", "sen66"]),
    ),
    [],
  ),
  air: v.optional(airSchema, {}),
  pins: v.optional(v.record(v.pipe(v.string(), v.digits()), v.picklist([0, 1])), {}),
});

/**
 * The state of an emulated board: the chips on its I2C bus, the air around them, and the levels of
 * its pins by BCM number.
 *
 * @example { chips: ["bme280"], air: { temperature: 21.5 }, pins: { 17: 1 } }
 */
export type BoardDescription = v.InferInput<typeof boardSchema>;
export type BoardState = v.InferOutput<typeof boardSchema>;
export type ChipName = BoardState["chips"][number];

/** The address of each chip on bus 1. A BME280's SDO pin selects one of two addresses. */
export const CHIP_ADDRESSES = {
  bme280: 0x76,
  "bme280-0x77": 0x77,
  scd4x: 0x62,
  scd30: 0x61,
  sen50: 0x69,
  sen54: 0x69,
  sen55: 0x69,
  sen66: 0x6b,
} satisfies Record<ChipName, number>;
