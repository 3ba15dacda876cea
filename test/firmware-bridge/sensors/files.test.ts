// Tests the sensors that the Linux kernel exposes as files: Industrial I/O (IIO), hwmon and 1-Wire.

import assert from "node:assert/strict";
import test from "node:test";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { fitToRange } from "#base/readings/kind";
import { BlockingBudget } from "#firmware-bridge/buses/blocking-budget";
import { hwmonChannels, iioChannels } from "#firmware-bridge/buses/sysfs/devices";
import { LinuxFiles } from "#firmware-bridge/buses/sysfs/linux";
import { IioDriver } from "#firmware-bridge/sensors/drivers/iio";
import { W1Driver } from "#firmware-bridge/sensors/drivers/w1";
import { createSensor } from "#firmware-bridge/sensors/sensors";
import { MemoryHeader } from "../../support/fakes/gpio.ts";
import { MemoryFiles } from "../../support/fakes/sysfs.ts";
import { Fixture } from "./bridge-hardware-fixture.ts";

const IIO = "/sys/bus/iio/devices";
const HWMON = "/sys/class/hwmon";
const W1 = "/sys/bus/w1/devices";

test("the kernel's BME280 values are converted to our units", async () => {
  const files = new MemoryFiles();
  files.put(`${IIO}/iio:device0`, {
    name: "bme280\n",
    in_temp_input: "25080\n",
    in_pressure_input: "100.653253906\n",
    in_humidityrelative_input: "46170\n",
    in_temp_oversampling_ratio: "2",
  });
  const driver = new IioDriver(files, undefined);
  assert.deepEqual(await driver.measure(), [
    { kind: "humidity", value: 46.17 },
    { kind: "pressure", value: 1006.532539 },
    { kind: "temperature", value: 25.08 },
  ]);
});

test("a raw IIO value uses its channel's offset and scale, or those of its type", async () => {
  const files = new MemoryFiles();
  files.put(`${IIO}/iio:device3`, {
    name: "scd4x",
    in_concentration_co2_raw: "612",
    in_concentration_co2_scale: "0.000100000",
    in_temp_raw: "26214",
    in_temp_offset: "-16852",
    in_temp_scale: "2.670328",
  });
  const [co2, temperature] = await new IioDriver(files, "scd4x").measure();
  assert.deepEqual(co2, { kind: "co2", value: 612 });
  assert.ok(Math.abs((temperature?.value ?? 0) - 25) < 0.01);

  files.put(`${IIO}/iio:device4`, {
    name: "ads1015",
    in_voltage0_raw: "1000",
    in_voltage1_raw: "1000",
    in_voltage_scale: "2",
    in_voltage1_scale: "0.125",
  });
  assert.deepEqual(await new IioDriver(files, "iio:device4").measure(), [
    { kind: "voltage", value: 2, part: "voltage0" },
    { kind: "voltage", value: 0.125, part: "voltage1" },
  ]);
});

/** Adds a chip as the kernel does, with a symbolic link to its address on an I2C bus. */
function plug(files: MemoryFiles, id: string, place: string, chip: Record<string, string>) {
  const root = id.startsWith("hwmon") ? HWMON : IIO;
  const folder = `/sys/devices/platform/soc/fe804000.i2c/i2c-${place[0]}/${place}`;
  files.put(`${root}/${id}`, chip);
  files.link(`${root}/${id}`, `${folder}/${id.startsWith("hwmon") ? "hwmon/" : ""}${id}`);
  return folder;
}

test("room sensors are chosen automatically, and other thermometers only by name", async () => {
  const files = new MemoryFiles();
  const others = ["cpu_thermal", "ds3231", "mt7921_phy0", "nct6775", "spd5118", "nvme", "lm75"];
  for (const [index, name] of others.entries()) {
    files.put(`${HWMON}/hwmon${index}`, { name, temp1_input: "41250" });
  }
  const motion = { name: "mpu6050", in_accel_x_raw: "1", in_temp_raw: "1", in_temp_scale: "1" };
  files.put(`${IIO}/iio:device0`, motion);
  files.put(`${HWMON}/hwmon9`, { name: "sht4x", temp1_input: "21430", humidity1_input: "48100" });

  assert.deepEqual(await new IioDriver(files, undefined).measure(), [
    { kind: "humidity", value: 48.1 },
    { kind: "temperature", value: 21.43 },
  ]);
  assert.equal((await new IioDriver(files, "ds3231").measure())[0]?.value, 41.25);
  await assert.rejects(
    new IioDriver(files, "bme680").measure(),
    /kernel has no sensor called "bme680"/,
  );
});

