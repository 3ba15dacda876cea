// The sensors that are wired to the demo's Pis. The demo only sets the air around each emulated
// board and the levels of its pins. The Pi finds and reads the sensors with its real drivers.

import type { NodeId } from "#base/id";
import type { Kind } from "#base/readings/kind";
import { hexOf } from "#firmware-bridge/buses/i2c/port";
import { writeBoardFile } from "#firmware-bridge/emulated/board-file";
import { CHIP_ADDRESSES, type ChipName } from "#firmware-bridge/emulated/description";
import { idOfDiscovered } from "#office/devices/discovered-devices";
import type { EmergencyChange } from "./schemas.ts";

/**
 * A BME280 at its alternative I2C address. That leaves the default address free for one that a
 * visitor adds.
 */
const THERMOMETER = "bme280-0x77";
const CHIP_OF_KIND: Partial<Record<Kind, ChipName>> = {
  temperature: THERMOMETER,
  humidity: THERMOMETER,
  pressure: THERMOMETER,
  co2: "scd4x",
};

const MOTION = { platform: "gpio", kind: "motion", pin: 23 };
/** A reed switch, which connects the pin to ground while the door is closed. */
const CONTACT = { platform: "gpio", kind: "contact", pin: 24, pull: "up", inverted: true };
/** The settings of the sensors on GPIO pins, which no scan can find. */
export const PIN_SENSORS: Partial<Record<Kind, object>> = {
  motion: MOTION,
  contact: { ...CONTACT, mounted_on: "door" },
};

/** The sensor that is added when a visitor stages a leak. Water connects its pin to ground. */
export const LEAK_SENSOR = { platform: "gpio", kind: "leak", pin: 26, pull: "up", inverted: true };
const OVERHEATED_DEG_C = 45;

/**
 * The emulated board of one Pi. Each change is written to a file, which the Pi's emulated I2C bus
 * and pins read. That file has no chips until the first change.
 */
export class Wiring {
  readonly emergencies = { leak: false, overheating: false };
  private values = new Map<Kind, number>();
  private readonly chips = new Set<ChipName>([THERMOMETER, "scd4x"]);
  private readonly pi: NodeId;
  readonly path: string;

  /** Creates the board's file at `path`. */
  constructor(pi: NodeId, path: string) {
    this.pi = pi;
    this.path = path;
    writeBoardFile(path, {});
  }

  get isThermometerConnected(): boolean {
    return this.chips.has(THERMOMETER);
  }

  /** The id that the Pi's scan gives to the chip that measures this kind, if a chip does. */
  chipIdOf(kind: Kind): string | undefined {
    const chip = CHIP_OF_KIND[kind];
    return chip && idOfDiscovered(this.pi, `i2c-1 ${hexOf(CHIP_ADDRESSES[chip])}`);
  }

  measures(kind: Kind): boolean {
    return kind in CHIP_OF_KIND || kind in PIN_SENSORS;
  }

  /** Exposes the sensors to the current values of their room. */
  expose(values: readonly { readonly kind: Kind; readonly value: number }[]): void {
    this.values = new Map(values.map(({ kind, value }) => [kind, value]));
    this.write();
  }

  /** Connects or disconnects a chip, which is the room's thermometer by default. */
  setWire({ chip = THERMOMETER, isConnected }: { chip?: ChipName; isConnected: boolean }): void {
    if (isConnected) this.chips.add(chip);
    else this.chips.delete(chip);
    this.write();
  }

  setEmergency({ emergency, isActive }: EmergencyChange): void {
    this.emergencies[emergency] = isActive;
    this.write();
  }

  private write(): void {
    const values = new Map(this.values);
    if (this.emergencies.overheating) values.set("temperature", OVERHEATED_DEG_C);

    writeBoardFile(this.path, {
      chips: [...this.chips],
      air: Object.fromEntries([...values].filter(([kind]) => kind in CHIP_OF_KIND)),
      pins: {
        [MOTION.pin]: values.get("motion") ? 1 : 0,
        // A closed door and a leak both connect their pin to ground, which reads as 0.
        [CONTACT.pin]: values.get("contact") ? 0 : 1,
        [LEAK_SENSOR.pin]: this.emergencies.leak ? 0 : 1,
      },
    });
  }
}
