import { once } from "node:events";
import nodeModule from "node:module";
import { setFlagsFromString } from "node:v8";
import { EXIT } from "#base/exit";
import type { Log } from "#base/log";
import { type Fault, fault } from "#base/problems/fault";
import { REMOVED } from "#base/removed";
import type { Result } from "#base/result";
import { pause } from "#base/time/deadline";
import { systemTimers } from "#base/time/timers";
import type { Config } from "#config/config";
import { type RunningNode, type RunPorts, startNode } from "../start-node.ts";
import { updaterFiles } from "../updater-files.ts";
import { InternetFilter } from "./internet-filter.ts";
import { MemoryLimit } from "./memory-limit.ts";
import { checkPage } from "./page-check.ts";
import { Reloader } from "./reloader.ts";
import { printScanProgress } from "./scan-progress.ts";
import { type LocalEndpoint, localEndpoint, selfCheck } from "./self-check.ts";
import { ServiceNotifier } from "./service-notifier.ts";
import { type Environment, systemdOf } from "./systemd.ts";
import { keepWorkingFile, watchPage } from "./working-file.ts";

/** A peer or disk that hangs must not delay Ctrl-C for longer. */
const STOP_MS_MAX = 1_500;

/** The port that an address without one means. Only the installed service tries to use it. */
const HTTP_PORT = 80;

/** How long the API may take to answer, as a share of systemd's watchdog time. */
const ANSWER_SHARE = 1 / 6;

/**
 * The heap may grow by this much before Node.js collects all garbage. The default is 100 %, and
 * most of the memory was garbage in an office of 200 Pis.
 */
const HEAP_GROWTH_PERCENT = 30;

const SCAN_HINT =
  "Network scanning is off. If this is your own network, you can turn scanning on with " +
  '"watercooler up --scan".\n';

export interface NodeRunOptions {
  /** For `--json`: prints one document when the node is ready. Without it, text is printed. */
  readonly onReady: ((document: object) => void) | undefined;
  /** Shows the link that sets up a new office. */
  onSetup(link: string): void;
  /** Reads the configuration again. The error has one line for each mistake. */
  reload(): Promise<Result<Config, readonly string[]>>;
}

export interface ServicePorts extends Omit<RunPorts, "log" | "checks" | "waiting"> {
  readonly env: Environment;
  logOf(config: Config): Log;
  stdout(text: string): void;
  /** Prints why the node does not start. */
  fail(reason: string): void;
  /** Registers a listener for the signal to reload; undefined if there is none. */
  readonly onReload: ((listener: () => void) => void) | undefined;
}

/**
 * Runs a node until `signal` aborts or it uses too much memory, and reloads its configuration.
 * Returns the exit code.
 */
export async function runService(
  config: Config,
  run: NodeRunOptions,
  given: ServicePorts,
): Promise<number> {
  const { env, clock } = given;
  const log = given.logOf(config);
  const memory = new MemoryLimit({ dataDir: config.dataDir, clock, timers: systemTimers, log });
  const ports = { ...given, signal: AbortSignal.any([given.signal, memory.exceeded]) };
  const shortPort = env.NOTIFY_SOCKET ? HTTP_PORT : undefined;
  let failureCode: number = EXIT.failed;
  const filter = new InternetFilter(ports.clock);
  const reloader: Reloader = new Reloader(run.reload, ports.logOf, (next) => {
    filter.acceptFrom = next.acceptFrom;
    filter.office = () => reloader.node?.network.office;
    return startNode(next, {
      ...ports,
      shortPort,
      updater: updaterFiles(next, env),
      log: ports.logOf(next),
      faults: () => [...configurationFaults(reloader), ...filter.faults(), ...memory.faults()],
      waiting: (text) => service?.waiting(text),
      // With this code, systemd does not restart the node.
      refused: () => {
        failureCode = EXIT.notAllowed;
      },
    });
  });
  const service = openService(config, reloader, ports);
  if (service !== undefined && env.RUNTIME_DIRECTORY) {
    informUpdater(env.RUNTIME_DIRECTORY, config, reloader, log);
  }
  const running = keepRunning(config, run, ports, { reloader, service, memory });
  const ended = await Promise.race([running, stopDeadline(ports.signal, log)]);
  return ended === "done" && !memory.exceeded.aborted ? EXIT.done : failureCode;
}

/** Resolves if the node takes too long to stop. */
async function stopDeadline(signal: AbortSignal, log: Log): Promise<Ended> {
  if (!signal.aborted) await once(signal, "abort");
  await pause(systemTimers, STOP_MS_MAX);
  log.write(
    "warn",
    "Watercooler stopped without a clean shutdown, because another Pi or the disk isn't " +
      "responding.",
  );
  return "done";
}

type Ended = "done" | "failed";

interface RunParts {
  readonly reloader: Reloader;
  readonly service: ServiceNotifier | undefined;
  readonly memory: MemoryLimit;
}

