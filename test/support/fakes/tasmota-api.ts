import type { HttpReply } from "#base/http-request";
import type { Switched } from "#base/readings/actuator";
import { type FakePlug, LIMIT_W, type PlugRequest } from "./plugs.ts";
import { json } from "./shelly-api.ts";

/** The commands of a plug with Tasmota, as its source code answers them. */
export class TasmotaApi {
  /** Its `PowerOnState`, if that isn't "off", "on" or "last state". */
  powerOnState: number | undefined;
  /** The states of its other relays, such as `POWER2`. */
  otherRelays: Readonly<Record<string, string>> = {};
  /** Its `PulseTime`: tenths of a second up to 111, then seconds plus 100. */
  pulse = 0;
  stateText = { off: "OFF", on: "ON" };
  /** How `Status` shows the relays. Older versions send a number. */
  bitsAs: "digits" | "number" = "digits";
  /** An old version with `WebLog 0` obeys, but has no answer. */
  needsWebLog = false;
  private readonly plug: FakePlug;

  constructor(plug: FakePlug) {
    this.plug = plug;
  }

  get pulseS(): number {
    return this.pulse > 111 ? this.pulse - 100 : this.pulse / 10;
  }

  /** With `PowerOnState 5`, the timer starts when the relay goes off, and switches it on. */
  get stateAfterPulse(): Switched {
    return this.powerOnState === 5 ? "on" : "off";
  }

  answer({ url: { pathname, searchParams } }: PlugRequest): HttpReply {
    const { password } = this.plug;
    if (pathname !== "/cm") return { status: 404, headers: {}, body: "File Not Found" };
    if (password !== undefined && searchParams.get("password") !== password) {
      return json({ WARNING: "Need user=<username>&password=<password>" }, 401);
    }
    const reply = this.run(searchParams.get("cmnd") ?? "");
    return this.needsWebLog ? json({ WARNING: "Enable weblog 2 if response expected" }) : reply;
  }

  private run(command: string): HttpReply {
    const [name = "", value] = command.toLowerCase().split(" ");
    if (name === "status") return json(this.status());
    if (name === "pulsetime1") return json(this.pulseTime(value));
    if (name === "poweronstate") return json(this.setPowerOnState(value));
    if (name === "maxpower") return json({ MaxPower: LIMIT_W });
    if (name !== "power1") return json({ Command: "Unknown" });
    if (value === "on" || value === "off") this.plug.command(value);
    return json({ POWER: this.stateText[this.plug.isOn ? "on" : "off"] });
  }

  private setPowerOnState(value: string | undefined): object {
    if (value === "0" || value === "1") {
      this.powerOnState = undefined;
      this.plug.savePowerOn(value === "1" ? "on" : "off");
    }
    return { PowerOnState: this.powerOnNumber };
  }

  private get powerOnNumber(): number {
    return this.powerOnState ?? { off: 0, on: 1, last: 3 }[this.plug.powerOn];
  }

  private pulseTime(value: string | undefined): object {
    const { plug } = this;
    if (value !== undefined) {
      if (Number(value) !== this.pulse) plug.revision += 1;
      this.pulse = Number(value);
      plug.timer = this.pulse > 0 ? { fromMs: plug.nowMs(), seconds: this.pulseS } : undefined;
    }
    const leftS = plug.timerLeftS;
    const Remaining = Math.floor(leftS > 11.1 ? leftS + 100 : leftS * 10);
    return { PulseTime1: { Set: this.pulse, Remaining } };
  }

  private status(): object {
    const { isOn, mac, powerW, uptimeS } = this.plug;
    const PowerOnState = this.powerOnNumber;
    const Power = this.bitsAs === "number" ? Number(isOn) : String(Number(isOn));
    return {
      Status: { Module: 0, DeviceName: "Tasmota", Power, PowerOnState },
      StatusNET: { Hostname: "tasmota", Mac: mac.match(/../g)?.join(":") },
      StatusSNS: { ENERGY: { Total: 1.5, Power: powerW, Voltage: 230 } },
      StatusSTS: {
        UptimeSec: uptimeS,
        POWER: this.stateText[isOn ? "on" : "off"],
        ...this.otherRelays,
      },
    };
  }
}
