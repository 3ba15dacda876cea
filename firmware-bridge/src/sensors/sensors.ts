// The entry point for creating sensors. It looks up the platform in the catalogue, and wraps the
// driver so that every sensor has the same interface.
//
// A driver either listens for wireless messages, has to be polled, or is a complete sensor already.
// The `guard` option selects the checks for faulty values: "wireless" rejects spikes, and "chip"
// also rejects a value that never changes.

import { createHardware, type Hardware } from "../buses/hardware.ts";
import type { SensorConfig } from "../catalogue.ts";
import { SENSOR_PLATFORMS } from "./drivers/catalogue.ts";
import { FilteredSensor } from "./filtered-sensor.ts";
import type { Platform, PlatformDeps } from "./platform.ts";
import type { Sensor, SensorDeps } from "./sensor.ts";

interface CreateDeps
  extends SensorDeps,
    Pick<PlatformDeps, "openSerial" | "openBroker" | "addressOf"> {
  /** The hardware that all sensors of a node share. The default is this machine's hardware. */
  readonly hardware?: Hardware;
}

/**
 * Creates a sensor with its filters, loading only the driver that it needs. `config` comes from
 * `parseDevice`. Call `start` on the result to receive readings.
 */
export async function createSensor(config: SensorConfig, deps: CreateDeps): Promise<Sensor> {
  const hardware = deps.hardware ?? createHardware(deps.timers);
  const platform: Platform = SENSOR_PLATFORMS[config.platform];
  const driver = await platform.create(config, { ...deps, hardware });
  // `leftOut` lists the kinds of reading that the sensor measures, but must not report.
  const { filters, leftOut = [] } = config;
  const filterDeps = { ...deps, leftOut };

  // Only a `WirelessDriver` has `listen`.
  if ("listen" in driver) {
    const { WirelessSensor } = await import("../wireless/wireless-sensor.ts");
    const sensor = new WirelessSensor(config.platform, driver, config, deps);
    return new FilteredSensor(sensor, filters, { ...filterDeps, guard: "wireless" });
  }

  // A driver without `start` is a `PolledDriver`. Its platform has no `reach` if it is wired.
  if (!("start" in driver)) {
    const { PolledSensor } = await import("./polled-sensor.ts");
    const sensor = new PolledSensor(config.platform, driver, config, deps);
    const guard = platform.reach === undefined ? "chip" : "wireless";
    return new FilteredSensor(sensor, filters, { ...filterDeps, guard });
  }

  // A push sensor receives its values in API requests. It already has its filters, because the
  // response must say whether they rejected a value.
  if (driver instanceof FilteredSensor) return driver;

  // `isProgram` marks a script or board that decides when to send, so its interval must be learned.
  const programOption = driver.isProgram && { isProgram: driver.isProgram };
  return new FilteredSensor(driver, filters, { ...filterDeps, ...programOption });
}
