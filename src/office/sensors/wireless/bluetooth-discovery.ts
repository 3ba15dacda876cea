// Discovers Bluetooth sensors. Scanning interferes with a Pi's Wi-Fi, so a Pi that doesn't report
// any such sensor only scans when someone requests it, and during surveys. A survey is a short scan
// that finds out which Pis can hear the office's sensors.
//
// A passive scan only listens. An active scan also asks each sender for its scan response, which is
// a second packet with more data.

import { diagnose } from "#base/problems/diagnoses";
import type { Service } from "#base/service";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { Radio } from "#firmware-bridge/bluetooth/radio";
import type { Scanner } from "#firmware-bridge/bluetooth/scanner";
import { LISTENERS_MAX, officeDevices } from "../../devices/devices.ts";
import { type DiscoveredDevice, toDiscoveredDevice } from "../../devices/discovered-devices.ts";
import type { Devices } from "../../devices/served-devices.ts";
import type { DiscoverySource } from "../discovery.ts";

/**
 * This isn't a whole number of minutes, so that two surveys in a row can't both miss a sensor that
 * sends once a minute.
 */
const SURVEY_EVERY_MS = 4.5 * MINUTE_MS;
const CHECK_MS = 3 * SECOND_MS;
/** The maximum age of the values that are shown for a discovered device. */
const SAMPLE_MS_MAX = 2 * MINUTE_MS;

export class BluetoothDiscovery implements Service, DiscoverySource {
  /** Loaded when it is first needed. */
  scanner: Scanner | undefined;
  private surveyedMs: Millis = Number.NEGATIVE_INFINITY;
  /**
   * Texts that describe the sensors at the last check, such as "desk 2" if two Pis hear that
   * sensor, or "desk active" if it needs an active scan. A new text triggers a survey at once.
   */
  private states: ReadonlySet<string> = new Set();
  private isStopped = false;
  private readonly devices: Devices;
  private readonly radio: Radio | undefined;

  constructor(devices: Devices, radio: Radio | undefined) {
    this.devices = devices;
    this.radio = radio;
  }

  start(): void {
    this.devices.every(CHECK_MS, () => void this.surveyIfDue());
  }

  stop(): void {
    this.isStopped = true;
    this.scanner?.endScan();
  }

  /**
   * Returns the new sensors that this Pi has heard. The mode is "looking" while someone is
   * searching for devices, and an active scan is then started too.
   */
  async find(mode: "looking" | "idle"): Promise<readonly DiscoveredDevice[]> {
    const { self, clock } = this.devices.context;
    if (mode === "looking") (await this.load())?.scan("actively");

    return (this.scanner?.newSenders() ?? []).flatMap(({ packet, decoded, heardMs, signal }) => {
      const { model, problem, values } = decoded;
      // Ignore devices without readings. A button on someone's keys would reveal where they are.
      if (values.length === 0 && problem === undefined) return [];

      const where = `Bluetooth ${packet.address}`;
      if (problem === "needs-bthome") {
        const what = diagnose("found-bluetooth-format", { name: model });
        return toDiscoveredDevice(self, { what, where }) ?? [];
      }

      const settings = { platform: "bluetooth", name: model, mac: packet.address };
      const isFresh = clock.monotonicMs() - heardMs < SAMPLE_MS_MAX;
      const found = {
        what:
          problem === "integrations-off"
            ? diagnose("found-integrations-off", { name: model })
            : model,
        where,
        settings: decoded.sendsOnlyChanges ? { ...settings, sends: "changes" } : settings,
        values: values.filter(({ value }) => isFresh && Number.isFinite(value)),
        needsPassword: decoded.isEncrypted === true,
        signal: signal.value,
      };
      return toDiscoveredDevice(self, found) ?? [];
    });
  }

  private async load(): Promise<Scanner | undefined> {
    if (this.radio === undefined) return undefined;
    const { scannerOf } = await import("#firmware-bridge/bluetooth/scanner");
    this.scanner = scannerOf(this.radio, this.devices.context);
    return this.isStopped ? undefined : this.scanner;
  }

  private async surveyIfDue(): Promise<void> {
    const { replica, self, clock } = this.devices.context;
    const sensors = [...officeDevices(replica).values()].flatMap((device) =>
      device.config.platform === "bluetooth" ? { device, ...device.config } : [],
    );
    const scanner = sensors.length > 0 ? await this.load() : this.scanner;
    if (scanner === undefined || this.isStopped) return;

    // Tell the scanner which senders have been added to the office, so that it never forgets them.
    scanner.adopted = new Set(sensors.map(({ mac }) => mac));
    const states = new Set<string>();
    let scanMode: "passively" | "actively" = "passively";
    for (const { device, mac, sends } of sensors) {
      const listenerCount = this.devices.signalsOf(device.id).length;
      // At most `LISTENERS_MAX` Pis listen to a sensor, so a higher count is no reason for a
      // survey.
      states.add(`${device.id} ${Math.min(listenerCount, LISTENERS_MAX)}`);

      // Some sensors can't even be recognised without their scan response. So if a sensor should be
      // sending regularly but hasn't been decoded yet, we assume that it needs one.
      const decoded = scanner.senders.get(mac)?.decoded;
      const needsResponse = decoded ? decoded.needsScanResponse : sends === "regularly";
      // Of the Pis that listen to the sensor, only the one with the highest priority asks for that
      // response.
      if (!needsResponse || this.devices.pisOf(device)[0] !== self) continue;
      if (decoded) states.add(`${device.id} active`);
      scanMode = "actively";
    }

    const isDue = states.size > 0 && clock.monotonicMs() - this.surveyedMs >= SURVEY_EVERY_MS;
    if (isDue || [...states].some((state) => !this.states.has(state))) {
      this.surveyedMs = clock.monotonicMs();
      scanner.scan(scanMode);
    }
    this.states = states;
  }
}
