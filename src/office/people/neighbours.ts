import { createIpNeigh, readGateways } from "../../../firmware-bridge/src/network/ip-neigh.ts";
import { LeaseFiles, leasePlaces } from "../../../firmware-bridge/src/network/lease-files.ts";
import type { Neighbour } from "../../../firmware-bridge/src/network/neighbour.ts";
import { NeighbourProbe, ownLans } from "../../../firmware-bridge/src/network/neighbour-probe.ts";
import {
  MACS_COUNT_MAX,
  type NeighbourListener,
  NeighbourWatch,
  REPORT_AGAIN_MS,
} from "../../../firmware-bridge/src/network/neighbour-watch.ts";
import { SharedMacs } from "../../../firmware-bridge/src/network/shared-macs.ts";
import { isInSubnet, isLinkLocal } from "../../base/ip.ts";
import type { Config } from "../../config/config.ts";
import type { OfficeSettings } from "../../config/office-schema.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import { sightings } from "./network.ts";
import { ownersByMac } from "./phones.ts";

/** Reports per `away_after`: nobody must count as away after two lost messages in a row. */
const REPORTS_UNTIL_AWAY = 3;

const TOO_MANY =
  `there are more than ${MACS_COUNT_MAX} devices: registered ones are always listed, others only ` +
  "if they were seen lately. Set neighbours.record to registered, or shorten neighbours.keep";

/** The devices around this machine: its neighbour table, DHCP leases, and ARP and NDP probes. */
export type Neighbours = ReturnType<typeof openNeighbours>;

/**
 * Opens this machine's neighbour table. It stays unread if this Pi's file says so, and while the
 * office's `neighbours.record` is none.
 */
export function openNeighbours(
  config: Config,
  context: NodeContext,
  settings: { readonly now: Pick<OfficeSettings, "neighbours" | "presence"> },
) {
  const { interfaces, updateIntervalMs } = config.neighbours;
  const isOff = () => !config.neighbours.read || settings.now.neighbours.record === "none";
  const mayProbe = () => !isOff() && settings.now.neighbours.probe === "on";
  const { clock, log, timers, replica } = context;
  const leases = new LeaseFiles(clock, log, leasePlaces(config.neighbours.leases));
  const readTable = createIpNeigh({ interfaces });
  const probes = new NeighbourProbe(log, timers);
  const own = ownDevices(context);
  const answers = async (ip: string) => mayProbe() && (await probes.answers(ip));
  const sharedBefore = own.filter(({ isShared }) => isShared).map(({ mac }) => mac);
  const table = new NeighbourWatch({
    read: async (): Promise<readonly Neighbour[]> => {
      if (isOff()) return [];
      const leased = await leases.read();
      return [...(await readTable()), ...leased];
    },
    updateIntervalMs,
    get keepMs() {
      return settings.now.neighbours.keepMs;
    },
    get reportAgainMs() {
      return Math.min(REPORT_AGAIN_MS, settings.now.presence.awayAfterMs / REPORTS_UNTIL_AWAY);
    },
    get awayAfterMs() {
      return settings.now.presence.awayAfterMs;
    },
    clock,
    timers,
    log,
    known: own.map(({ mac }) => mac),
    registered: () => ownersByMac(replica),
    shared: new SharedMacs(answers, sharedBefore, clock.monotonicMs()),
    gateways: readGateways,
  });
  return {
    watch: (listener: NeighbourListener) => table.start(listener),
    /** Reads the neighbour table now. */
    refresh: () => table.refresh(),
    /** The host name that a device gave a DHCP server on this machine. */
    hostnameOf: (mac: string) => (isOff() ? undefined : leases.hostnameOf(mac)),
    problem: () => {
      const { record } = settings.now.neighbours;
      const health = table.health();
      if (health.state === "failing") return health.error;
      return record === "all" && table.isFull() ? TOO_MANY : undefined;
    },
    /**
     * Whether an address is on a network of this machine, and not behind a router. A router can
     * send the requests of other networks from its own address, so that one does not count.
     */
    isNear: async (ip: string) => {
      if ((await readGateways()).includes(ip)) return false;
      return isLinkLocal(ip) || ownLans(interfaces).some((lan) => isInSubnet(ip, lan));
    },
    /** The subnets in which this node may probe silent devices. */
    lans: (): readonly string[] => (mayProbe() ? ownLans(interfaces) : []),
    /** Makes the kernel ask who has an address; the neighbour table then shows the answer. */
    probe: (ip: string) => probes.ask(ip),
    stop: () => {
      table.stop();
      probes.close();
    },
  };
}

/** The devices that this node reported before a restart. */
function ownDevices({ replica, self, clock }: NodeContext) {
  return [...sightings(replica, clock.monotonicMs())].filter(({ observer }) => observer === self);
}
