// An emulated Raspberry Pi header, with I2C bus 1 and GPIO pins. The demo and the tests run the
// real scan and the real drivers on it. It needs neither root nor a native module.

import type { Clock } from "#base/time/time";
import type { Hardware } from "../buses/hardware.ts";
import type { SensorFiles } from "../buses/sysfs/port.ts";
import { EmulatedBme280 } from "./bme280.ts";
import { type BoardState, CHIP_ADDRESSES } from "./description.ts";
import { EmulatedI2cBus } from "./i2c-bus.ts";
import { EmulatedPins } from "./pins.ts";
import { EmulatedScd4x } from "./scd4x.ts";
import { EmulatedScd30 } from "./scd30.ts";
import { EmulatedSen } from "./sen.ts";

const MODELS = {
  bme280: EmulatedBme280,
  "bme280-0x77": EmulatedBme280,
  scd4x: EmulatedScd4x,
  scd30: EmulatedScd30,
  sen50: EmulatedSen.bind(null, "SEN50"),
  sen54: EmulatedSen.bind(null, "SEN54"),
  sen55: EmulatedSen.bind(null, "SEN55"),
  sen66: EmulatedSen.bind(null, "SEN66"),
};

/** A fake file system for the sensor scan. It only contains `/dev/i2c-1`. */
const FILES: SensorFiles = {
  list: async (folder) => (folder === "/dev" ? ["i2c-1"] : []),
  resolve: async (path) => path,
  read: (path) => Promise.reject(Object.assign(new Error(`ENOENT: ${path}`), { code: "ENOENT" })),
};

export class EmulatedBoard {
  private readonly bus = new EmulatedI2cBus(1);
  private readonly buses = new Map([[1, this.bus]]);
  private readonly pins = new EmulatedPins();
  private state: BoardState;

  readonly hardware: Hardware = {
    isEmulated: true,
    i2c: (number) => this.buses.getOrInsertComputed(number, () => new EmulatedI2cBus(number)),
    openLine: (request, events) => this.pins.openInput(request, events),
    openOutputLine: (request) => this.pins.openOutput(request),
    files: FILES,
    // Barometer drivers leave the pressure here for CO2 drivers. This is unrelated to `state.air`,
    // which is the air that the emulated chips measure.
    air: {},
  };
  private readonly clock: Pick<Clock, "monotonicMs">;

  constructor(state: BoardState, clock: Pick<Clock, "monotonicMs">) {
    this.clock = clock;
    // Start without chips, so that `update` plugs them all in.
    this.state = { ...state, chips: [] };
    this.update(state);
  }

  /**
   * Changes the board. A chip that is left out is disconnected, and has lost its settings when it
   * returns. A pin that is left out keeps its level.
   */
  update(state: BoardState): void {
    const removed = this.state.chips.filter((chip) => !state.chips.includes(chip));
    const added = state.chips.filter((chip) => !this.state.chips.includes(chip));
    this.state = state;

    for (const chip of removed) this.bus.unplug(CHIP_ADDRESSES[chip]);
    for (const chip of added) {
      this.bus.plugIn(CHIP_ADDRESSES[chip], new MODELS[chip](() => this.state.air, this.clock));
    }
    for (const [pin, level] of Object.entries(state.pins)) this.pins.drive(Number(pin), level);
  }
}
