// Describes the Pi's 40-pin header, and the pins that each device uses. The header is the same on
// every Pi that can run Watercooler.

import { hexOf } from "#firmware-bridge/buses/i2c/port";
import type { DeviceConfig } from "#firmware-bridge/catalogue";
import type { PinDocument } from "./schemas.ts";

/** The pins from position 1 to 40. A number stands for the GPIO line with that number. */
const HEADER = [
  ...["3.3 V", "5 V", 2, "5 V", 3, "GND", 4, 14, "GND", 15],
  ...[17, 18, 27, "GND", 22, 23, "3.3 V", 24, 10, "GND"],
  ...[9, 25, 11, 8, "GND", 7, 0, 1, 5, "GND"],
  ...[6, 12, 13, "GND", 19, 16, 26, 20, "GND", 21],
];

/** The GPIO lines that each bus uses. Watercooler's Debian package enables I2C and 1-Wire. */
export const BUS_LINES = { EEPROM: [0, 1], I2C: [2, 3], "1-Wire": [4], UART: [14, 15] } as const;
export type Bus = keyof typeof BUS_LINES;

/** After power-on, lines up to this one are pulled up, and the others down (datasheet). */
const LAST_PULLED_UP = 8;

export const PINS: readonly Omit<PinDocument, "used_by">[] = HEADER.map((pin, index) => {
  const position = index + 1;
  if (typeof pin === "string")
    return { position, gpio: null, label: pin, bus: null, at_start: null };

  const buses = Object.entries<readonly number[]>(BUS_LINES);
  const bus = buses.find(([, lines]) => lines.includes(pin))?.[0] ?? null;
  // The serial console keeps its lines high.
  const level = pin <= LAST_PULLED_UP || bus === "UART" ? "high" : "low";
  return { position, gpio: pin, label: `GPIO${pin}`, bus, at_start: level };
});

/** Returns the GPIO lines that a device uses, as pairs of a setting's key and a line number. */
export function linesOf({ config }: DeviceConfig): readonly (readonly [string, number])[] {
  if ("pin" in config) return [["pin", config.pin]];
  if (config.platform !== "door_counter") return [];
  return Object.entries({ pin_outside: config.pinOutside, pin_inside: config.pinInside });
}

/**
 * Returns a device's GPIO chip, or undefined if it has none or uses the chip of the Pi's header,
 * whose label begins with "pinctrl-".
 */
export function otherChip({ config }: DeviceConfig): string | undefined {
  return "chip" in config && !config.chip?.startsWith("pinctrl-") ? config.chip : undefined;
}

/** Returns a text such as "i2c-1 0x76" or "GPIO17", if the device uses I2C or GPIO pins. */
export function describeWiring(device: DeviceConfig): string | undefined {
  const { config } = device;
  if ("i2cBus" in config) return `i2c-${config.i2cBus} ${hexOf(config.address)}`;

  const pins = linesOf(device).map(([, line]) => `GPIO${line}`);
  if (pins.length === 0) return undefined;

  return [otherChip(device), pins.join(", ")].filter(Boolean).join(" ");
}

/** Returns a warning if one of a device's pins is allowed, but a poor choice. */
export function pinWarning(device: DeviceConfig): string | undefined {
  const { config } = device;
  const lines = otherChip(device) === undefined ? linesOf(device) : [];
  const usedPins = PINS.filter((pin) => lines.some(([, line]) => line === pin.gpio));

  for (const { label, bus, at_start } of usedPins) {
    // Warn if the pin's level at power-on turns on a relay that should be off. An inverted relay is
    // on while its pin is low, and any other relay while its pin is high.
    const startsLow = at_start === "low";
    if (config.platform === "relay" && config.safe === "off" && config.inverted === startsLow) {
      const better = config.inverted ? "a pin from GPIO5 to GPIO8" : "a pin from GPIO16 to GPIO27";
      return (
        `${label} is ${at_start} while the Pi is starting, which switches this relay on. Use ` +
        `${better} instead.`
      );
    }

    if (bus !== null)
      return `${label} is used by ${bus}, which is usually enabled. Use another pin.`;
  }
  return undefined;
}
