// The HTTP client for Shelly plugs and sensors. First-generation (Gen1) devices use GET requests
// with basic authentication. Later generations use JSON-RPC with digest authentication.
//
// A device that was shipped with firmware 2.0.0 or later redirects HTTP to HTTPS. Its certificate
// comes from Shelly's private authority, so we accept any, and recognise the device by its MAC
// address. Only the redirect tells us to use HTTPS, because a device that was updated to that
// firmware can report `enhanced_security` without having a certificate.

import { createHash, randomBytes } from "node:crypto";
import * as v from "valibot";
import type { HttpReply, HttpRequest } from "#base/http-request";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import { pause } from "#base/time/deadline";
import { SECOND_MS } from "#base/time/time";
import { askDevice, askFollowingHttps, parseJsonReply } from "./device-request.ts";
import { type LanConfig, type LanDeps, PlugFinder, reportedMac } from "./plug.ts";
import { bareAddress, originOf } from "./shelly-address.ts";

/** Firmware 2.0 responds with status 429 for 2 seconds when all of its 32 nonces are in use. */
const BUSY_MS = 2.1 * SECOND_MS;
const NONCE_BYTES = 8;

const model = v.fallback(v.optional(v.pipe(v.string(), v.regex(/^[\w -]{1,20}$/))), undefined);
/**
 * The response to `/shelly`, which needs no login. Gen1 omits `gen`, and names its model in `type`
 * instead of `app`.
 */
const identitySchema = v.looseObject({
  mac: reportedMac,
  gen: v.fallback(v.optional(v.number()), undefined),
  app: model,
  type: model,
});

export class ShellyClient {
  /**
   * Finds the device's current IP address from its MAC address. Its `loginRefused` throws a "wrong
   * password" fault, and suspends all contact for a minute.
   */
  readonly finder: PlugFinder;
  private login: DigestLogin | undefined;
  /** The scheme, host and port at which the device has last proved its MAC address. */
  private origin: string;
  private readonly config: LanConfig;
  private readonly deps: LanDeps;

  constructor(config: LanConfig, deps: LanDeps) {
    this.config = config;
    this.deps = deps;
    this.finder = new PlugFinder(config, deps);
    this.origin = originOf(config.address);
  }

  /** Finds the device and verifies its MAC address. Call this before `get` or `call`. */
  async identify() {
    const { identity, origin } = await this.finder.find(async (address) => {
      const url = `${originOf(address)}/shelly`;
      const { reply, origin } = await askFollowingHttps({ url, certificate: "any" }, this.deps);
      const identity = parseJsonReply(bareAddress(address), reply, identitySchema);
      return { mac: identity.mac, identity, origin };
    });
    this.origin = origin;
    return identity;
  }

  /** Sends a request to a Gen1 device, and returns the validated response. */
  async get<T>(path: string, schema: v.GenericSchema<unknown, T>): Promise<T> {
    const { address } = this.finder;
    const { username = "admin", password } = this.config;
    const login = Buffer.from(`${username}:${password}`).toString("base64");
    const headers = password === undefined ? {} : { Authorization: `Basic ${login}` };

    const reply = await this.ask(path, { headers });
    return reply.status === 401
      ? this.finder.loginRefused()
      : parseJsonReply(address, reply, schema);
  }

  /** Calls an RPC method on a Gen2 or later device, logging in if necessary. */
  async call<T>(method: string, params: object, result: v.GenericSchema<unknown, T>) {
    const body = JSON.stringify({ id: 1, method, params });
    let reply = await this.post(body);
    if (reply.status === 429) {
      // Discard the login, because each use of an expired nonce would make the wait longer.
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
    if (reply.status === 429) throw new DiagnosisError(diagnose("shelly-too-many-logins"));

    // A failed RPC call also has status 200, so we have to look for an error in the body.
    const failure = v.object({ error: v.object({ message: v.string() }) });
    const answer = parseJsonReply(
      this.finder.address,
      reply,
      v.union([failure, v.object({ result })]),
    );
    if ("error" in answer)
      throw new DiagnosisError(diagnose("shelly-rejected", { error: answer.error.message }));
    return answer.result as T;
  }

  private post(body: string): Promise<HttpReply> {
    const headers = this.login === undefined ? {} : { Authorization: this.login.next() };
    return this.ask("/rpc", { headers, body });
  }

  private ask(path: string, content: Pick<HttpRequest, "headers" | "body">): Promise<HttpReply> {
    return askDevice({ ...content, url: `${this.origin}${path}`, certificate: "any" }, this.deps);
  }
}

/**
 * Digest authentication (RFC 7616, with qop `auth`). One `WWW-Authenticate` challenge can be reused
 * for any number of requests.
 */
class DigestLogin {
  private count = 0;
  private readonly challenge: string;
  private readonly password: string;

  constructor(challenge: string, password: string) {
    this.challenge = challenge;
    this.password = password;
  }

  /** Returns the `Authorization` header for the next `POST /rpc`. The user is always "admin". */
  next(): string {
    // A challenge looks like `Digest qop="auth", realm="shellyplus1-a8032a", nonce="60dc59c6"`.
    const [realm = "", nonce = "", opaque] = ["realm", "nonce", "opaque"].map(
      (name) => new RegExp(`\\b${name}="?([^",]*)`).exec(this.challenge)?.[1],
    );
    const hash = (...words: string[]) => createHash("sha256").update(words.join(":")).digest("hex");
    this.count += 1;

    const count = this.count.toString(16).padStart(8, "0");
    const cnonce = randomBytes(NONCE_BYTES).toString("hex");
    const secret = hash("admin", realm, this.password);
    const response = hash(secret, nonce, count, cnonce, "auth", hash("POST", "/rpc"));

    // A plug may reject the login unless we send `opaque` back, even if it is empty.
    const opaqueField = opaque === undefined ? "" : `, opaque="${opaque}"`;
    return (
      `Digest username="admin", realm="${realm}", nonce="${nonce}", uri="/rpc", ` +
      `algorithm=SHA-256, qop=auth, nc=${count}, cnonce="${cnonce}", ` +
      `response="${response}"${opaqueField}`
    );
  }
}
