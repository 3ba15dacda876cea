// The answers of Shelly plugs. Their fields are those of recorded answers: for later generations in
// the fixtures of home-assistant/core, and for the first in the tests of evcc-io/evcc.

import { createHash } from "node:crypto";
import type { HttpReply } from "#base/http-request";
import { HOUR_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { FakePlug, PlugRequest } from "./plugs.ts";

/** Firmware 2.0, "Nonce Tracking and Eviction". */
const NONCES_MAX = 32;
const NONCE_MS = HOUR_MS;
const THROTTLE_MS = 2 * SECOND_MS;
/** The plug's time of day when its clock is at 0. */
const EPOCH_S = 1_790_000_000;
const FIRMWARE = "20260710-101108/2.0.0-g87fbfa4";

export function json(value: unknown, status = 200): HttpReply {
  return { status, headers: { "content-type": "application/json" }, body: JSON.stringify(value) };
}

export function answerFirstShelly(plug: FakePlug, request: PlugRequest): HttpReply {
  const { pathname, searchParams } = request.url;
  const { mac, password } = plug;
  if (pathname === "/shelly") {
    const fw = "20230913-113421/v1.14.0-gcb84623";
    const auth = password !== undefined;
    return json({ type: "SHPLG-S", mac, auth, fw, num_outputs: 1, num_meters: 1 });
  }
  const login = `Basic ${Buffer.from(`admin:${password}`).toString("base64")}`;
  if (password !== undefined && request.authorization !== login) {
    return { status: 401, headers: { "www-authenticate": "Basic" }, body: "401 Unauthorized" };
  }
  const turn = pathname === "/relay/0" ? searchParams.get("turn") : null;
  if (turn === "on" || turn === "off") plug.command(turn, Number(searchParams.get("timer")));
  const relay = {
    ison: plug.isOn,
    has_timer: plug.timer !== undefined,
    timer_duration: plug.timer?.seconds ?? 0,
    timer_remaining: Math.ceil(plug.timerLeftS),
    overpower: plug.isTripped,
    source: plug.source === "button" ? "input" : plug.source,
  };
  if (pathname === "/relay/0") return json(relay);
  if (pathname === "/settings/relay/0") {
    const state = searchParams.get("default_state");
    if (state !== null && plug.refusesSettings) return json("Bad Request", 400);
    if (state === "on" || state === "off") plug.savePowerOn(state);
    return json({ ...relay, default_state: plug.powerOn, auto_off: 0 });
  }
  if (pathname !== "/status") return { status: 404, headers: {}, body: "Not Found" };
  return json({
    mac,
    cfg_changed_cnt: plug.revision,
    relays: [relay],
    meters: [{ power: plug.powerW, is_valid: true, timestamp: EPOCH_S, total: 90_000 }],
    overtemperature: false,
    uptime: plug.uptimeS,
    ...plug.more,
  });
}

type Login = Readonly<Record<string, string | number | undefined>>;

export interface RpcFrame {
  readonly id: number;
  readonly src?: string;
  readonly method: string;
  readonly params?: {
    readonly id?: number;
    readonly on?: boolean;
    readonly toggle_after?: number;
    readonly config?: { readonly initial_state?: string };
  };
  readonly auth?: Login;
}

/** A Plus Plug S with firmware 2.0. */
export class LaterShelly {
  /** How many nonces it has handed out, and how often it has answered 429. */
  nonceCount = 0;
  refusals = 0;
  private readonly nonces = new Map<string, { readonly madeMs: Millis; count: number }>();
  private throttledMs: Millis | undefined;
  private readonly plug: FakePlug;

  constructor(plug: FakePlug) {
    this.plug = plug;
  }

  get id(): string {
    return `shellyplusplugs-${this.plug.mac.toLowerCase()}`;
  }

  restart(): void {
    this.nonces.clear();
  }

  /** When all places are taken it refuses for 2 s, and then forgets the oldest nonce. */
  newNonce(): string | undefined {
    const nowMs = this.plug.nowMs();
    if (this.nonces.size >= NONCES_MAX) {
      this.throttledMs ??= nowMs;
      if (nowMs - this.throttledMs < THROTTLE_MS) {
        this.refusals += 1;
        return undefined;
      }
      this.throttledMs = undefined;
      this.nonces.delete([...this.nonces.keys()][0] ?? "");
    }
    this.nonceCount += 1;
    // Real ones end with "=" too, which has broken other clients.
    const nonce = createHash("md5").update(String(this.nonceCount)).digest("base64");
    this.nonces.set(nonce, { madeMs: nowMs, count: 0 });
    return nonce;
  }

  answer({ url, authorization = "", body }: PlugRequest): HttpReply {
    if (url.pathname === "/shelly") return json(this.info());
    if (url.pathname !== "/rpc") return { status: 404, headers: {}, body: "Not Found" };
    const fields = [...authorization.matchAll(/(\w+)=(?:"([^"]*)"|([^\s,]+))/g)];
    const login = Object.fromEntries(fields.map(([, name, text, word]) => [name, text ?? word]));
    // It refuses a login that leaves out the empty `opaque`.
    const sent = login.opaque === "" ? login : {};
    if (this.accepts(sent, Number.parseInt(login.nc, 16), "POST:/rpc")) {
      return json(this.run(JSON.parse(body)));
    }
    const nonce = this.newNonce();
    if (nonce === undefined) return { status: 429, headers: {}, body: "Too Many Requests" };
    const challenge = `Digest qop="auth", realm="${this.id}", nonce="${nonce}", opaque="", algorithm=SHA-256`;
    return { status: 401, headers: { "www-authenticate": challenge }, body: "" };
  }

  /** The answer to a message on its WebSocket. */
  answerFrame(frame: RpcFrame): object {
    const { auth = {}, method } = frame;
    const isOpen = method === "Shelly.GetDeviceInfo";
    if (isOpen || this.accepts(auth, Number(auth.nc), "dummy_method:dummy_uri")) {
      return this.run(frame);
    }
    const nonce = this.newNonce();
    if (nonce === undefined) return this.failure(frame, 429, "Too Many Requests");
    const challenge = { auth_type: "digest", nonce, nc: 1, realm: this.id, algorithm: "SHA-256" };
    return this.failure(frame, 401, JSON.stringify(challenge));
  }

  /** The count of a nonce starts at 1, and must rise. */
  private accepts({ nonce, nc, cnonce, response }: Login, count: number, target: string): boolean {
    const { password } = this.plug;
    if (password === undefined) return true;
    const known = this.nonces.get(String(nonce));
    if (known === undefined || this.plug.nowMs() - known.madeMs > NONCE_MS) return false;
    if (known.count === 0 ? count !== 1 : count <= known.count) return false;
    const hash = (text: string) => createHash("sha256").update(text).digest("hex");
    const secret = hash(`admin:${this.id}:${password}`);
    if (response !== hash(`${secret}:${nonce}:${nc}:${cnonce}:auth:${hash(target)}`)) return false;
    known.count = count;
    return true;
  }

  private run(frame: RpcFrame): object {
    const { method, params = {} } = frame;
    if (method.startsWith("Switch.") && params.id !== 0) {
      return this.failure(frame, -105, `Argument 'id', value ${params.id} not found!`);
    }
    if (method === "Switch.SetConfig" && this.plug.refusesSettings) {
      return this.failure(frame, -103, "Invalid argument 'initial_state'");
    }
    const result = this.resultOf(frame);
    if (result === undefined) return this.failure(frame, 404, `No handler for ${method}`);
    return { id: frame.id, src: this.id, dst: frame.src, result };
  }

  private resultOf({ method, params = {} }: RpcFrame): object | undefined {
    const { plug } = this;
    const { mac, revision: cfg_rev, isOn: was_on } = plug;
    const newState = method === "Switch.SetConfig" ? params.config?.initial_state : undefined;
    if (newState === "on" || newState === "off") plug.savePowerOn(newState);
    const initial_state = plug.powerOn === "last" ? "restore_last" : plug.powerOn;
    const config = { id: 0, name: null, initial_state, auto_on: false, auto_off: false };
    const unixtime = EPOCH_S + Math.floor(plug.nowMs() / SECOND_MS);
    const sys = { mac, restart_required: false, unixtime, uptime: plug.uptimeS, cfg_rev };
    if (method === "Switch.Set") plug.command(params.on ? "on" : "off", params.toggle_after);
    const results: Record<string, object> = {
      "Shelly.GetDeviceInfo": this.info(),
      "Shelly.GetStatus": { "switch:0": this.status(), sys, ...plug.more },
      "Shelly.GetConfig": { "switch:0": config, sys: { device: { name: null, mac }, cfg_rev } },
      "Shelly.GetComponents": { components: [], cfg_rev, offset: 0, total: 0 },
      "Switch.GetStatus": this.status(),
      "Switch.GetConfig": config,
      "Switch.Set": { was_on },
      "Switch.SetConfig": { restart_required: false },
    };
    return results[method];
  }

  private status(): object {
    const { isOn, source, timer, powerW, isTripped } = this.plug;
    return {
      id: 0,
      source: source === "http" ? "HTTP_in" : source,
      output: isOn,
      timer_started_at: timer && EPOCH_S + timer.fromMs / SECOND_MS,
      timer_duration: timer?.seconds,
      apower: powerW,
      aenergy: { total: 1_500 },
      voltage: 230.1,
      temperature: { tC: 40.6, tF: 105.1 },
      errors: isTripped ? ["overpower"] : undefined,
    };
  }

  private info(): object {
    const { mac, password } = this.plug;
    return {
      name: null,
      id: this.id,
      mac,
      model: "SNPL-00112EU",
      gen: 2,
      fw_id: FIRMWARE,
      ver: "2.0.0",
      app: "PlusPlugS",
      auth_en: password !== undefined,
      auth_domain: password === undefined ? null : this.id,
    };
  }

  private failure({ id, src }: RpcFrame, code: number, message: string): object {
    return { id, src: this.id, dst: src, error: { code, message } };
  }
}
