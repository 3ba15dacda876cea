import { RequestGate } from "#api/http/request-gate";
import { ApiServer } from "#api/server";
import { builtFile } from "#base/built-file";
import type { Counters } from "#base/counters";
import type { Address, NodeId } from "#base/id";
import type { Fault } from "#base/problems/fault";
import { err, ok, type Result } from "#base/result";
import type { Millis } from "#base/time/time";
import type { Config } from "#config/config";
import { certificateFaults } from "#config/https-certificate";
import type { OfficeSettings } from "#config/office-schema";
import type { Feature, FeatureContext, UpdaterFiles } from "#feature/feature";
import { createFeatures } from "#feature/feature";
import { BrokerConnection } from "#integrations/mqtt/mqtt";
import { officeHostNames } from "#mesh/discovery/records";
import type { MeshDriver } from "#mesh/driver";
import { ONLY } from "#mesh/tables/keys";
import { accessFeature } from "#office/access/feature";
import { networkFeature } from "#office/network/feature";
import type { Network } from "#office/network/network";
import { officeWallMs } from "#office/nodes/office-clock";
import { settingsFeature } from "#office/settings/feature";
import { zoneTable } from "#office/settings/tables";
import { updatesFeature } from "#office/updates/feature";
import type { EnterPorts } from "#trust/joining/enter-office";
import { setupCodeFile } from "#trust/keys/setup-code-file";
import { isMarkedAsRemoved, writeMembership } from "#trust/members/membership-file";
import { accessFacts } from "./access-facts.ts";
import { diskFaults } from "./disk-space.ts";
import { FEATURES } from "./features.ts";
import { withFreePorts } from "./free-ports.ts";
import { NodeLifecycle } from "./lifecycle.ts";
import { NeighbourCheck } from "./neighbour-check.ts";
import { addressFeature } from "./office-address.ts";
import { type NodeData, openData } from "./open-data.ts";
import { type MeshPorts, type OpenedMesh, openMesh } from "./open-mesh.ts";
import { systemSecrets } from "./secrets.ts";
import { workingParts } from "./service/working-file.ts";

export interface RunningNode {
  readonly id: string;
  readonly apiAddresses: readonly Address[];
  readonly httpsAddresses: readonly Address[];
  readonly meshAddresses: readonly Address[];
  urls(): readonly string[];
  /** The address that works as long as one Pi of the office runs. */
  officeUrl(): string | undefined;
  /** The link for creating the first administrator, if this Pi made the office and has none yet. */
  setupLink(): string | undefined;
  readonly network: Network;
  /** The lines of the file for the updater: see `working-file.ts`. */
  working(): readonly string[];
  /** Whether the updater is trying this version. */
  isInHealthCheck(): boolean;
  /** When the store was last asked to write, monotonic. */
  storeAskedMs(): Millis;
  /** For programs that run a node in their own process, such as the benchmarks. */
  readonly core: { readonly node: MeshDriver; readonly counters: Counters };
  stop(): Promise<void>;
}

export interface RunPorts extends EnterPorts, MeshPorts {
  readonly version: string;
  readonly updater?: UpdaterFiles | undefined;
  /** The port of `http://`, if this process may try to use it. */
  readonly shortPort?: number | undefined;
  readonly simulation?: FeatureContext["simulation"];
  /** These run after the usual features. They can have no tables. */
  readonly moreFeatures?: readonly Feature[];
  /** Runs when the mesh has started, before the features start. */
  writeFirstRows?(context: FeatureContext): void;
  /** More health checks, such as that of the configuration file. */
  faults?(): readonly Fault[];
}

/** Starts a node with all its services. The error is one line that says what to do. */
export async function startNode(given: Config, ports: RunPorts): Promise<Result<RunningNode>> {
  const data = await openData(given, ports);
  if (!data.ok) return data;

  const config = given.isAdHoc ? await withFreePorts(given, ports.log) : given;
  const opened = openMesh(config, data.value, ports);
  const { mesh, counters, self } = opened.context;
  watchForRemoval(config, data.value, opened);
  if (data.value.membership.removed || mesh.isForgotten) mesh.leaveAsRemoved();

  const { services, api, officeUrl, network, working, isInHealthCheck, setupLink } =
    await createNode(config, ports, data.value, opened);
  const stop = () => services.stop();
  try {
    await services.start();
  } catch (error) {
    await stop();
    return err((error as Error).message);
  }
  return ok({
    id: self,
    apiAddresses: api.addresses(),
    httpsAddresses: api.secured(),
    meshAddresses: opened.transport.bound(),
    urls: () => api.urls(),
    officeUrl,
    network,
    working,
    isInHealthCheck,
    setupLink,
    // A removed Pi has nothing more to save, which must not look like a hang to the watchdog.
    storeAskedMs: () =>
      mesh.isForgotten ? ports.clock.monotonicMs() : opened.persistence.lastFlushMs,
    core: { node: mesh, counters },
    stop,
  });
}

