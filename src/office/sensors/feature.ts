// Sensors: runs the drivers of the sensors that this Pi serves, and searches for new devices.
//
// Each Pi writes its finds and the newest samples of its sensors into the tables of `devices`. It
// opens and closes sensors while it runs, and asks `network` for those whose address has changed.
//
// When a Pi dies, `devices` gives its sensors in the network to another Pi, which opens them.

import type { Feature } from "#feature/feature";
import { createHardware } from "#firmware-bridge/buses/hardware";
import { devicesFeature } from "../devices/feature.ts";
import { HeardPublisher } from "../devices/heard-publisher.ts";
import { deviceAddress } from "./device-address.ts";
import { searchOperations } from "./operations.ts";
import { PushedSensors } from "./pushed-sensors.ts";
import { DeviceSearch } from "./search.ts";
import { Sensors } from "./sensors.ts";
import { BluetoothSearch } from "./wireless/bluetooth-search.ts";
import { BrokerSearch } from "./wireless/broker-search.ts";
import { WifiSearch } from "./wireless/wifi-search.ts";

interface RunningSensors {
  readonly sensors: Sensors;
  readonly pushed: PushedSensors;
  readonly search: DeviceSearch;
  /** Where a device with this MAC address may be now. */
  readonly addressOf: WifiSearch["addressOf"];
}

export const sensorsFeature: Feature<RunningSensors> = {
  tag: "Devices",
  operations: searchOperations,
  create(context) {
    const { run, use } = context;
    const devices = use(devicesFeature);
    const hardware = context.hardware ?? createHardware(context.timers);

    const wifi = new WifiSearch(devices);
    const addressOf: WifiSearch["addressOf"] = (mac, config) =>
      deviceAddress(context, wifi, mac, config);
    const sensors = run(new Sensors(context, devices, hardware, addressOf));

    const bluetooth = new BluetoothSearch(devices, hardware.bluetooth);
    const sources = [wifi, run(new BrokerSearch(devices)), bluetooth];
    const search = run(new DeviceSearch(context, devices, sensors, hardware, sources));
    run(bluetooth);

    const statusOf = (id: string) => sensors.statusOf(id);
    run(new HeardPublisher(devices, { role: "sensor", statusOf, bluetooth }));
    const pushed = run(new PushedSensors(devices, sensors));
    return { sensors, pushed, search, addressOf };
  },
};
