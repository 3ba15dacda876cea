// The kernel's sensor drivers report their values in different units. These tables hold each
// driver's sysfs files for the same room, and the tests check that all of them give the same
// readings.

import assert from "node:assert/strict";
import test from "node:test";
import { kernelDevices } from "#firmware-bridge/buses/sysfs/devices";
import { IioDriver } from "#firmware-bridge/sensors/drivers/iio";
import { MemoryFiles } from "../../support/fakes/sysfs.ts";

/** The true values, which every chip below is measuring. */
const ROOM = {
  temperature: 23.4,
  humidity: 45,
  pressure: 1_013.25,
  co2: 612,
  light: 300,
  pm25: 8.25,
};
const CHANNELS = {
  temperature: ["in_temp", "temp1"],
  humidity: ["in_humidityrelative", "humidity1"],
  pressure: ["in_pressure"],
  co2: ["in_concentration_co2"],
  pm25: ["in_massconcentration_pm2p5"],
  light: ["in_illuminance"],
};
/** `INPUT`, or `RAW * SCALE`, or `RAW + OFFSET * SCALE`: the contents of a channel's files. */
type ChannelContents = Partial<Record<keyof typeof ROOM, string>>;
type Table = readonly (readonly [names: string, shown: ChannelContents])[];

const MILLI = { temperature: "23400", humidity: "45000" };
const BAROMETER = { temperature: "23400", pressure: "101.325000" };
const TI = { temperature: "25182 + -15887.515151 * 2.517700195", humidity: "29491 * 1.525878906" };

/** Each driver's files in sysfs, from drivers/iio of Linux 6.12 unless noted otherwise. */
const ROOM_CHIPS: Table = [
  ["am2315", { temperature: "234 * 100", humidity: "450 * 100" }],
  ["dht11@4 htu21", MILLI],
  ["ms8607-humidity", { humidity: "45000" }],
  ["ens210 ens213a", { temperature: "18979 + -17481.6 * 15.625", humidity: "23040 * 1.953125" }],
  ["hdc1080 hdc2010", TI],
  ["hdc3020", { temperature: "25615 + -16852 * 2.670288085", humidity: "29491 * 1.525878906" }],
  // The first version of this driver used degrees and percent instead of thousandths.
  ["hdc3020", { temperature: "25615 + -16852 * 0.002670288", humidity: "29491 * 0.001525878" }],
  [
    "hts221",
    {
      temperature: "260 + 1240.943396 * 0.015588235",
      humidity: "-3051 + -4331.460674 * -0.006095890",
    },
  ],
  ["si7005 th02", { temperature: "9395 + -6400 * 7.8125", humidity: "17664 + -6144 * 3.90625" }],
  ["si7020 th06", { temperature: "6550 + -4368 * 10.7251", humidity: "6684 + -786 * 7.6294" }],
  ["tmp116 tmp117", { temperature: "2995 * 7.812500" }],
  ["tsys01 tsys02d", { temperature: "23400" }],
  ["bme280", { ...MILLI, pressure: "101.325000000" }],
  ["bme680", { ...BAROMETER, humidity: "45.000000000" }],
  // Earlier versions of these two, as their users report them.
  ["bme280", { humidity: "45.000000000" }],
  ["bme680", { pressure: "1013.250000000" }],
  ["bmp180 bmp280 bmp380 bmp580 dps310 ms5611 ms5637 ms8607-temppressure t5403", BAROMETER],
  ["hp03", { temperature: "234 * 10", pressure: "101325 * 0.001000" }],
  ["hp206c", { temperature: "2340 * 0.010000", pressure: "101325 * 0.001000" }],
  ["icp10100", { temperature: "25615 + -45000 * 2.670288", pressure: "101.325000" }],
  ["lps25h lps331ap", { temperature: "-9168 + 20400 * 2.083333333" }],
  ["lps22hb lps25h", { pressure: "4150272 * 0.000024414" }],
  ["lps22hb", { temperature: "2340 * 10.000000000" }],
  ["lps001wp", { temperature: "1498 * 15.625000000", pressure: "16212 * 0.006250000" }],
  ["mpl115", { temperature: "481 + -605.750000 * -186.915888", pressure: "101.312500" }],
  ["mpl3115", { temperature: "374 * 0.062500", pressure: "405300 * 0.000250" }],
  ["zpa2326", { temperature: "30852 + -27246.533 * 6.49", pressure: "6484800 * 0.000015625" }],
  ["scd30", { ...MILLI, co2: "61200 * 0.000001" }],
  ["scd40 scd41", { temperature: "25615 + -16852.114286 * 2.670288085", co2: "612 * 0.000100" }],
  ["scd40 scd41", { humidity: "29491 * 1.525878906" }],
  ["sunrise_co2", { temperature: "2340 * 10", co2: "612 * 0.000100000" }],
  // Newer than 6.12. It has a raw value without a scale.
  ["mh-z19b", { co2: "612 *" }],
  ["sps30", { pm25: "8.250000" }],
  ["bh1750", { light: "360 * 0.833333" }],
  ["bh1780", { light: "300 *" }],
  ["tsl4531", { light: "300 * 1" }],
  ["cm32181 cm3232 tsl2561 tsl2583 tsl2772", { light: "300" }],
  ["max44009 opt3001 opt4001-sot-5x3 tsl2591 veml6030", { light: "300.000000" }],
];
const OTHER_CHIPS: Table = [
  ["bm1390", { temperature: "749 * 31.250000", pressure: "2075136 * 0.000488281" }],
  ["max31856", { temperature: "2995 * 7.812500" }],
  ["mcp9600", { temperature: "374 * 62.500000" }],
  ["ccs811 ens160", { co2: "612 * 0.000100" }],
  ["sgp30 ams-iaq-core", { co2: "0.000612" }],
  ["vz89x", { co2: "43 + 44.250000 * 0.00000698689" }],
];
const HWMON_CHIPS: Table = [
  ["sht21 sht3x sht4x aht10 aht20 dht20 hih6130 hs3001 cc2d23", MILLI],
  ["sts3x", { temperature: "23400" }],
];

