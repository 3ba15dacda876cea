import { type Clock, DAY_MS } from "#base/time/time";
import type { Config } from "#config/config";
import type { RunPorts } from "#daemon/start-node";
import type { Hardware } from "#firmware-bridge/buses/hardware";
import type { DemoChannel } from "./demo-channel.ts";
import { demoFeature } from "./feature.ts";
import { DemoNetworks, rememberHosts, VISITOR } from "./network.ts";
import { AIR_CONDITIONER, HEATER } from "./offices/small.ts";
import { demoRadio } from "./radio.ts";
import { demoParameters } from "./small-views.ts";

/** The configuration and the ports with which the daemon runs as a Pi of the demo. */
export function piOptions(demo: DemoChannel, config: Config, clock: Clock, board: Hardware) {
  const { network } = demo;
  const ports = {
    parameters: demoParameters(network.piCount),
    isCutOff: (peer) => demo.away.includes(peer),
    hardware: {
      ...board,
      bluetooth: demoRadio(config.node.room, network),
      networks: new DemoNetworks(network, () => clock.wallMs()),
    },
    simulation: {
      // The browser runs on the same machine as the Pis, so its own address says nothing.
      machineIp: VISITOR.ip,
      // The Pi would forget the phones that left on Friday before it knows their owners.
      keepHostsMsMin: 7 * DAY_MS,
      actuators: [HEATER.id, AIR_CONDITIONER.id],
    },
    moreFeatures: [demoFeature(demo)],
    writeFirstRows: (context) => rememberHosts(context, network),
  } satisfies Partial<RunPorts>;

  // The Pi would delete last month's minutes before the office's settings could arrive.
  const history = { ...config.history, minutesMs: 70 * DAY_MS };
  return { config: { ...config, history }, ports };
}
