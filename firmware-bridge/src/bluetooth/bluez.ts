// The Bluetooth radio of a real Pi. It keeps a `BluezScan` running for as long as there are
// listeners, and recovers in three ways:
// - A scan that fails or ends is retried after five seconds.
// - A scan that receives nothing for five minutes is replaced by a new one.
// - If the new scan is silent too, and sensors were heard before, the adapter is turned off and on.
//
// A scan normally only listens. During an "active window", it also asks the senders for more data.

import { diagnose } from "#base/problems/diagnoses";
import type { CodedDiagnosis } from "#base/problems/diagnosis";
import { diagnosisOfFault } from "#base/problems/fault";
import { deviceFault, diagnosisOfError, FaultError } from "#base/problems/fault-error";
import { messageOf, withDeadline } from "#base/time/deadline";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import type { SensorFiles } from "../buses/sysfs/port.ts";
import type { BluezScan } from "./bluez-scan.ts";
import type { Radio, RadioListener } from "./radio.ts";

const ADAPTERS = "/sys/class/bluetooth";
/** BlueZ restarts in less time than this, so a restart isn't reported as a failure. */
const RETRY_MS = 5 * SECOND_MS;
const START_MS_MAX = 15 * SECOND_MS;
/** How often unchanged packets are passed on, to show that their senders are still there. */
const REPEAT_MS = 30 * SECOND_MS;
/**
 * Bluetooth chips can stop scanning without reporting an error (bluez/bluez#1126), so we start a
 * new scan after five minutes of silence.
 */
const SILENT_REPEATS_MAX = 10;
/**
 * If the new scan is silent too, the chip may have hung (raspberrypi/linux#2264), so we turn it off
 * and on. We only do that once until the next packet, because the sensors may simply be gone.
 */
const SILENT_SCANS_UNTIL_RESET = 2;

/** The D-Bus code is loaded on first use, and only if the machine has a Bluetooth adapter. */
export class BluezRadio implements Radio {
  private readonly listeners = new Set<RadioListener>();
  /** One timer cancellation for each running `scanActively` window. Windows can overlap. */
  private readonly activeWindows = new Set<() => void>();
  /** The length of the last active window that was requested. */
  private activeWindowMs: Millis | undefined;
  private scan: BluezScan | undefined;
  private problem: CodedDiagnosis | undefined;
  private isStarting = false;
  /** How many intervals of `REPEAT_MS` have passed without a packet in this scan. */
  private silentRepeats = 0;
  /** The number of silent scans since the last packet. Undefined until a sensor is heard. */
  private silentScans: number | undefined;
  /** The D-Bus path of an adapter that has to be turned off and on before the next scan. */
  private adapterToReset: string | undefined;
  /** Cancels the next retry or the next check for silence. */
  private cancelTimer = () => {};
  private readonly timers: Timers;
  private readonly files: SensorFiles;
  private readonly busPath;

  constructor(timers: Timers, files: SensorFiles, busPath = "/run/dbus/system_bus_socket") {
    this.timers = timers;
    this.files = files;
    this.busPath = busPath;
  }

  get isSilentAfterReset(): boolean {
    return (this.silentScans ?? 0) > SILENT_SCANS_UNTIL_RESET;
  }

  listen(listener: RadioListener): () => void {
    this.listeners.add(listener);
    // Let the next packet of each sender through even if it is unchanged, for the new listener.
    this.scan?.allowRepeats();
    if (this.problem !== undefined) listener.fail(this.problem);
    if (this.listeners.size === 1) void this.start();

    return () => {
      if (!this.listeners.delete(listener) || this.listeners.size > 0) return;
      this.endScan();
      this.problem = undefined;
      this.activeWindowMs = undefined;
      this.silentScans = undefined;
    };
  }

  scanActively(forMs: Millis): void {
    if (this.listeners.size === 0) return;
    this.activeWindowMs = forMs;
    if (this.scan === undefined) return;

    if (this.activeWindows.size === 0) this.scan.discovery("StartDiscovery");
    const cancel = this.timers.set(forMs, () => {
      this.activeWindows.delete(cancel);
      if (this.activeWindows.size === 0) this.scan?.discovery("StopDiscovery");
    });
    this.activeWindows.add(cancel);
  }

  /** Returns advice if this machine can't scan, or undefined if it can. Doesn't start a scan. */
  async examine(): Promise<string | undefined> {
    const scan = await this.open((opened) => opened.check());
    if (isProblem(scan)) return scan.text;
    scan.bus.close();
  }