async function keepRunning(
  config: Config,
  run: NodeRunOptions,
  ports: ServicePorts,
  { reloader, service, memory }: RunParts,
): Promise<Ended> {
  const { signal, logOf, stdout, fail } = ports;
  const next = requests(ports);
  const started = await reloader.start(config);
  if (!started.ok && signal.aborted) return "done";
  if (!started.ok) {
    fail(started.error);
    return "failed";
  }
  // Node.js would write its cache only at the exit, but many Pis end by a power cut.
  (nodeModule as { flushCompileCache?(): void }).flushCompileCache?.();
  // After a change of its flags, V8 accepts no cached code, not even that of Node.js itself.
  setFlagsFromString(`--heap-growing-percent=${HEAP_GROWTH_PERCENT}`);
  // V8 would put readings straight into the old heap once many of them have survived, as they do
  // during a catch-up. NODE_OPTIONS doesn't accept this option.
  setFlagsFromString("--no-allocation-site-pretenuring");
  memory.start();
  const { id, meshAddresses: mesh } = started.value;
  const { name, room } = config.node;
  const api = started.value.urls();
  logReady(started.value, logOf(config));
  const officeUrl = started.value.officeUrl();
  if (run.onReady !== undefined) {
    run.onReady({ id, name, room, api, office_url: officeUrl ?? null, mesh });
  } else if (officeUrl !== undefined) {
    stdout(`Dashboard: ${officeUrl}/ (served by any Pi that is online)\nThis Pi: ${api[0]}/\n`);
  } else if (api[0] !== undefined) stdout(`Dashboard of ${name}: ${api[0]}/\n`);
  // More people can read a service's log than may own the office. `status` shows the link to root.
  const link = service === undefined && !run.onReady ? started.value.setupLink() : undefined;
  if (link !== undefined) run.onSetup(link);
  if (!run.onReady && !config.isInstalled && config.neighbours.scan === undefined) {
    stdout(SCAN_HINT);
  }
  if (!run.onReady && config.wantsQuickScan) {
    void printScanProgress(started.value.network, stdout, signal);
  }
  service?.ready(statusText(reloader));
  for (let request = await next(); request === "reload"; request = await next()) {
    service?.reloading();
    const outcome = await reloader.reload();
    if (outcome === "failed") return "failed";
    const { node, activeConfig = config } = reloader;
    if (outcome === "reloaded" && node !== undefined) logReady(node, logOf(activeConfig));
    service?.ready(statusText(reloader));
  }
  await Promise.all([service?.stopping(), reloader.stop()]);
  return "done";
}

/** Waits for the next request. Several reloads during a reload count as one. */
function requests({ signal, onReload }: ServicePorts): () => Promise<"reload" | "end"> {
  let isAsked = false;
  let wake = () => {};
  onReload?.(() => {
    isAsked = true;
    wake();
  });
  signal.addEventListener("abort", () => wake());
  return async () => {
    while (!signal.aborted && !isAsked) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
    isAsked = false;
    return signal.aborted ? "end" : "reload";
  };
}

/** Connects to systemd, if it started this process. */
function openService(
  config: Config,
  reloader: Reloader,
  { env, clock, logOf }: ServicePorts,
): ServiceNotifier | undefined {
  if (!env.NOTIFY_SOCKET) return undefined;
  const log = logOf(config);
  const supervisor = systemdOf(env, process.pid, log);
  if (supervisor === undefined) return undefined;
  const answerMsMax = (supervisor.watchdogMs ?? 0) * ANSWER_SHARE;
  return new ServiceNotifier({
    supervisor,
    clock,
    log,
    timers: systemTimers,
    monotonicUs: () => process.hrtime.bigint() / 1_000n,
    check: async () => {
      const { node } = reloader;
      // During a start or reload, only the event loop can be checked.
      if (node === undefined) return undefined;
      const { storeAskedMs } = node;
      const endpoints = endpointsOf(reloader);
      return selfCheck({ clock, storeAskedMs, endpoints, answerMsMax });
    },
  });
}

function endpointsOf({ node, activeConfig }: Reloader): readonly LocalEndpoint[] {
  if (node === undefined || activeConfig === undefined) return [];

  const { listen, https } = activeConfig.api;
  return [
    ...localEndpoint("http", listen, node.apiAddresses),
    ...localEndpoint("https", https?.listen ?? "", node.httpsAddresses),
  ];
}

/** Tells the updater what works, through a file in `folder`. */
function informUpdater(folder: string, { dataDir }: Config, reloader: Reloader, log: Log): void {
  const timers = systemTimers;
  const page = watchPage({
    timers,
    log,
    isInHealthCheck: () => reloader.node?.isInHealthCheck() ?? false,
    check: () => checkPage(endpointsOf(reloader), dataDir),
  });
  const lines = () => [...page(), ...(reloader.node?.working() ?? [])];
  keepWorkingFile({ folder, lines, timers, log });
}

function logReady(node: RunningNode, log: Log): void {
  log.write("info", "ready", {
    api: node.urls().join(),
    mesh: node.meshAddresses.join(),
  });
}

/** The line that `systemctl status` shows. */
function statusText({ node, refusal }: Reloader): string {
  if (node?.core.node.isForgotten) return REMOVED;

  const api = node?.urls()[0];
  const text = api === undefined ? "Running with the API turned off" : `Running at ${api}/`;
  return refusal === undefined ? text : `${text} (the new configuration was rejected: ${refusal})`;
}

/** Anybody in the network can read this, so it leaves out the reason. The log has that. */
function configurationFaults({ refusal }: Reloader): readonly Fault[] {
  return refusal === undefined ? [] : [fault("configuration-refused")];
}
