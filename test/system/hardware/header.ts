import type { Machine } from "./machine.ts";

const CHIP = "/sys/kernel/debug/virtual_pi";

/** The raw values that the simulated chip measures. */
export interface Counts {
  readonly temperature: number;
  readonly pressure: number;
  readonly humidity: number;
}

/** The datasheet's worked example (BMP280 datasheet, 3.12): 25.08 degC and 100653 Pa. */
export const EXAMPLE: Counts = { temperature: 519_888, pressure: 415_148, humidity: 28_000 };
/** Its calibration: dig_T1 to T3, dig_P1 to P9. */
const EXAMPLE_WORDS = [
  ...[27_504, 26_435, -1_000],
  ...[36_477, -10_685, 3_024, 2_855, 140, -7, 15_500, -14_600, 6_000],
];
/** The example's chip has no humidity sensor. These are typical values. */
export const HUMIDITY = { h1: 75, h2: 370, h3: 0, h4: 319, h5: 50, h6: 30 } as const;

/** Controls the pins and the sensor of the virtual Pi. */
export class Header {
  private readonly pi: Machine;
  private readonly lines: string;

  private constructor(pi: Machine, lines: string) {
    this.pi = pi;
    this.lines = lines;
  }

  static async of(pi: Machine): Promise<Header> {
    const find = "dirname /sys/devices/platform/gpio-sim.0/gpiochip*/sim_gpio0";
    return new Header(pi, (await pi.run("sh", "-c", find)).trim());
  }

  /** Sets the datasheet's calibration. */
  async calibrate(): Promise<void> {
    for (const { register, bytes } of listCalibration()) {
      await this.pi.write(`${CHIP}/calibration`, hex([register, ...bytes]));
    }
  }

  async measure(counts: Counts): Promise<void> {
    for (const [what, count] of Object.entries(counts)) {
      await this.pi.write(`${CHIP}/adc_${what}`, String(count));
    }
  }

  /** Connects a further chip, which measures these bytes, in hexadecimal. "0" removes it. */
  async connect(chip: "aht20" | "sht4x", bytes: string): Promise<void> {
    await this.pi.write(`${CHIP}/${chip}`, `0x${bytes}`);
  }

  async drive(pin: number, level: "high" | "low"): Promise<void> {
    const pull = level === "high" ? "pull-up" : "pull-down";
    await this.pi.write(`${this.lines}/sim_gpio${pin}/pull`, pull);
  }

  /** The level that somebody would measure at a pin. */
  async level(pin: number): Promise<"high" | "low"> {
    const value = await this.pi.read(`${this.lines}/sim_gpio${pin}/value`);
    return value.trim() === "1" ? "high" : "low";
  }

  async unplug(): Promise<void> {
    await this.pi.write(`${CHIP}/plugged`, "0");
  }

  async plug(): Promise<void> {
    await this.pi.write(`${CHIP}/plugged`, "1");
  }

  /** Blocks the I2C bus for this time; 0 ends it. */
  async hang(spanMs: number): Promise<void> {
    await this.pi.write(`${CHIP}/hang_ms`, String(spanMs));
  }

  async transfers(): Promise<number> {
    return Number(await this.pi.read(`${CHIP}/transfers`));
  }
}

function listCalibration() {
  const words = EXAMPLE_WORDS.flatMap((word) => [word & 255, (word >> 8) & 255]);
  const { h1, h2, h3, h4, h5, h6 } = HUMIDITY;
  const second = [h2 & 255, h2 >> 8, h3, h4 >> 4, (h4 & 15) | ((h5 & 15) << 4), h5 >> 4, h6];
  return [
    { register: 0x88, bytes: [...words, 0, h1] },
    { register: 0xe1, bytes: second },
  ];
}

/** Returns the 256 registers of a BME280 that has measured `EXAMPLE` (datasheet, table 18). */
export function buildRegisters(): Buffer {
  const registers = Buffer.alloc(256);
  for (const { register, bytes } of listCalibration()) registers.set(bytes, register);

  registers[0xd0] = 0x60;
  registers.writeUIntBE(EXAMPLE.pressure << 4, 0xf7, 3);
  registers.writeUIntBE(EXAMPLE.temperature << 4, 0xfa, 3);
  registers.writeUInt16BE(EXAMPLE.humidity, 0xfd);
  return registers;
}

function hex(bytes: readonly number[]): string {
  return bytes.map((byte) => byte.toString(16)).join(" ");
}

/** Relative humidity in percent by the datasheet's 32-bit integers (BME280 datasheet, 4.2.3). */
export function humidityOf({ temperature, humidity }: Counts): number {
  const [t1 = 0, t2 = 0, t3 = 0] = EXAMPLE_WORDS;
  const coarse = (((temperature >> 3) - (t1 << 1)) * t2) >> 11;
  const square = ((temperature >> 4) - t1) ** 2;
  const fine = coarse + (((square >> 12) * t3) >> 14);
  const { h1, h2, h3, h4, h5, h6 } = HUMIDITY;
  const warm = fine - 76_800;
  const offset = ((humidity << 14) - (h4 << 20) - h5 * warm + 16_384) >> 15;
  const slope = ((((warm * h6) >> 10) * (((warm * h3) >> 11) + 32_768)) >> 10) + 2_097_152;
  const linear = Math.trunc(offset * ((slope * h2 + 8_192) >> 14));
  const bent = linear - (((((linear >> 15) * (linear >> 15)) >> 7) * h1) >> 4);
  return (Math.min(Math.max(bent, 0), 419_430_400) >> 12) / 1_024;
}