  private async start(): Promise<void> {
    if (this.isStarting) return;
    this.isStarting = true;
    const scan = await this.openScan();
    this.isStarting = false;
    if (isProblem(scan)) return this.retry(scan);
    if (this.listeners.size === 0) return scan.bus.close();

    this.scan = scan;
    this.problem = undefined;
    this.silentRepeats = 0;
    this.watchForSilence();
    // Repeat the last active scan, because BlueZ may have forgotten the scan responses.
    if (this.activeWindowMs !== undefined) this.scanActively(this.activeWindowMs);

    await scan.bus.ended;
    // If we ended the scan ourselves, it is no longer the current one, and needs no retry.
    if (this.scan === scan) this.retry();
  }

  /** Resets the adapter if that is due, and starts a scan. Returns the scan, or the problem. */
  private async openScan(): Promise<BluezScan | CodedDiagnosis> {
    const adapter = this.adapterToReset;
    if (adapter !== undefined) await this.reset(adapter);

    const scan = await this.open((opened) => opened.start());
    // If the adapter is still off after our reset, keep `adapterToReset`, so that the next attempt
    // tries to turn it on again.
    const isStillOff = adapter !== undefined && isProblem(scan) && scan.code === "bluetooth-off";
    if (isStillOff) return diagnose("bluetooth-hangs");

    this.adapterToReset = undefined;
    return scan;
  }

  /** Turns an adapter off and on. Errors are ignored, because the next scan shows if it worked. */
  private async reset(adapter: string): Promise<void> {
    for (const power of ["off", "on"] as const) {
      const result = await this.open((opened) => opened.setPower(adapter, power));
      if (!isProblem(result)) result.bus.close();
    }
  }

  /** Connects to BlueZ and runs `step` with a time limit. Returns the scan, or the problem. */
  private async open(
    step: (scan: BluezScan) => Promise<void>,
  ): Promise<BluezScan | CodedDiagnosis> {
    let scan: BluezScan | undefined;
    try {
      await requireAdapter(this.files);
      scan = new (await import("./bluez-scan.ts")).BluezScan(this.busPath, (packet) => {
        this.silentRepeats = 0;
        this.silentScans = 0;
        for (const listener of this.listeners) listener.hear(packet);
      });
      await withDeadline(this.timers, START_MS_MAX, step(scan), () => diagnose("no-answer"));
      return scan;
    } catch (error) {
      scan?.bus.close();
      return explain(error);
    }
  }

  private watchForSilence(): void {
    this.cancelTimer = this.timers.set(REPEAT_MS, () => {
      this.scan?.allowRepeats();
      if (++this.silentRepeats < SILENT_REPEATS_MAX) return this.watchForSilence();

      if (this.silentScans !== undefined) this.silentScans += 1;
      if (this.silentScans === SILENT_SCANS_UNTIL_RESET) this.adapterToReset = this.scan?.adapter;
      this.endScan();
      void this.start();
    });
  }

  /** Schedules a new scan, and tells the listeners about the problem if it is new. */
  private retry(problem?: CodedDiagnosis): void {
    this.endScan();
    if (this.listeners.size === 0) return;
    this.cancelTimer = this.timers.set(RETRY_MS, () => void this.start());
    if (problem === undefined || problem.text === this.problem?.text) return;
    this.problem = problem;
    for (const listener of [...this.listeners]) listener.fail(problem);
  }

  private endScan(): void {
    for (const cancel of [this.cancelTimer, ...this.activeWindows]) cancel();
    this.activeWindows.clear();
    this.scan?.bus.close();
    this.scan = undefined;
  }
}

function isProblem(result: BluezScan | CodedDiagnosis): result is CodedDiagnosis {
  return "code" in result;
}

/** Throws unless the machine has a Bluetooth adapter that isn't blocked by rfkill. */
async function requireAdapter(files: SensorFiles): Promise<void> {
  const adapters = (await files.list(ADAPTERS)).filter((name) => /^hci\d+$/.test(name));
  if (adapters.length === 0) throw new FaultError(deviceFault(diagnose("bluetooth-missing")));

  for (const folder of adapters.map((name) => `${ADAPTERS}/${name}`)) {
    // rfkill is the Linux switch that turns radios off. Its state is 1 while a radio is allowed.
    const rfkill = (await files.list(folder)).find((name) => name.startsWith("rfkill"));
    if (rfkill === undefined || (await files.read(`${folder}/${rfkill}/state`)) === "1") return;
  }
  throw new FaultError(deviceFault(diagnose("bluetooth-blocked")));
}

/** Turns an error from D-Bus or BlueZ into advice for the user. */
function explain(error: unknown): CodedDiagnosis {
  const known = error instanceof FaultError && diagnosisOfFault(error.fault);
  if (typeof known === "object") return known;

  const message = messageOf(error);
  if (message.endsWith(".ServiceUnknown")) return diagnose("bluez-missing");
  if (message.endsWith(".AccessDenied")) {
    return diagnose("bluez-denied");
  }
  return diagnose("bluez-failed", { reason: diagnosisOfError(error) });
}
