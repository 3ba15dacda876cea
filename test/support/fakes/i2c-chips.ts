// Models of the I2C chips that the emulated board doesn't have.

import { crc8 } from "#firmware-bridge/buses/i2c/driver";
import type { EmulatedAir } from "#firmware-bridge/emulated/description";
import type { EmulatedChip } from "#firmware-bridge/emulated/i2c-bus";
import { encodeResponse, refuse } from "#firmware-bridge/emulated/sensirion";

/** A chip that responds to a command, given in hexadecimal, with shares of a word's full scale. */
function sensirionChip(execute: (command: string) => readonly number[]): EmulatedChip {
  let words: number[] = [];
  return {
    write: (bytes) => {
      const shares = execute(Buffer.from(bytes).toString("hex"));
      words = shares.map((share) => Math.round(share * 0xffff));
    },
    read: (length) => encodeResponse(words.splice(0), length),
  };
}

/** An SHT3x that another program has left measuring periodically. */
export function sht3x(air: () => EmulatedAir): EmulatedChip {
  let state: "periodic" | "idle" = "periodic";
  return sensirionChip((command) => {
    if (command === "3093") {
      state = "idle";
      return [];
    }

    if (command !== "2400" || state === "periodic") refuse();
    return [(air().temperature + 45) / 175, air().humidity / 100];
  });
}

export function sht4x(air: () => EmulatedAir): EmulatedChip {
  return sensirionChip((command) => {
    if (command !== "fd") refuse();
    return [(air().temperature + 45) / 175, (air().humidity + 6) / 125];
  });
}

/** An AHT20 that hasn't loaded its calibration yet. */
export function aht20(air: () => EmulatedAir): EmulatedChip {
  const answer = Buffer.alloc(6);
  return {
    write: ([command]) => {
      if (command === 0xbe) answer[0] = 0x08;
      if (command !== 0xac) return;

      const humidity = Math.round((air().humidity / 100) * 2 ** 20);
      const temperature = Math.round(((air().temperature + 50) / 200) * 2 ** 20);
      answer.writeUIntBE(humidity * 2 ** 20 + temperature, 1, 5);
    },
    read: (length) => Uint8Array.of(...answer, crc8(answer)).subarray(0, length),
  };
}

/** A BH1750, whose sensitivity is proportional to its measurement time. */
export function bh1750(lux: () => number): EmulatedChip {
  let time = 69;
  let counts = 0;
  return {
    write: ([command = 0]) => {
      if (command >> 3 === 0b01000) time = (time & 0x1f) | ((command & 0x07) << 5);
      if (command >> 5 === 0b011) time = (time & 0xe0) | (command & 0x1f);
      if (command === 0x20) counts = Math.round((lux() * 1.2 * time) / 69);
    },
    read: () => Uint8Array.of(counts >> 8, counts),
  };
}

/** A simulated ADS1115 with a voltage at its input. */
export function ads1115(volts: () => number) {
  let pointer = 0;
  let config = 0x8583;
  const chip: EmulatedChip = {
    write: ([register = 0, high, low]) => {
      pointer = register;
      if (high !== undefined && low !== undefined) config = (high << 8) | low;
    },
    read: () => {
      const scale = [6.144, 4.096, 2.048, 1.024, 0.512, 0.256][(config >> 9) & 7] ?? 0.256;
      const counts = Math.max(-32_768, Math.min(32_767, Math.round((volts() / scale) * 32_768)));
      const word = pointer === 0 ? counts & 0xffff : config | 0x8000;
      return Uint8Array.of(word >> 8, word & 0xff);
    },
  };
  return { chip, mux: () => (config >> 12) & 7, once: () => (config & 0x100) !== 0 };
}
