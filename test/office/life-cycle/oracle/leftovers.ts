// Hardware that no device names any more is left safe and without our timer. A plug that stays in
// use isn't switched by an edit.

import type { FakePlug } from "../../../support/fakes/plugs.ts";
import { FACTORY_DEGC, type Hardware, placeOf } from "../hardware.ts";
import { COMFORT_DEGC, type Device, isSensor, type Setup } from "../setup.ts";
import { type Accepted, parseRemoval } from "./ledger.ts";

/**
 * The setpoints that a released valve may have: its first one, frost protection, and the target.
 *
 * Exception: a valve has no safe state, because it regulates by itself. It keeps its last target,
 * and only loses our correction for the room's thermometer.
 */
const UNCORRECTED_DEGC = [FACTORY_DEGC, 7, COMFORT_DEGC];

export class HardwareWatch {
  /**
   * The states in which each plug may be left.
   *
   * Exception: there can be two. If a safe state changes in the same step in which the plug loses
   * its device, for example on the other side of a partition, neither of the edits is the later one.
   */
  private readonly safeStates = new Map<FakePlug, Set<string>>();
  /** The plugs that were in use when the step began, and how often each had switched by then. */
  private atStart = new Map<string, { readonly plug: FakePlug; readonly count: number }>();
  private readonly hardware: Hardware;

  constructor(hardware: Hardware) {
    this.hardware = hardware;
  }

  beginStep(setup: Setup): void {
    this.atStart = new Map();
    for (const [id, { safe = "off" }, plug] of this.listPlugs(setup)) {
      this.safeStates.set(plug, new Set([safe]));
      this.atStart.set(id, { plug, count: plug.history.length });
    }
  }

  record({ after }: Accepted): void {
    for (const [, { safe = "off" }, plug] of this.listPlugs(after))
      this.safeStates.set(plug, new Set(this.safeStates.get(plug) ?? ["off"]).add(safe));
  }

  /**
   * Finds the plugs that a step has switched away and back again. The twin tells whether a single
   * change was right.
   *
   * Exception: a heater or a fan follows a thermometer, so it may pause until an edited thermometer
   * has sent its next reading. Likewise, a shared boiler follows the valves and heaters of its rooms.
   */
  findInterruptions(setup: Setup, requests: readonly Accepted[]): string[] {
    const removed = requests.map(({ request }) => parseRemoval(request).id);
    const isSensorEdited = requests.some(({ request, before }) => {
      const device = before.devices[/\/devices\/([^?]+)/.exec(request)?.[1] ?? ""];
      return device === undefined || isSensor(device);
    });

    const editedHeaters = requests.flatMap(({ request, before }) => {
      const id = /\/devices\/([^?]+)/.exec(request)?.[1] ?? "";
      const device = before.devices[id];
      return device?.kind === "heating" || device?.platform === "mqtt_valve" ? id : [];
    });

    return this.listPlugs(setup).flatMap(([id, { kind, for_rooms }, plug]) => {
      const start = this.atStart.get(id);
      if (start?.plug !== plug || removed.includes(id)) return [];
      if (isSensorEdited && (kind === "heating" || id.startsWith("fan"))) return [];
      if (for_rooms && editedHeaters.some((other) => other !== id)) return [];

      const changes = plug.changes.slice(start.count);
      return changes.length > 1 ? `switched: ${id} went ${changes.join(", ")}` : [];
    });
  }

  findLeftovers(setup: Setup): string[] {
    const actuators = Object.values(setup.devices).filter((device) => !isSensor(device));
    const used = new Set(actuators.map(placeOf));
    const faults: string[] = [];
    for (const [place, plug] of this.hardware.plugs) {
      if (used.has(place)) continue;

      const state = plug.isOn ? "on" : "off";
      const safeStates = this.safeStates.get(plug) ?? new Set(["off"]);
      if (!safeStates.has(state)) faults.push(`leftover: ${place} is ${state}`);
      if (plug.tasmota.pulse > 0 || plug.timer) faults.push(`leftover: ${place} keeps our timer`);
    }

    for (const [place, { setpoint }] of this.hardware.valves)
      if (!used.has(place) && !UNCORRECTED_DEGC.includes(setpoint))
        faults.push(`leftover: ${place} stays at ${setpoint} °C`);
    return faults;
  }

  private listPlugs({ devices }: Setup): [id: string, device: Device, plug: FakePlug][] {
    return Object.entries(devices).flatMap(([id, device]) => {
      const plug = isSensor(device) ? undefined : this.hardware.plugs.get(placeOf(device));
      return plug === undefined ? [] : [[id, device, plug]];
    });
  }
}
