// Plugs with the firmware Tasmota, by its documented commands.
//
// The timer is the setting `PulseTime`, which also runs after a restart and after a press on the
// button. The plug writes its flash only when the value changes: near the end of a maximum run
// time.

import * as v from "valibot";
import { CONNECTION_CLOSED } from "#base/http-request";
import { diagnose } from "#base/problems/diagnoses";
import { fault, isOfType } from "#base/problems/fault";
import { FaultError, faultOfError } from "#base/problems/fault-error";
import type { Switched } from "#base/readings/actuator";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { askDevice, jsonIn } from "./device-request.ts";
import {
  type ActuatorDeps,
  type ActuatorDriver,
  type ActuatorStatus,
  usualState,
  wholeSeconds,
} from "./driver.ts";
import { anotherDevice, noRelay, type PlugConfig, PlugFinder, reportedMac } from "./plug.ts";

/** `PulseTime` counts tenths of a second up to 111, and from 112 on seconds, plus 100. */
const TENTHS_MAX = 111;
const SECONDS_OFFSET = 100;
const PULSE_MAX = 64_900;
/** The timer after a press on the button, until a Pi renews it. */
const PRESS_MS = 2 * MINUTE_MS;
/** With this `PowerOnState`, the timer switches on instead of off. */
const INVERTED_TIMER = 5;

/** A missing or wrong login. Old versions send it with the status 200. */
const LOCKED = '"WARNING":';
/** Old versions take their answers from the log of the web page, and say this if that is off. */
const WITHOUT_LOG = '"WARNING":"Enable weblog';
const statusSchema = v.object({
  Status: v.object({ PowerOnState: v.number(), Power: v.optional(v.unknown()) }),
  StatusNET: v.object({ Mac: reportedMac }),
  StatusSTS: v.looseObject({ UptimeSec: v.optional(v.number()) }),
  StatusSNS: v.optional(v.object({ ENERGY: v.optional(v.record(v.string(), v.unknown())) })),
});
const pulseSchema = v.record(v.string(), v.object({ Set: v.number(), Remaining: v.number() }));

export class TasmotaActuator implements ActuatorDriver {
  /** Its timer can only switch off. */
  readonly hasTimer: boolean;
  private readonly finder: PlugFinder;
  /** The load when it was last seen on. 0 after our own "off". */
  private loadW = 0;

  constructor(
    private readonly config: PlugConfig,
    private readonly deps: ActuatorDeps,
  ) {
    this.hasTimer = config.safe === "off";
    this.finder = new PlugFinder(config, deps);
  }

  async read(): Promise<ActuatorStatus> {
    const { isInverted: _, ...status } = await this.identify();
    if (status.state === "off") return { ...status, tripped: await this.overload() };
    this.loadW = status.powerW ?? 0;
    const left = this.hasTimer ? (await this.pulseTime(""))?.Remaining : undefined;
    return { ...status, timerLeftMs: left ? secondsOf(left) * SECOND_MS : undefined };
  }

  async switch(state: Switched, forMs: Millis): Promise<void> {
    const { isInverted } = await this.identify();
    const power = () => this.command(`Power${this.config.channel + 1} ${state}`, v.unknown());
    if (state === "off") {
      await power();
      this.loadW = 0;
    }
    if (this.hasTimer) {
      if (isInverted) throw new Error(diagnose("plug-timer-inverted"));
      // The timer comes before "on", so that the plug is never on without one.
      const pulse = pulseOf(wholeSeconds(state === "on" ? forMs : PRESS_MS));
      const { Set: set } = (await this.pulseTime(` ${pulse}`)) ?? {};
      if (set !== pulse) throw new Error(diagnose("plug-no-timer"));
    }
    if (state === "on") await power();
  }

  async close(): Promise<void> {}

  async release(): Promise<void> {
    await this.identify();
    if (this.hasTimer) await this.pulseTime(" 0");
  }