test("two identical chips are told apart by their bus and address", async () => {
  const files = new MemoryFiles();
  plug(files, "iio:device0", "1-0076", { name: "bme280", in_temp_input: "19500" });
  const old = new IioDriver(files, "bme280");
  assert.equal((await old.measure())[0]?.value, 19.5);

  plug(files, "iio:device1", "1-0077", { name: "bme280", in_temp_input: "27500" });
  const both = /Set "Device" to one of these: i2c-1 0x76, i2c-1 0x77\.$/;
  for (const device of ["bme280", undefined]) {
    await assert.rejects(new IioDriver(files, device).measure(), both);
  }

  const second = new IioDriver(files, "i2c-1 0x77");
  assert.equal((await second.measure())[0]?.value, 27.5);
  files.fail(`${IIO}/iio:device1/in_temp_input`, "EREMOTEIO");
  await assert.rejects(second.measure());

  // After a reboot, the kernel may number the chips the other way round.
  plug(files, "iio:device1", "1-0076", { name: "bme280", in_temp_input: "19500" });
  plug(files, "iio:device0", "1-0077", { name: "bme280", in_temp_input: "27600" });
  assert.equal((await second.measure())[0]?.value, 27.6);
});

test("a chip is found by its model, even if the kernel names it after its address", async () => {
  const files = new MemoryFiles();
  const folder = plug(files, "iio:device0", "1-0040", { name: "1-0040", in_temp_input: "21000" });
  files.put(folder, { name: "si7020" });
  for (const device of ["si7020", "1-0040", "i2c-1 0x40", undefined]) {
    assert.equal((await new IioDriver(files, device).measure())[0]?.value, 21);
  }
});

test("the values of a broken chip stay implausible, whichever units are tried", async () => {
  const cases: readonly (readonly [file: string, text: string])[] = [
    ["in_temp_input", "-50000"],
    ["in_temp_input", "-45000"],
    ["in_temp_input", "130000"],
    ["in_humidityrelative_input", "0"],
    ["in_humidityrelative_input", "118990"],
    ["in_pressure_input", "0.000000000"],
    ["in_concentration_co2_raw", "0"],
    ["in_concentration_co2_raw", "65535"],
    ["in_concentration_co2_input", "0.0003"],
  ];
  const measure = async (chip: Record<string, string>) => {
    const files = new MemoryFiles();
    files.put(`${IIO}/iio:device0`, chip);
    return (await new IioDriver(files, undefined).measure())[0] ?? assert.fail();
  };

  for (const name of ["some", "bme680", "mh-z19b"]) {
    for (const [file, text] of cases) {
      const { kind, value } = await measure({ name, [file]: text });
      assert.equal(fitToRange(kind, value), undefined, `${name}: ${file}`);
    }
  }

  const unscaled = { name: "some", in_temp_raw: "7000", in_temp_scale: "0.000000000" };
  await assert.rejects(measure(unscaled), /in_temp_scale is 0/);
  assert.equal(
    (await measure({ name: "bme680", in_humidityrelative_input: "101.2" })).value,
    101.2,
  );
});

test("a sensor isn't failing if its only broken measurement is left out", async () => {
  const states: string[] = [];
  for (const leftOut of [[], ["humidity"]] as const) {
    const fixture = new Fixture();
    const { clock, timers } = fixture;
    const files = new MemoryFiles();
    const chip = { in_temp_input: "21000", in_humidityrelative_input: "0" };
    files.put(`${IIO}/iio:device0`, { name: "bme280", ...chip });
    const config = { platform: "iio", name: "a", updateIntervalMs: 1_000, filters: {} } as const;
    const hardware = { i2c: () => assert.fail(), openLine: new MemoryHeader().open, files };
    const deps = { clock, timers, random: new SeededRandom(1), log: silentLog, hardware };

    const sensor = await createSensor({ ...config, leftOut }, deps);
    sensor.start(() => {});
    await fixture.pass(30_000);
    states.push(sensor.health().state);
    await sensor.stop();
  }
  assert.deepEqual(states, ["failing", "ok"]);
});

test("a fault flag from the kernel's driver is respected", async () => {
  const files = new MemoryFiles();
  const hwmon = { temp1_input: "21000", temp1_fault: "1", humidity1_input: "48000" };
  files.put(`${HWMON}/hwmon0`, { name: "sht3x", ...hwmon });
  assert.deepEqual(await new IioDriver(files, undefined).measure(), [
    { kind: "humidity", value: 48 },
  ]);

  const wire = { name: "max31856", in_temp_raw: "1", in_temp_scale: "7.8125", fault_oc: "1" };
  files.put(`${IIO}/iio:device0`, wire);
  await assert.rejects(new IioDriver(files, "max31856").measure(), /reports a fault \(fault_oc\)/);
});

