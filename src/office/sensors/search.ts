import { equalBytes } from "#base/bytes/bytes";
import { fault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { messageOf, withDeadline } from "#base/time/deadline";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Hardware } from "#firmware-bridge/buses/hardware";
import type { FoundDevice } from "#firmware-bridge/sensors/scan/scan";
import { ofTables } from "#mesh/tables/cached";
import { ONLY } from "#mesh/tables/keys";
import { officeDevices } from "../devices/devices.ts";
import { allFinds, FINDS_MAX, type Find, ownFind, usedBy } from "../devices/finds.ts";
import type { Devices } from "../devices/served-devices.ts";
import { foundTable, lookingTable, VALUES_MAX } from "../devices/tables.ts";
import type { Sensors } from "./sensors.ts";

/** The pause between two searches, while somebody looks at the new devices and otherwise. */
const PAUSE_MS = { looking: 3 * SECOND_MS, idle: MINUTE_MS };
/** A request for the new devices counts as looking for this long. */
const LOOKING_MS = 30 * SECOND_MS;
/** A scan takes 0.1 s, and leaves a hanging bus after 5 s. On a very busy machine it took 10 s. */
const SCAN_MS_MAX = 30 * SECOND_MS;

const scanTimedOut = () =>
  `the search for sensors took over ${SCAN_MS_MAX / SECOND_MS} s: a bus hangs`;
const lookingPis = ofTables([lookingTable], (replica) => lookingTable.rows(replica));
const loadScan = () => import("#firmware-bridge/sensors/scan/scan");

/** A way to find devices that are not wired to this Pi. */
export interface FindSource {
  /** The finds so far, within a few seconds. Never rejects. */
  find(mode: keyof typeof PAUSE_MS, isUsed: (find: Find) => boolean): Promise<readonly Find[]>;
}

/**
 * Searches this Pi's buses and networks, and publishes what no adopted device uses. The finds have
 * values only while somebody looks, so that an idle office writes nothing.
 */
export class DeviceSearch implements Service {
  private state: "waiting" | "searching" | "stopped" = "waiting";
  private searchedMs: Millis = Number.NEGATIVE_INFINITY;
  private lookingEndsMs: Millis | undefined;

  constructor(
    private readonly context: FeatureContext,
    private readonly devices: Devices,
    private readonly sensors: Sensors,
    private readonly hardware: Hardware,
    private readonly sources: readonly FindSource[],
  ) {}

  start(): void {
    this.context.mesh.every(SECOND_MS, () => this.searchIfDue());
    this.searchIfDue();
  }

  stop(): void {
    this.state = "stopped";
  }

  /** Makes all Pis search more often for a while, and publish values. */
  look(): void {
    const { context } = this;
    if (this.lookingEndsMs === undefined) lookingTable.set(context, ONLY, { isLooking: 1 });
    this.lookingEndsMs = context.clock.monotonicMs() + LOOKING_MS;
  }

  private searchIfDue(): void {
    const { context, devices } = this;
    const { clock, replica, log } = context;
    if (clock.monotonicMs() > (this.lookingEndsMs ?? Number.POSITIVE_INFINITY)) {
      this.lookingEndsMs = undefined;
      lookingTable.delete(context, ONLY);
    }
    const isLooking = lookingPis(replica).some(({ origin }) => devices.workingPis().has(origin));
    const mode = isLooking ? "looking" : "idle";
    if (this.state !== "waiting" || clock.monotonicMs() - this.searchedMs < PAUSE_MS[mode]) return;
    this.state = "searching";
    void this.search(mode)
      .catch((error) => log.write("warn", "no devices found", { reason: messageOf(error) }))
      .finally(() => {
        this.searchedMs = clock.monotonicMs();
        if (this.state === "searching") this.state = "waiting";
      });
  }

  private async search(mode: keyof typeof PAUSE_MS): Promise<void> {
    const { context } = this;
    const isUsed = usedBy(officeDevices(context.replica).values());
    const wireless = this.sources.map((source) => source.find(mode, isUsed));
    const finds = (await Promise.all([this.scan(mode), ...wireless])).flat();
    if (this.state === "stopped") return;
    this.publish(mode === "looking" ? finds : finds.map((find) => ({ ...find, values: [] })));
  }

  private async scan(mode: keyof typeof PAUSE_MS): Promise<readonly Find[]> {
    if (this.context.simulation !== undefined) return [];
    const { timers, self } = this.context;
    const { scanSensors } = await loadScan();
    const inUse = this.devices.served().flatMap(({ config }) => ("i2cBus" in config ? config : []));
    const scanning = scanSensors(this.hardware, timers, inUse);
    const scan = await withDeadline(timers, SCAN_MS_MAX, scanning, scanTimedOut).catch(
      (error): FoundDevice[] => [{ where: "buses", what: messageOf(error), use: "not" }],
    );
    const finds: Find[] = [];
    for (const found of scan) {
      const find = ownFind(self, found);
      if (find === undefined) continue;
      const mayMeasure = mode === "looking" && found.isCertain;
      finds.push(mayMeasure ? { ...find, values: await this.measure(find) } : find);
    }
    return finds;
  }

  /** The values of a chip, unless a device uses it or is about to. */
  private async measure(find: Find): Promise<Find["values"]> {
    const { context, hardware } = this;
    const { measureOnce } = await loadScan();
    // A removed sensor may still be closing the chip.
    await this.sensors.settled();
    const isFree = !usedBy(officeDevices(context.replica).values())(find);
    if (!isFree || find.device?.role !== "sensor" || this.state === "stopped") return [];
    const values = measureOnce(find.device.config, { ...context, hardware });
    this.sensors.waitFor(values);
    return (await values).slice(0, VALUES_MAX);
  }

  private publish(finds: readonly Find[]): void {
    const { context } = this;
    const { replica, self } = context;
    const devices = [...officeDevices(replica).values()];
    const isAdopted = usedBy(devices.filter((device) => device.isAdopted));
    const isAutomatic = usedBy(devices.filter((device) => !device.isAdopted));
    const all = allFinds(replica);
    const elsewhere = new Set(all.flatMap(({ id, pi }) => (pi === self ? [] : id)));
    // A sensor in use stays if it is missing, unless it was moved to another Pi.
    const kept = all.filter((one) => one.pi === self && isAutomatic(one) && !elsewhere.has(one.id));
    const wanted = new Map([...kept, ...finds].map((find) => [find.id, find]));
    const fresh = [...wanted.values()].filter((find) => !isAdopted(find));
    if (fresh.length > FINDS_MAX) {
      context.counters.reached(fault("too-many-finds", { most: FINDS_MAX }));
    }
    const old = new Map(foundTable.rowsIn(replica.state(self)).map((row) => [row.key, row.value]));
    for (const find of fresh.slice(0, FINDS_MAX)) {
      const before = old.get(find.id);
      old.delete(find.id);
      if (before && equalBytes(foundTable.encode(before), foundTable.encode(find))) continue;
      foundTable.set(context, find.id, find);
    }
    for (const id of old.keys()) foundTable.delete(context, id);
  }
}
