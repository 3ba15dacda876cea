// Plugs and relays of Shelly, by the published APIs of the first and of the later generations.
//
// Each command carries its timer, so nothing is written to the plug's settings. The plug forgets
// that timer when it restarts, so its state after a power cut has to be the safe one.

import { createHash, randomBytes } from "node:crypto";
import * as v from "valibot";
import type { HttpReply } from "../../../src/base/http-request.ts";
import type { Switched } from "../../../src/base/readings/output.ts";
import { pause } from "../../../src/base/time/deadline.ts";
import { type Millis, SECOND_MS } from "../../../src/base/time/time.ts";
import { askDevice, jsonIn } from "./device-request.ts";
import { type OutputDeps, type OutputDriver, type OutputStatus, wholeSeconds } from "./driver.ts";
import { anotherDevice, noRelay, type PlugConfig, PlugFinder, reportedMac } from "./plug.ts";

/** Firmware 2.0 answers 429 for 2 s when all its 32 nonces are in use. */
const BUSY_MS = 2.1 * SECOND_MS;
/** How often the plug's settings are read. */
const SETTINGS_MS = 60 * SECOND_MS;
const NONCE_BYTES = 8;

/** The values of `source`. The others are commands from the network. */
const CAUSES = new Map<string, OutputStatus["cause"]>([
  ["init", "restart"],
  ["timer", "timer"],
  ["button", "button"],
  ["switch", "button"],
  ["input", "button"],
]);
const FAULTS = new Map([
  ["overpower", "overload"],
  ["overcurrent", "overload"],
  ["overtemp", "overheating"],
]);

const number = v.fallback(v.optional(v.number()), undefined);
const source = v.optional(v.string());
/** `/shelly` needs no login. The first generation has no `gen`. */
const identitySchema = v.object({ mac: reportedMac, gen: number });
const firstRelaySchema = v.object({
  ison: v.boolean(),
  has_timer: v.boolean(),
  timer_remaining: number,
  overpower: v.optional(v.boolean()),
  source,
});
const firstStatusSchema = v.object({
  mac: reportedMac,
  relays: v.array(firstRelaySchema),
  meters: v.optional(v.array(v.object({ power: v.number(), timestamp: number })), []),
  overtemperature: v.optional(v.boolean()),
  uptime: v.number(),
});
const switchSchema = v.object({
  output: v.boolean(),
  timer_started_at: number,
  timer_duration: number,
  apower: number,
  errors: v.optional(v.array(v.string()), []),
  source,
});
const statusSchema = v.looseObject({
  sys: v.object({ mac: reportedMac, uptime: v.number(), unixtime: number }),
});

export class ShellyOutput implements OutputDriver {
  readonly hasTimer = true;
  private readonly finder: PlugFinder;
  private login: DigestLogin | undefined;
  private atStart = { state: "", validUntilMs: Number.NEGATIVE_INFINITY };

  constructor(
    private readonly config: PlugConfig,
    private readonly deps: OutputDeps,
  ) {
    this.finder = new PlugFinder(config, deps);
  }

  async read(): Promise<OutputStatus> {
    const { mac, gen } = await this.identify();
    const status = await (gen ? this.readLater() : this.readFirst());
    // The address can go to another plug between the two requests.
    if (status.mac !== mac) throw anotherDevice(this.finder.address);
    const nowMs = this.deps.clock.monotonicMs();
    if (nowMs >= this.atStart.validUntilMs) {
      this.atStart = { state: await this.readStartState(gen), validUntilMs: nowMs + SETTINGS_MS };
    }
    const { safe } = this.config;
    const warning = `a power cut ends its timer: set "power on" to ${safe} on the plug's own page`;
    return { ...status, warning: this.atStart.state === safe ? undefined : warning };
  }

  async switch(state: Switched, forMs: Millis): Promise<void> {
    const { gen } = await this.identify();
    const { channel: id, safe } = this.config;
    const seconds = state === safe ? undefined : wholeSeconds(forMs);
    if (gen) {
      await this.call("Switch.Set", { id, on: state === "on", toggle_after: seconds }, v.unknown());
      return;
    }
    const timer = seconds === undefined ? "" : `&timer=${seconds}`;
    const now = await this.get(`/relay/${id}?turn=${state}${timer}`, firstRelaySchema);
    if (timer !== "" && now.ison === (state === "on") && !now.has_timer) {
      throw new Error("the plug has not started its timer: update its firmware");
    }
  }

  async close(): Promise<void> {}

  private identify() {
    return this.finder.find(async (address) => {
      const reply = await askDevice({ url: `http://${address}/shelly` }, this.deps);
      return jsonIn(address, reply, identitySchema);
    });
  }

  private async readFirst(): Promise<OutputStatus> {
    const { channel } = this.config;
    const status = await this.get("/status", firstStatusSchema);
    const [relay, meter] = [status.relays[channel], status.meters[channel]];
    if (relay === undefined) throw noRelay(channel);
    const fault = status.overtemperature ? "overheating" : relay.overpower ? "overload" : undefined;
    return {
      state: relay.ison ? "on" : "off",
      mac: status.mac,
      uptimeMs: status.uptime * SECOND_MS,
      cause: relay.source ? (CAUSES.get(relay.source) ?? "command") : undefined,
      timerLeftMs: relay.timer_remaining ? relay.timer_remaining * SECOND_MS : undefined,
      tripped: relay.ison ? undefined : fault,
      // A Shelly 1 measures nothing, and reports a number from its settings without a timestamp.
      powerW: meter?.timestamp === undefined ? undefined : meter.power,
    };
  }