  /** One answer has the identity and the state. */
  private identify() {
    const { channel } = this.config;
    return this.finder.find(async (address) => {
      let reply = await this.ask(address, { cmnd: "Status 0" });
      if (reply.body.includes(LOCKED)) {
        // A locked plug does not tell its MAC address, so only the Pis' list can warn of a swap.
        const { seenAt = address } = this.finder;
        if (seenAt !== address) throw anotherDevice(address);
        reply = await this.ask(address, { ...this.login(), cmnd: "Status 0" });
        if (reply.body.includes(LOCKED)) this.finder.loginRefused();
      }
      // Some versions write "nan" for a broken sensor, which is no JSON.
      reply = { ...reply, body: reply.body.replaceAll(":nan", ":null") };
      const { Status, StatusNET, StatusSTS, StatusSNS } = jsonIn(address, reply, statusSchema);
      // A device with one relay leaves out its number, and has one number for the power.
      const word = StatusSTS[`POWER${channel + 1}`] ?? (channel === 0 ? StatusSTS.POWER : null);
      const state = stateOf(word, Status.Power, channel);
      const { Power, Total } = StatusSNS?.ENERGY ?? {};
      const watts = [Power].flat()[channel];
      // Several meters can have one total, which belongs to no relay.
      const total = Array.isArray(Power) === Array.isArray(Total) && [Total].flat()[channel];
      return {
        mac: StatusNET.Mac,
        state,
        uptimeMs: StatusSTS.UptimeSec && StatusSTS.UptimeSec * SECOND_MS,
        powerW: typeof watts === "number" ? watts : undefined,
        energyKwh: typeof total === "number" ? total : undefined,
        isInverted: Status.PowerOnState === INVERTED_TIMER,
      };
    });
  }

  /** No status shows that `MaxPower` has opened the relay, but the last load was above it then. */
  private async overload(): Promise<string | undefined> {
    if (this.loadW === 0) return undefined;
    const [limitW] = Object.values(await this.command("MaxPower", v.looseObject({})));
    if (typeof limitW === "number" && limitW > 0 && this.loadW > limitW) return "overload";
    this.loadW = 0;
    return undefined;
  }

  private async pulseTime(argument: string) {
    const name = `PulseTime${this.config.channel + 1}`;
    return (await this.command(name + argument, pulseSchema))[name];
  }

  private async command<T>(cmnd: string, schema: v.GenericSchema<unknown, T>): Promise<T> {
    const { address } = this.finder;
    return jsonIn(address, await this.ask(address, { ...this.login(), cmnd }), schema);
  }

  private login(): Record<string, string> {
    const { username: user, password } = this.config;
    return password === undefined ? {} : { user, password };
  }

  private async ask(address: string, fields: Record<string, string>) {
    // Old versions don't read + as a space.
    const query = new URLSearchParams(fields).toString().replaceAll("+", "%20");
    const url = `http://${address}/cm?${query}`;
    const reply = await askDevice({ url }, this.deps).catch((error) => {
      const found = faultOfError(error);
      // With its HTTP API off, the plug takes the connection and ends it without a word.
      const isDropped =
        isOfType(found, "device-unreachable") && found.figures.reason === CONNECTION_CLOSED;
      throw isDropped ? needsSetting("SetOption128 1") : error;
    });
    if (reply.body.includes(WITHOUT_LOG)) throw needsSetting("WebLog 2");
    return reply;
  }
}

function needsSetting(command: string): Error {
  return new FaultError(fault("plug-setting-wrong", { command }));
}

/** `bits` has all relays, the first one lowest: a number, or in new versions binary digits. */
function stateOf(word: unknown, bits: unknown, channel: number): Switched {
  if (word === undefined || word === null) throw noRelay(channel);
  const state = usualState(String(word));
  if (state !== undefined) return state;

  // `StateText` has changed the words.
  const all = typeof bits === "string" ? Number.parseInt(bits, 2) : bits;
  if (!Number.isInteger(all)) throw needsSetting("Backlog StateText1 OFF; StateText2 ON");
  return (Number(all) >>> channel) & 1 ? "on" : "off";
}

function pulseOf(seconds: number): number {
  const tenths = seconds * 10;
  return tenths <= TENTHS_MAX ? tenths : Math.min(PULSE_MAX, seconds + SECONDS_OFFSET);
}

function secondsOf(pulse: number): number {
  return pulse <= TENTHS_MAX ? pulse / 10 : pulse - SECONDS_OFFSET;
}
