import type { HttpReply } from "#base/http-request";
import type { Switched } from "#base/readings/actuator";
import { type Millis, SECOND_MS } from "#base/time/time";
import { answerFirstShelly, LaterShelly } from "./shelly-api.ts";
import { TasmotaApi } from "./tasmota-api.ts";

export type PlugModel = "shelly1" | "shelly-plus" | "tasmota";

export interface PlugOptions {
  /** Its clock. Default: real time. */
  readonly nowMs?: () => Millis;
  /** How many times faster real time runs for it, for tests that can't wait for minutes. */
  readonly speed?: number;
  /** Twelve digits in upper case. */
  readonly mac?: string;
  readonly password?: string;
  /** After a power cut it has its last state. Default: only Tasmota, as when it is new. */
  readonly restores?: boolean;
  /** A Shelly that was shipped with firmware 2.0.0 or later, which redirects HTTP to HTTPS. */
  readonly usesHttps?: boolean;
}

export interface PlugRequest {
  readonly url: URL;
  readonly authorization: string | undefined;
  readonly body: string;
  /** The port to which a plug that uses HTTPS redirects, if that isn't 443. */
  readonly httpsPort?: number | undefined;
}

export type Source = "init" | "http" | "button" | "timer" | "overpower";

export interface RelayChange {
  readonly state: Switched;
  readonly atMs: Millis;
  readonly source: Source;
}

/** Its protection opens the relay above this load. */
export const LIMIT_W = 2_500;
/** How long an overload lasts before that. Tasmota waits for `MaxPowerHold`. */
const OVERLOAD_MS = { shelly1: 2_000, "shelly-plus": 2_000, tasmota: 10_000 };

/**
 * A plug with one relay that speaks its maker's protocol, and misbehaves as real ones are reported
 * to. It has no timers: it catches up with its clock whenever somebody looks. `PlugNetwork`
 * connects it in memory, and `ServedPlug` over HTTP.
 */
export class FakePlug {
  readonly mac: string;
  readonly password: string | undefined;
  readonly nowMs: () => Millis;
  /**
   * "locked": confirms commands, and does not follow. "slow": never answers. "welded": says off.
   */
  fault: "none" | "locked" | "slow" | "welded" | "redirect" = "none";
  usesHttps: boolean;
  /** It confirms this many further commands without following them. */
  loseCommands = 0;
  /** The address and login of each request. */
  readonly requests: string[] = [];
  /** How often its saved settings have changed. */
  revision = 0;
  /** Its setting for the relay's state after a power cut. */
  powerOn: Switched | "last";
  /** A Shelly answers a change of its settings with an error. */
  refusesSettings = false;
  loadW = 1_200;
  /** More fields in the status of a Shelly, such as its sensors. */
  more: object = {};
  source: Source = "init";
  isTripped = false;
  startedMs: Millis;
  timer: { readonly fromMs: Millis; readonly seconds: number } | undefined;
  readonly shelly = new LaterShelly(this);
  readonly tasmota = new TasmotaApi(this);
  private readonly log: RelayChange[] = [];
  private overloadedMs: Millis = 0;
  /** During a power cut: when it ends, and whether the relay was on before. */
  private cut: { readonly endsMs: Millis; readonly wasOn: boolean } | undefined;
  readonly model: PlugModel;

  constructor(model: PlugModel, options: PlugOptions = {}) {
    this.model = model;
    const { speed = 1 } = options;
    this.mac = options.mac ?? "A8032ABE54DC";
    this.password = options.password;
    this.usesHttps = options.usesHttps ?? false;
    const restores = options.restores ?? model === "tasmota";
    this.powerOn = restores ? "last" : "off";
    this.nowMs = options.nowMs ?? (() => performance.now() * speed);
    this.startedMs = this.nowMs();
  }

  /** Each change of the relay, with the time on the plug's clock. */
  get history(): readonly RelayChange[] {
    this.catchUp();
    return this.log;
  }

  get changes(): Switched[] {
    return this.history.map(({ state }) => state);
  }

  get isOn(): boolean {
    return this.history.at(-1)?.state === "on";
  }

  get powerW(): number {
    return this.isOn || this.fault === "welded" ? this.loadW : 0;
  }

  get uptimeS(): number {
    return Math.floor((this.nowMs() - this.startedMs) / SECOND_MS);
  }

