// One bad or missed read never lasts. Each wired platform first runs without a fault, which lists
// its transfers, reads and events. It then runs again for each way in which each of them can go
// wrong, and must end up healthy and with the right values, using its default settings and filters.

import assert from "node:assert/strict";
import test from "node:test";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { isKind, propertiesOf } from "#base/readings/kind";
import { HEARTBEAT_MS } from "#base/readings/validity";
import type { Millis } from "#base/time/time";
import { GpioActuator } from "#firmware-bridge/actuators/gpio";
import type { OpenOutputLine } from "#firmware-bridge/buses/gpio/port";
import type { Hardware } from "#firmware-bridge/buses/hardware";
import type { OpenByteStream } from "#firmware-bridge/buses/serial/serial-port";
import { EmulatedBme280 } from "#firmware-bridge/emulated/bme280";
import { type EmulatedChip, EmulatedI2cBus } from "#firmware-bridge/emulated/i2c-bus";
import { EmulatedScd4x } from "#firmware-bridge/emulated/scd4x";
import { EmulatedScd30 } from "#firmware-bridge/emulated/scd30";
import { EmulatedSen } from "#firmware-bridge/emulated/sen";
import { PLATFORM_LIST, type PlatformName } from "#firmware-bridge/sensors/drivers/catalogue";
import { createSensor } from "#firmware-bridge/sensors/sensors";
import { sensorConfig } from "../../support/devices.ts";
import { MemoryDevice } from "../../support/fakes/byte-stream.ts";
import { ads1115, aht20, bh1750, sht3x, sht4x } from "../../support/fakes/i2c-chips.ts";
import { MemoryFiles } from "../../support/fakes/sysfs.ts";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";
import { settle } from "../../support/settle.ts";
import { garble, Noise, NoisyPins, noisyChip, noisyFiles } from "./noisy-wiring.ts";

/** The room changes once, so that a driver can't pass by repeating its first values. */
const CHANGE_MS = 8_000;
const BEFORE = {
  temperature: 20,
  humidity: 40,
  pressure: 1_000,
  co2: 600,
  pm25: 5,
  voc: 100,
  light: 200,
  voltage: 1,
  motion: 1,
};
const AFTER = {
  temperature: 22,
  humidity: 45,
  pressure: 1_002,
  co2: 700,
  pm25: 12,
  voc: 120,
  light: 400,
  voltage: 2,
  motion: 0,
  /** A door counter can't recover a person whom it missed, but must count the next one. */
  entered: 1,
};
/** This allows for the resolution of the chips. */
const TOLERANCE = 0.05;

/** Mishaps happen during the setup and the first two measurements. */
const NOISY_MS = 15_000;
/** For pins, the period includes the first time that libgpiod's line is reopened. */
const NOISY_PINS_MS = 65_000;
/** The slowest to recover is a SEN module, which has to warm up again after a restart. */
const RECOVERY_MS = 90_000;
const NEXT_PERSON_MS = NOISY_PINS_MS + RECOVERY_MS - 1_000;

interface Bench {
  readonly clock: ManualClock;
  readonly timers: ManualTimers;
  readonly noise: Noise;
  readonly room: () => typeof BEFORE;
  /** The platform's default address, if it is an I2C chip. */
  readonly address: number;
}

interface Wiring {
  /** The values that must be right in the end. */
  readonly values: readonly (keyof typeof AFTER)[];
  readonly settings?: object;
  readonly noisyMs?: Millis;
  connect(bench: Bench): Partial<Hardware> & { serial?: OpenByteStream; disconnect?: () => void };
}

function overI2c(values: Wiring["values"], powerOn: (bench: Bench) => EmulatedChip, settings = {}) {
  const connect = (bench: Bench) => {
    const bus = new EmulatedI2cBus();
    const chip = noisyChip(bench.noise, () => powerOn(bench));
    bus.plugIn(bench.address, chip);
    return { i2c: () => bus, air: { pressure: BEFORE.pressure } };
  };
  return { I2C: { values, settings, connect } };
}

function overFiles(
  values: Wiring["values"],
  folder: string,
  describe: (room: typeof BEFORE) => Record<string, string>,
): Wiring {
  const connect = ({ noise, timers }: Bench) => {
    const files = new MemoryFiles();
    files.put(folder, describe(BEFORE));
    timers.set(CHANGE_MS, () => files.put(folder, describe(AFTER)));
    return { files: noisyFiles(noise, files) };
  };
  return { values, connect };
}

type Edge = readonly [atMs: Millis, pin: number, level: 0 | 1];

function overPins(values: Wiring["values"], settings: object, edges: readonly Edge[]) {
  const through = (method: "onoff" | "libgpiod"): Wiring => ({
    values,
    settings,
    noisyMs: NOISY_PINS_MS,
    connect: ({ noise, timers }) => {
      const pins = new NoisyPins(noise);
      for (const [atMs, pin, level] of edges) timers.set(atMs, () => pins.drive(pin, level));

      if (method === "onoff") return { openLine: pins.onoff };
      return { openLine: pins.libgpiod, disconnect: pins.replaceTools() };
    },
  });
  return { onoff: through("onoff"), libgpiod: through("libgpiod") };
}

