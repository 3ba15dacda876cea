// The plugs, relays and radiator valves of an edited office, including spare ones. They exist
// whether or not a device names them, so the oracle can see what was left in them.

import assert from "node:assert/strict";
import type { Switched } from "#base/readings/actuator";
import { FakePlug } from "../../support/fakes/plugs.ts";
import { announceZigbee, zigbeeId } from "../../support/fakes/zigbee.ts";
import type { MemoryOffice } from "../../support/memory-office.ts";

/** The settings that tell a device which hardware to use. */
export interface Wiring {
  readonly platform: string;
  readonly address?: string;
  readonly topic?: string;
  readonly on_url?: string;
  readonly off_url?: string;
  readonly discovery_id?: string;
  readonly [setting: string]: unknown;
}

export interface Valve {
  setpoint: number;
}

/** The setpoint of a valve that no one has ever driven. */
export const FACTORY_DEGC = 5;
const NUMBERS = [0, 1, 2, 3];
const VALVE_CLIMATE = {
  modes: ["heat"],
  temperature_command_topic: "@/set",
  temperature_state_topic: "@",
  temperature_state_template: '{{ value_json["setpoint"] }}',
  action_topic: "@",
  action_template: '{{ value_json["action"] }}',
  min_temp: "5",
  max_temp: "35",
};

/**
 * Lists the settings for each piece of a platform's hardware. Commands that people write themselves
 * have a timer that leads back to the safe state, as the manual recommends.
 */
export function wiringsOf(platform: string, safe = "off"): Wiring[] {
  const withTimer = (state: Switched, timer: string) => (state === safe ? state : state + timer);
  return NUMBERS.map((number): Wiring => {
    if (platform === "tasmota") return { platform, address: `192.0.2.5${number}` };
    if (platform === "shelly") return { platform, address: `192.0.2.6${number}` };
    if (platform === "mqtt_valve")
      return { platform, discovery_id: zigbeeId(number), entity: "climate" };
    if (platform === "http") {
      const urlOf = (state: Switched) =>
        `http://192.0.2.7${number}/relay/0?turn=${withTimer(state, "&timer={seconds}")}`;
      return { platform, on_url: urlOf("on"), off_url: urlOf("off") };
    }

    return {
      platform,
      topic: `relays/${number}/set`,
      state_topic: `relays/${number}`,
      on_text: withTimer("on", ",{seconds}"),
      off_text: withTimer("off", ",{seconds}"),
    };
  });
}

/** Returns the address, topic or ID under which an actuator's hardware is reached. */
export function placeOf({ address, on_url, topic, discovery_id }: Wiring): string {
  return address ?? discovery_id ?? topic ?? new URL(on_url ?? "").host;
}

export class Hardware {
  readonly plugs = new Map<string, FakePlug>();
  readonly valves = new Map<string, Valve>();
  /** While this is true, nothing hears a command or reports its state. */
  private isAway = false;
  private readonly office: MemoryOffice;

  constructor(office: MemoryOffice) {
    this.office = office;
    const models = { tasmota: "tasmota", shelly: "shelly-plus", http: "shelly1" } as const;
    for (const [platform, model] of Object.entries(models)) {
      for (const place of wiringsOf(platform).map(placeOf)) {
        const mac = `A8032ABE54${place.slice(-2)}`;
        this.plugs.set(place, office.addPlug(place, model, { mac }));
      }
    }

    const nowMs = () => office.world.scheduler.nowMs;
    for (const number of NUMBERS) {
      this.plugs.set(`relays/${number}/set`, new FakePlug("shelly-plus", { nowMs }));
      this.valves.set(zigbeeId(number), { setpoint: FACTORY_DEGC });
      announceZigbee(office.broker, number, `valve-${number}`, {
        "climate/climate": VALVE_CLIMATE,
      });
    }
    office.broker.onPublish = (topic, text) => this.hear(topic, text);
  }

  /** Makes all hardware unreachable, and returns the function that brings it back. */
  takeAway(): () => void {
    this.isAway = true;
    for (const pi of this.office.pis) pi.reachesPlugs = false;
    return () => {
      this.isAway = false;
      for (const pi of this.office.pis) pi.reachesPlugs = true;
    };
  }

  /** The router exchanges the addresses of two plugs. */
  swap(one: string, other: string): void {
    const first = this.plugs.get(one) ?? assert.fail(one);
    const second = this.plugs.get(other) ?? assert.fail(other);
    this.plugs.set(one, second).set(other, first);
    this.office.lan.swap(one, other);
  }

  /** Everything that uses MQTT reports its state. */
  report(): void {
    if (this.isAway) return;
    for (const number of NUMBERS) {
      this.reportRelay(number);
      this.reportValve(number);
    }
  }

  /** A relay's commands are those of a Shelly: `on` or `off`, and optionally `,SECONDS`. */
  private hear(topic: string, text: string): void {
    if (this.isAway) return;

    const number = Number(/(\d)\/set$/.exec(topic)?.[1]);
    const plug = this.plugs.get(topic);
    if (plug !== undefined) {
      const [state, seconds = 0] = text.split(",");
      // Reading the state lets a timer that is due run out before the command arrives.
      void plug.isOn;
      plug.command(state === "on" ? "on" : "off", Number(seconds));
      this.reportRelay(number);
      return;
    }

    const valve = this.valves.get(zigbeeId(number)) ?? assert.fail(`No one listens to ${topic}.`);
    valve.setpoint = Number(text);
    this.reportValve(number);
  }

  private reportRelay(number: number): void {
    const isOn = this.plugs.get(`relays/${number}/set`)?.isOn;
    this.office.broker.publish(`relays/${number}`, isOn ? "on" : "off");
  }

  /** It is always 18 °C next to a valve. */
  private reportValve(number: number): void {
    const { setpoint = 0 } = this.valves.get(zigbeeId(number)) ?? {};
    const action = setpoint > 18 ? "heating" : "idle";
    this.office.broker.publish(`zigbee2mqtt/valve-${number}`, { setpoint, action });
  }
}