/**
 * Records this Pi's removal in its membership file. This keeps the Pi stopped after a restart, and
 * tells the installer and `watercooler join` that the Pi is free to join again.
 */
function watchForRemoval({ dataDir }: Config, data: NodeData, { context }: OpenedMesh): void {
  const { mesh, log } = context;
  const record = () => {
    if (!mesh.isForgotten || isMarkedAsRemoved(dataDir)) return;

    try {
      writeMembership(dataDir, { ...data.membership, removed: true });
    } catch (error) {
      log.write("warn", "Couldn't record this Pi's removal.", { error: (error as Error).message });
    }
  };

  mesh.onOverlay(record);
}

/** Creates a node's features and its API, and lists their services in the order of starting. */
async function createNode(config: Config, ports: RunPorts, data: NodeData, opened: OpenedMesh) {
  const { trust } = opened;
  const { mesh } = opened.context;
  const mqtt = (): OfficeSettings["mqtt"] => context.use(settingsFeature).now.mqtt;
  const features: typeof FEATURES = [...FEATURES, ...(ports.moreFeatures ?? [])];
  const { context, before, after } = await createFeatures(features, {
    ...opened,
    ...opened.context,
    config,
    data,
    version: ports.version,
    updater: ports.updater,
    simulation: ports.simulation,
    meshId: trust.mesh.id,
    setupCode: setupCodeFile(config.dataDir),
    secrets: systemSecrets,
    boot: trust.identity.boot,
    store: data.store,
    hash: trust.mesh.key.hash,
    urls: (): readonly string[] => api.urls(),
    officeUrl: (): string | undefined => context.use(addressFeature).url(),
    openBroker: new BrokerConnection(mqtt).open,
    joinedAs: (id: NodeId) => trust.mesh.credentialOf(id),
  });
  context.run(new NeighbourCheck(context));
  context.run({
    start: () => publishZone(context),
    faults: () => [
      ...(ports.faults?.() ?? []),
      ...certificateFaults(config, officeWallMs(context)),
      ...diskFaults(config.dataDir),
    ],
  });
  const { officeName } = config.api;
  const officeNames = officeName === "" ? [] : officeHostNames(officeName, trust.mesh.tag);
  const gate = new RequestGate();
  const api: ApiServer = new ApiServer({
    ...config.api,
    secure: config.certificate,
    hosts: [...(config.certificate?.hosts ?? []), ...officeNames],
    shortPort: officeName === "" ? undefined : ports.shortPort,
    staticDir: builtFile("../dashboard"),
    dataDir: config.dataDir,
    context,
    facts: accessFacts(context),
    gate,
    isRemoved: () => mesh.isForgotten,
  });
  const always = [
    { stop: () => data.store.close() },
    ...before,
    { stop: () => mesh.stop() },
    // If the API's port is in use, systemd restarts the node every few seconds. It must fail before
    // it joins the mesh and writes to the disk.
    api,
  ];
  const whileMember = [
    // Requests that are waiting must be refused even if the node never finishes starting.
    { stop: () => gate.stop() },
    { start: () => mesh.start() },
    { start: () => ports.writeFirstRows?.(context) },
    ...after,
    { stop: () => api.stopLiveUpdates() },
    gate,
  ];
  const services = new NodeLifecycle(context, { always, whileMember });
  const network = context.use(networkFeature);
  const working = () => (mesh.isForgotten ? [] : workingParts(context));
  const isInHealthCheck = () =>
    context.use(updatesFeature).updates.status?.health_check?.version === ports.version;
  const setupLink = () => context.use(accessFeature).setup.link();
  return {
    services,
    api,
    officeUrl: () => (mesh.isForgotten ? undefined : context.officeUrl()),
    network,
    working,
    isInHealthCheck,
    setupLink,
  };
}

/** Tells the office this machine's time zone. On UTC that needs no Intl, which costs memory. */
function publishZone(context: FeatureContext): void {
  const isUtc = [0, 6].every((month) => new Date(2026, month).getTimezoneOffset() === 0);
  const zone = isUtc ? undefined : Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (zone === undefined) zoneTable.delete(context, ONLY);
  else zoneTable.set(context, ONLY, { zone, rank: context.joinedAs(context.self)?.rank ?? 0 });
}