/** A person breaks the beams at these pins, one after the other. */
function walk(atMs: Millis, firstPin: number, secondPin: number): Edge[] {
  return [
    [atMs, firstPin, 0],
    [atMs + 100, secondPin, 0],
    [atMs + 200, firstPin, 1],
    [atMs + 300, secondPin, 1],
  ];
}

/** Connects a board that repeats its values, as the example firmware does. */
function connectBoard({ noise, timers, room }: Bench) {
  const board = new MemoryDevice();
  const send = (text: string) => {
    const mishap = noise.disturb(`receive ${JSON.stringify(text)}`, "garbled", "missed", "restart");
    if (mishap === "restart") {
      board.unplug("The port has closed.");
      board.plugIn();
    }
    if (mishap !== "missed") board.send(mishap === "garbled" ? garble(text) : text);
  };

  const report = () => {
    for (const kind of ["temperature", "motion"] as const) {
      for (const text of [`{"kind":"${kind}",`, `"value":${room()[kind]}}`, "\n"]) send(text);
    }
    timers.set(10_000, report);
  };
  timers.set(100, report);

  const serial: OpenByteStream = async (events) => {
    noise.disturb("open the port", "error");
    return board.open(events);
  };
  return { serial };
}

const CLIMATE = ["temperature", "humidity"] as const;
const W1_BYTES = "80 01 4b 46 7f ff 0c 10 c6";

/** The ways in which each platform can be connected. */
const WIRINGS: Partial<Record<PlatformName, Record<string, Wiring>>> = {
  ads1115: overI2c(["voltage"], ({ room }) => ads1115(() => room().voltage).chip),
  aht20: overI2c(CLIMATE, ({ room }) => aht20(room)),
  bh1750: overI2c(["light"], ({ room }) => bh1750(() => room().light)),
  bme280: overI2c([...CLIMATE, "pressure"], ({ room, clock }) => new EmulatedBme280(room, clock)),
  // The real SCD30 keeps its settings without power, but the model has to be set up again.
  scd30: overI2c([...CLIMATE, "co2"], ({ room, clock }) => new EmulatedScd30(room, clock), {
    temperature_offset: 2,
  }),
  // This chip is 1 °C warmer than usual, so its temperature is wrong if it loses its offset.
  scd4x: overI2c(
    [...CLIMATE, "co2"],
    ({ room, clock }) =>
      new EmulatedScd4x(() => ({ ...room(), temperature: room().temperature + 1 }), clock),
    { temperature_offset: 5 },
  ),
  sen5x: overI2c(
    [...CLIMATE, "pm25", "voc"],
    ({ room, clock }) => new EmulatedSen("SEN55", room, clock),
  ),
  sen66: overI2c(
    [...CLIMATE, "pm25", "voc", "co2"],
    ({ room, clock }) => new EmulatedSen("SEN66", room, clock),
  ),
  sht3x: overI2c(CLIMATE, ({ room }) => sht3x(room)),
  sht4x: overI2c(CLIMATE, ({ room }) => sht4x(room)),
  iio: {
    IIO: overFiles(CLIMATE, "/sys/bus/iio/devices/iio:device0", (room) => ({
      name: "si7020",
      in_humidityrelative_input: `${room.humidity * 1_000}`,
      in_temp_raw: `${room.temperature * 100 + 400}`,
      in_temp_offset: "-400",
      in_temp_scale: "10",
    })),
    hwmon: overFiles(CLIMATE, "/sys/class/hwmon/hwmon0", (room) => ({
      name: "sht3x",
      humidity1_input: `${room.humidity * 1_000}`,
      temp1_input: `${room.temperature * 1_000}`,
      temp1_fault: "0",
    })),
  },
  w1: {
    "1-Wire": overFiles(["temperature"], "/sys/bus/w1/devices/28-0316a2795f3c", (room) => ({
      w1_slave: `${W1_BYTES} : crc=c6 YES\n${W1_BYTES} t=${room.temperature * 1_000}`,
    })),
  },
  serial: {
    USB: {
      values: ["temperature", "motion"],
      settings: { path: "/dev/ttyACM0" },
      connect: connectBoard,
    },
  },
  gpio: overPins(["motion"], { pin: 17, kind: "motion" }, [
    [3_000, 17, 0],
    [5_000, 17, 1],
    [CHANGE_MS, 17, 0],
  ]),
  door_counter: overPins(["entered"], { pin_outside: 17, pin_inside: 27 }, [
    ...walk(CHANGE_MS, 27, 17),
    ...walk(NEXT_PERSON_MS, 17, 27),
  ]),
};