  private async readLater(): Promise<OutputStatus> {
    const { channel } = this.config;
    const status = await this.call("Shelly.GetStatus", {}, statusSchema);
    const { success, output: relay } = v.safeParse(switchSchema, status[`switch:${channel}`]);
    if (!success) throw noRelay(channel);
    const { timer_started_at: startS = 0, timer_duration: lengthS = 0 } = relay;
    const [{ sys }, [fault]] = [status, relay.errors];
    // The clock counts from the plug's start until it has found a time server, so it can jump.
    const ranS = Math.max(0, (sys.unixtime ?? sys.uptime) - startS);
    return {
      state: relay.output ? "on" : "off",
      mac: sys.mac,
      uptimeMs: sys.uptime * SECOND_MS,
      cause: relay.source ? (CAUSES.get(relay.source) ?? "command") : undefined,
      timerLeftMs: ranS < lengthS ? Math.round((lengthS - ranS) * SECOND_MS) : undefined,
      tripped: relay.output || !fault ? undefined : (FAULTS.get(fault) ?? fault),
      powerW: relay.apower,
    };
  }

  /** "off", "on", or a word for the last state or for that of a wall switch. */
  private async readStartState(gen: number | undefined): Promise<string> {
    const { channel: id } = this.config;
    const first = v.object({ default_state: v.string() });
    if (!gen) return (await this.get(`/settings/relay/${id}`, first)).default_state;
    const later = v.object({ initial_state: v.string() });
    return (await this.call("Switch.GetConfig", { id }, later)).initial_state;
  }

  /** Asks a plug of the first generation. */
  private async get<T>(path: string, schema: v.GenericSchema<unknown, T>): Promise<T> {
    const { address } = this.finder;
    const { username, password } = this.config;
    const login = Buffer.from(`${username}:${password}`).toString("base64");
    const headers = password === undefined ? {} : { Authorization: `Basic ${login}` };
    const reply = await askDevice({ url: `http://${address}${path}`, headers }, this.deps);
    return reply.status === 401 ? this.finder.loginRefused() : jsonIn(address, reply, schema);
  }

  /** Calls a method of a later generation. */
  private async call<T>(method: string, params: object, result: v.GenericSchema<unknown, T>) {
    const body = JSON.stringify({ id: 1, method, params });
    let reply = await this.post(body);
    if (reply.status === 429) {
      // Each use of an expired nonce would make the wait longer.
      this.login = undefined;
      await pause(this.deps.timers, BUSY_MS);
      await this.identify();
      reply = await this.post(body);
    }
    if (reply.status === 401 && this.config.password !== undefined) {
      this.login = new DigestLogin(String(reply.headers["www-authenticate"]), this.config.password);
      reply = await this.post(body);
    }
    if (reply.status === 401) this.finder.loginRefused();
    if (reply.status === 429) throw new Error("the plug has too many logins: wait a minute");
    // A failure has the status 200 too.
    const failure = v.object({ error: v.object({ message: v.string() }) });
    const answer = jsonIn(this.finder.address, reply, v.union([failure, v.object({ result })]));
    if ("error" in answer) throw new Error(`the plug refuses: ${answer.error.message}`);
    return answer.result as T;
  }

  private post(body: string): Promise<HttpReply> {
    const headers = this.login === undefined ? {} : { Authorization: this.login.next() };
    return askDevice({ url: `http://${this.finder.address}/rpc`, headers, body }, this.deps);
  }
}

/** Answers one `WWW-Authenticate` for any number of requests (RFC 7616, with qop `auth`). */
class DigestLogin {
  private count = 0;

  constructor(
    private readonly challenge: string,
    private readonly password: string,
  ) {}

  /** The header `Authorization` of the next `POST /rpc`. The user is always "admin". */
  next(): string {
    const [realm = "", nonce = "", opaque] = ["realm", "nonce", "opaque"].map(
      (name) => new RegExp(`\\b${name}="?([^",]*)`).exec(this.challenge)?.[1],
    );
    const hash = (...words: string[]) => createHash("sha256").update(words.join(":")).digest("hex");
    this.count += 1;
    const count = this.count.toString(16).padStart(8, "0");
    const cnonce = randomBytes(NONCE_BYTES).toString("hex");
    const secret = hash("admin", realm, this.password);
    const response = hash(secret, nonce, count, cnonce, "auth", hash("POST", "/rpc"));
    // A plug can refuse an answer without it, also if it is empty.
    const end = opaque === undefined ? "" : `, opaque="${opaque}"`;
    return (
      `Digest username="admin", realm="${realm}", nonce="${nonce}", uri="/rpc", ` +
      `algorithm=SHA-256, qop=auth, nc=${count}, cnonce="${cnonce}", response="${response}"${end}`
    );
  }
}
