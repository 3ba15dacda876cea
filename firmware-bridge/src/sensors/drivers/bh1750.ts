import { pause } from "../../../../src/base/time/deadline.ts";
import type { Millis } from "../../../../src/base/time/time.ts";
import type { I2cAccess, I2cPlace, IdentifiedChip } from "../../buses/i2c/driver.ts";
import { hexOf } from "../../buses/i2c/port.ts";
import type { Measurement, PolledDriver } from "../polled-sensor.ts";

/** One measurement with a resolution of 1 lx. The chip powers down after it. */
const MEASURE_ONCE = Uint8Array.of(0x20);
/** It takes at most 180 ms (datasheet, "Electrical characteristics"). */
const MEASURE_MS: Millis = 190;
/** Typical (datasheet, "Measurement accuracy"). */
const COUNTS_PER_LUX = 1.2;

/** ROHM BH1750: light. */
export class Bh1750Driver implements PolledDriver {
  constructor(
    private readonly place: I2cPlace,
    private readonly access: I2cAccess,
  ) {}

  /** The chip has no id. */
  static async identify({ address }: I2cPlace): Promise<IdentifiedChip> {
    return { chip: `BH1750, by its address ${hexOf(address)}`, match: "likely" };
  }

  async measure(): Promise<readonly Measurement[]> {
    const { address } = this.place;
    const { bus, timers } = this.access;
    await bus.write(address, MEASURE_ONCE);
    await pause(timers, MEASURE_MS);
    const [high = 0, low = 0] = await bus.read(address, 2);
    return [{ kind: "light", value: ((high << 8) | low) / COUNTS_PER_LUX }];
  }
}