function filesOf(channel: string, shown: string): Record<string, string> {
  const [, raw = "", offset, isRaw, scale] =
    /^(\S+)(?: \+ (\S+))?( \*)?(?: (\S+))?$/.exec(shown) ?? [];
  return {
    [`${channel}_${isRaw ? "raw" : "input"}`]: raw,
    ...(offset && { [`${channel}_offset`]: offset }),
    ...(scale && { [`${channel}_scale`]: scale }),
  };
}

for (const [title, table, folder, use] of [
  ["IIO chips for rooms", ROOM_CHIPS, "/sys/bus/iio/devices/iio:device0", "by itself"],
  ["other IIO chips", OTHER_CHIPS, "/sys/bus/iio/devices/iio:device0", "once configured"],
  ["hwmon chips for rooms", HWMON_CHIPS, "/sys/class/hwmon/hwmon0", "by itself"],
] as const) {
  test(`${title} give the values of their room, in our units`, async () => {
    for (const [names, shown] of table) {
      const kinds = Object.entries(shown) as [keyof typeof ROOM, string][];
      for (const name of names.split(" ")) {
        const files = new MemoryFiles();
        for (const [kind, text] of kinds) {
          const channel = CHANNELS[kind][table === HWMON_CHIPS ? 1 : 0] ?? "";
          files.put(folder, { name, ...filesOf(channel, text) });
        }

        assert.equal((await kernelDevices(files))[0]?.use, use, name);
        const measured = await new IioDriver(files, undefined).measure();
        for (const [kind] of kinds) {
          const value = measured.find((measurement) => measurement.kind === kind)?.value ?? 0;
          assert.ok(Math.abs(value / ROOM[kind] - 1) < 0.005, `${name}: ${kind} ${value}`);
        }
      }
    }
  });
}