/** Runs a sensor with the chosen mishap, and checks it. Returns the number of possible mishaps. */
async function checkRecovery(platform: string, wiring: Wiring, chosen?: number): Promise<number> {
  const { settings, noisyMs = NOISY_MS } = wiring;
  const config = sensorConfig({ name: "sensor", platform, ...settings });

  const clock = new ManualClock();
  const timers = new ManualTimers(clock);
  const noise = new Noise(clock, noisyMs, chosen);
  const room = () => (clock.monotonicMs() < CHANGE_MS ? BEFORE : AFTER);
  const address = "address" in config ? Number(config.address) : 0;
  const { serial, disconnect, ...hardware } = wiring.connect({
    clock,
    timers,
    noise,
    room,
    address,
  });

  const sensor = await createSensor(config, {
    clock,
    timers,
    random: new SeededRandom(1),
    log: silentLog,
    hardware: hardware as Hardware,
    ...(serial && { openSerial: () => serial }),
  });
  const shown = new Map<string, number>();
  sensor.onPassage?.(({ ins, outs }) => {
    if (clock.monotonicMs() < NEXT_PERSON_MS) return;
    shown.set("entered", (shown.get("entered") ?? 0) + ins - outs);
  });

  const errorOf = (name: keyof typeof AFTER) => Math.abs(Number(shown.get(name)) - AFTER[name]);

  try {
    // A reading without an interval is stale.
    sensor.start(({ kind, value, everyMs }) => shown.set(kind, everyMs > 0 ? value : Number.NaN));
    await runUntil(noisyMs + RECOVERY_MS, clock, timers);
    if (wiring.values.some((name) => waitsForHeartbeat(name, errorOf(name)))) {
      await runUntil(noisyMs + HEARTBEAT_MS, clock, timers);
    }
  } finally {
    disconnect?.();
  }

  const mishap = chosen === undefined ? "no mishap" : noise.possible[chosen];
  assert.notEqual(mishap, undefined, "the chosen mishap has happened");
  assert.equal(sensor.health().state, "ok", `the sensor is still failing after ${mishap}`);
  for (const name of wiring.values) {
    const isRight = errorOf(name) <= TOLERANCE;
    assert.ok(isRight, `${name} is ${shown.get(name)} instead of ${AFTER[name]} after ${mishap}`);
  }
  return noise.possible.length;
}

/** The default filter holds back a correction that is too small to report, until its heartbeat. */
function waitsForHeartbeat(name: string, error: number): boolean {
  return isKind(name) && error > TOLERANCE && error < Number(propertiesOf(name).deadband);
}

/** Jumps from each timer to the next, and lets the drivers' promises settle in between. */
async function runUntil(endMs: Millis, clock: ManualClock, timers: ManualTimers): Promise<void> {
  while (clock.monotonicMs() < endMs) {
    await settle();
    timers.advance(Math.min(endMs, timers.nextDueMs) - clock.monotonicMs());
  }
}

// The driver loads this package on first use, and virtual time wouldn't wait for that.
await import("bme280-sensor");

const WITHOUT_HARDWARE: readonly PlatformName[] = ["push", "simulated"];

for (const [platform, { reach }] of PLATFORM_LIST) {
  if (reach !== undefined || WITHOUT_HARDWARE.includes(platform)) continue;

  test(`one bad or missed read of ${platform} never lasts`, async (t) => {
    const wirings = WIRINGS[platform] ?? assert.fail(`Add ${platform} to WIRINGS in this file.`);

    for (const [name, wiring] of Object.entries(wirings)) {
      await t.test(`through ${name}`, async (part) => {
        const count = await checkRecovery(platform, wiring);
        assert.ok(count > 0, "the driver uses the noisy wiring");

        for (let chosen = 0; chosen < count; chosen++)
          await checkRecovery(platform, wiring, chosen);
        part.diagnostic(`${count} mishaps`);
      });
    }
  });
}

// The only other wired actuator is the infrared transmitter, which reads nothing.
test("a relay reports its real state after one failed operation, and can be switched again", async () => {
  for (const chosen of [0, 1, 2]) {
    const noise = new Noise(new ManualClock(), NOISY_MS, chosen);
    const levels: number[] = [];
    const openLine: OpenOutputLine = async ({ safe }) => {
      noise.disturb("open", "error");
      return {
        set: async (level) => {
          noise.disturb("write", "error");
          levels.push(level);
          noise.disturb("read back", "error");
        },
        close: async () => void levels.push(safe),
      };
    };
    const relay = new GpioActuator({ pin: 17, inverted: false, safe: "off" }, { openLine });

    await assert.rejects(relay.switch("on"));
    assert.deepEqual([await relay.read(), levels.at(-1)], [{ state: "off" }, 0]);

    await relay.switch("on");
    assert.deepEqual([await relay.read(), levels.at(-1)], [{ state: "on" }, 1]);
  }
});