  get timerLeftS(): number {
    const { timer } = this;
    return timer ? timer.seconds - (this.nowMs() - timer.fromMs) / SECOND_MS : 0;
  }

  savePowerOn(state: Switched): void {
    this.powerOn = state;
    this.revision += 1;
  }

  /** Somebody presses its button. */
  press(): void {
    this.relay(this.isOn ? "off" : "on", "button", this.nowMs());
  }

  /** It has no power for a while. It forgets its nonces and the timer of a command. */
  cutPower(forMs: Millis = 3 * SECOND_MS): void {
    const wasOn = this.isOn;
    this.relay("off", "init", this.nowMs());
    this.timer = undefined;
    this.cut = { endsMs: this.nowMs() + forMs, wasOn };
    this.shelly.restart();
  }

  /**
   * From now on its load is too high, so its protection ends each run. Lower `loadW` to mend it.
   */
  overload(): void {
    this.catchUp();
    this.loadW = LIMIT_W + 500;
    this.overloadedMs = this.nowMs();
  }

  /** Other programs hold this many of the 32 nonces of a later Shelly. */
  takeNonces(count: number): void {
    for (let taken = 0; taken < count; taken++) this.shelly.newNonce();
  }

  /** Its answer, or undefined if it sends none. */
  answer(request: PlugRequest): HttpReply | undefined {
    this.catchUp();
    if (this.cut !== undefined || this.fault === "slow") return undefined;
    const { url, authorization = "" } = request;
    if (url.protocol === "https:" && !this.usesHttps) return undefined;
    this.requests.push(`${url.pathname}${url.search} ${authorization}`.trim());
    if (this.fault === "redirect") {
      return { status: 302, headers: { location: "http://127.0.0.1:1/" }, body: "" };
    }
    if (this.usesHttps && url.protocol === "http:") {
      const host = [url.hostname, request.httpsPort].filter(Boolean).join(":");
      const location = `https://${host}${url.pathname}${url.search}`;
      return { status: 307, headers: { location }, body: "" };
    }
    if (this.model === "tasmota") return this.tasmota.answer(request);
    return this.model === "shelly1"
      ? answerFirstShelly(this, request)
      : this.shelly.answer(request);
  }

  /** A command from the network, with the seconds after which to switch back. */
  command(state: Switched, seconds = 0): void {
    if (this.fault === "locked") return;
    if (this.loseCommands > 0) this.loseCommands -= 1;
    else this.relay(state, "http", this.nowMs(), seconds);
  }

  private relay(state: Switched, source: Source, atMs: Millis, commandS = 0): void {
    if (state !== (this.log.at(-1)?.state ?? "off")) this.log.push({ state, atMs, source });
    if (state === "on") this.isTripped = false;
    this.source = source;
    const startsPulse = this.model === "tasmota" && state !== this.tasmota.stateAfterPulse;
    const seconds = startsPulse ? this.tasmota.pulseS : commandS;
    this.timer = seconds > 0 ? { fromMs: atMs, seconds } : undefined;
  }

  /** Lets all happen that was due, in order. */
  private catchUp(): void {
    const nowMs = this.nowMs();
    if (this.cut !== undefined && nowMs >= this.cut.endsMs) {
      const { endsMs, wasOn } = this.cut;
      this.cut = undefined;
      this.isTripped = false;
      this.startedMs = endsMs;
      const isOn = this.powerOn === "last" ? wasOn : this.powerOn === "on";
      this.relay(isOn ? "on" : "off", "init", endsMs);
    }
    for (;;) {
      const { timer } = this;
      const { state, atMs } = this.log.at(-1) ?? { state: "off", atMs: 0 };
      const timerMs = timer ? timer.fromMs + timer.seconds * SECOND_MS : Infinity;
      const isOverloaded = state === "on" && this.loadW > LIMIT_W;
      const sinceMs = Math.max(atMs, this.overloadedMs);
      const tripMs = isOverloaded ? sinceMs + OVERLOAD_MS[this.model] : Infinity;
      if (Math.min(timerMs, tripMs) > nowMs) return;
      if (tripMs < timerMs) {
        this.relay("off", "overpower", tripMs);
        this.isTripped = true;
      } else if (this.model === "tasmota") {
        this.relay(this.tasmota.stateAfterPulse, "timer", timerMs);
      } else {
        this.relay(state === "on" ? "off" : "on", "timer", timerMs);
      }
    }
  }
}