test("a missing chip is reported, and found again under another device number", async () => {
  const files = new MemoryFiles();
  const bme = { name: "bme680", in_temp_input: "20000" };
  files.put(`${IIO}/iio:device0`, bme);
  const driver = new IioDriver(files, "bme680");
  await driver.measure();

  files.fail(`${IIO}/iio:device0/in_temp_input`, "EREMOTEIO");
  await assert.rejects(driver.measure(), /bme680 isn't responding \(EREMOTEIO\)/);
  files.remove(`${IIO}/iio:device0`);
  await assert.rejects(driver.measure(), /kernel has no sensor called/);

  files.put(`${IIO}/iio:device7`, bme);
  assert.deepEqual(await driver.measure(), [{ kind: "temperature", value: 20 }]);

  files.put(`${IIO}/iio:device7`, { in_temp_input: "" });
  await assert.rejects(driver.measure(), /didn't return a number in in_temp_input/);
});

test("processed channels are preferred to raw ones, and unknown channels are ignored", () => {
  const files = ["in_temp_raw", "in_temp_input", "in_temp_scale", "in_accel_x_raw", "name"];
  assert.deepEqual(
    iioChannels(files).map(({ file, scaleFile }) => [file, scaleFile]),
    [["in_temp_input", undefined]],
  );
  assert.deepEqual(hwmonChannels(["fan1_input", "temp1_crit", "temp2_input"]).length, 1);
});

const line = (hex: string, check: "YES" | "NO", milli: number) =>
  `${hex} : crc=3e ${check}\n${hex} t=${milli}\n`;
const VALID_BYTES = "72 01 4b 46 7f ff 0e 10 57";

test("the 1-Wire driver refuses wrong checksums, the power-on value and a dead wire", async () => {
  const files = new MemoryFiles();
  const id = "28-0316a2795f3c";
  const write = (text: string) => files.put(`${W1}/${id}`, { w1_slave: text });
  files.put(`${W1}/w1_bus_master1`, { name: "w1_bus_master1" });
  await assert.rejects(new W1Driver(files, undefined).measure(), /No 1-Wire thermometer/);

  write(line(VALID_BYTES, "YES", 23_125));
  const driver = new W1Driver(files, undefined);
  assert.deepEqual(await driver.measure(), [{ kind: "temperature", value: 23.125 }]);
  write(line(VALID_BYTES, "YES", -1_250));
  assert.deepEqual(await driver.measure(), [{ kind: "temperature", value: -1.25 }]);

  for (const [text, reason] of [
    [line(VALID_BYTES, "NO", 23_125), /invalid checksum/],
    [line("00 00 00 00 00 00 00 00 00", "YES", 0), /invalid checksum/],
    [line("50 05 4b 46 7f ff 0c 10 1c", "YES", 85_000), /lost power/],
    ["", /invalid checksum/],
  ] as const) {
    write(text);
    await assert.rejects(driver.measure(), reason);
  }

  files.put(`${W1}/10-000802b4ba0e`, { w1_slave: line(VALID_BYTES, "YES", 1) });
  await assert.rejects(
    new W1Driver(files, undefined).measure(),
    /Set "Thermometer ID" to one of these: 10-0008/,
  );
});

test("two sensors that start together can read the same file", async () => {
  const fixture = new Fixture();
  const readText = async (path: string) => `${path}\n`;
  const files = new LinuxFiles({ timers: fixture.timers, budget: new BlockingBudget(), readText });
  assert.deepEqual(await Promise.all([files.read("/a"), files.read("/a")]), ["/a", "/a"]);
});

test("a file that hangs blocks one thread and no other file", async () => {
  const fixture = new Fixture();
  const budget = new BlockingBudget();
  const readPaths: string[] = [];
  let release = (_text: string) => {};
  const files = new LinuxFiles({
    timers: fixture.timers,
    budget,
    readText: (path) => {
      readPaths.push(path);
      if (path !== "/bad") return Promise.resolve("21000\n");
      return new Promise((resolve) => {
        release = resolve;
      });
    },
  });

  await assert.rejects(fixture.finish(files.read("/bad")), /\/bad took more than 10 seconds/);
  for (let turn = 0; turn < 5; turn++) {
    await assert.rejects(fixture.finish(files.read("/bad")), /took more than/);
    assert.equal(await fixture.finish(files.read("/good")), "21000");
  }
  assert.equal(readPaths.filter((path) => path === "/bad").length, 1);
  assert.equal(budget.busy, 1);

  release("22000");
  await fixture.pass(10);
  const again = files.read("/bad");
  release("22000");
  await fixture.pass(10);
  release("22000");
  assert.equal(await fixture.finish(again), "22000");
  assert.equal(budget.busy, 0);
});
