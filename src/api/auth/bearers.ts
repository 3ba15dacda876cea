import type { IncomingHttpHeaders } from "node:http";
import { fromBase64url } from "#base/bytes/bytes";
import { type RequestToSign, SEED_BYTES, signedRequest } from "#base/change";
import { type NodeId, parseNodeId } from "#base/id";
import { err, ok, type Result } from "#base/result";
import { MINUTE_MS, type Millis } from "#base/time/time";
import type { RequestSender } from "#feature/caller";
import type { ApiOptions } from "../options.ts";

/** Browsers can't add headers to a WebSocket, so its bearer is a subprotocol with this prefix. */
const BEARER_PROTOCOL = "bearer.";
/** How long a challenge is good. A slow phone on a busy Wi-Fi. */
const CHALLENGE_MS: Millis = MINUTE_MS;
/** Signed requests of one key in that time. Twice what one address may send. */
const USED_MAX = 6_000;

/** The value of `Authorization: Bearer`, or of a live socket's subprotocol. */
export function bearerOf(headers: IncomingHttpHeaders): string | undefined {
  const [, bearer] = /^Bearer +(\S+)$/i.exec(headers.authorization ?? "") ?? [];
  if (bearer !== undefined || headers.authorization !== undefined) return bearer ?? "";
  const offered = (headers["sec-websocket-protocol"] ?? "").split(",").map((one) => one.trim());
  return offered.find((one) => one.startsWith(BEARER_PROTOCOL))?.slice(BEARER_PROTOCOL.length);
}

/**
 * Checks that a request comes from the holder of a key. A challenge names this process and a time
 * of its monotonic clock, so a bearer is worthless at another Pi, and no wall clock matters.
 */
export class Bearers {
  /** The bearers that each key has used, in this period of `CHALLENGE_MS` and the one before. */
  private used = new Map<NodeId, Set<string>>();
  private usedBefore = new Map<NodeId, Set<string>>();
  private periodMs: Millis = 0;

  constructor(private readonly options: ApiOptions) {}

  challenge(): string {
    const { boot, clock } = this.options.context;
    return `${boot}_${Math.floor(clock.monotonicMs())}`;
  }

  /** The key that a bearer names: a link's secret, or one of `client/bearer.ts`. Proves nothing. */
  keyOf(bearer: string): Pick<RequestSender, "key" | "signer"> | undefined {
    const seed = fromBase64url(bearer);
    if (seed?.length === SEED_BYTES) {
      const signer = this.options.facts.signerOf(seed);
      return { key: signer.id, signer };
    }
    const key = parseNodeId(`did:key:${bearer.split(".")[0]}`);
    return key && { key };
  }

  /** Accepts a key's signed bearer, once. Call it only for keys of the office. */
  accept(key: NodeId, bearer: string, request: RequestToSign): Result<void> {
    const { facts, context } = this.options;
    const [, challenge = "", nonce = "", signature = ""] = bearer.split(".");
    const [boot, madeMs] = challenge.split("_");
    const nowMs = context.clock.monotonicMs();
    const ageMs = nowMs - Number(madeMs);
    if (boot !== context.boot || !(ageMs >= 0 && ageMs <= CHALLENGE_MS)) {
      return err("the request is too old, or was signed for another Pi: send it again");
    }
    const signed = signedRequest(`${key}.${challenge}.${nonce}`, request);
    if (!facts.verify(key, signed, fromBase64url(signature) ?? new Uint8Array())) {
      return err("the request does not match its signature: sign it again");
    }
    if (nowMs - this.periodMs > CHALLENGE_MS) {
      this.usedBefore = this.used;
      this.used = new Map();
      this.periodMs = nowMs;
    }
    const used = this.used.get(key) ?? new Set();
    if (used.has(signature) || this.usedBefore.get(key)?.has(signature)) {
      return err("the request was sent before: sign it again");
    }
    if (used.size >= USED_MAX) return err("too many requests with this key: wait a minute");
    this.used.set(key, used.add(signature));
    return ok(undefined);
  }
}
