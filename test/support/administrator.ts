import { createPrivateKey } from "node:crypto";
import { existsSync } from "node:fs";
import { Agent, fetch as fetchWith } from "undici";
import { change, type Session } from "#api/client/access";
import { bearerFor } from "#api/client/bearer";
import { type Key, keyOfSeed } from "#api/client/keys";
import { ownerSocket } from "#api/http/owner-socket";
import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import type { AccessDocument } from "#office/access/schemas";
import type { Identity } from "#trust/keys/identity";
import { keptRootSeed } from "#trust/keys/root-key-file";

/** A refusal of a Pi. */
export class HttpError extends Error {
  constructor(
    readonly status: number,
    text: string,
  ) {
    super(`HTTP ${status}: ${text}`);
  }
}

/** The holder of a key, who talks to any Pi as the page does: the Pi never gets her secret. */
export class KeyHolder {
  constructor(readonly key: Key) {}

  /** For the command line, which takes any key's secret in place of a link. */
  get env(): Readonly<Record<string, string>> {
    return { WATERCOOLER_LINK: this.key.secret };
  }

  /** Sends a request with a signed bearer. A body must be a text. */
  async fetch(url: string, init: RequestInit = {}): Promise<Response> {
    const { origin, pathname, search } = new URL(url);
    const { challenge } = await accessAt(origin);
    const { method = "GET", body = "" } = init;
    const request = { method, target: pathname + search, body: String(body) };
    const headers = new Headers(init.headers);
    headers.set("authorization", `Bearer ${bearerFor(this.key, challenge, request)}`);
    if (body !== "") headers.set("content-type", "application/json");
    return fetch(url, { ...init, headers });
  }

  /** For the functions of `api/client/access.ts`. They throw `HttpError`. */
  async session(api: string): Promise<Session> {
    const send: Session["send"] = async (method, path, body) => {
      const reply = await this.fetch(api + path, {
        method,
        ...(body && { body: JSON.stringify(body) }),
      });
      const text = await reply.text();
      if (!reply.ok) throw new HttpError(reply.status, text);
      return text === "" ? undefined : JSON.parse(text);
    };
    return { office: (await accessAt(api)).office as NodeId, key: this.key, send };
  }

  /** Signs changes and sends them to a Pi. Throws `HttpError`. */
  async change(api: string, changes: readonly Change[]): Promise<void> {
    await change(await this.session(api), changes);
  }
}

async function accessAt(api: string): Promise<AccessDocument> {
  return (await (await fetch(`${api}/v1/access`)).json()) as AccessDocument;
}

/** The holder of an office's recovery key, which counts as an administrator. */
export function holderOf({ privateKeyPem }: Identity): KeyHolder {
  const der = createPrivateKey(privateKeyPem).export({ type: "pkcs8", format: "der" });
  return new KeyHolder(keyOfSeed(new Uint8Array(der.subarray(-32))));
}

/** An owner whose key needs no password, which would cost a second. */
export const OLIVIA = { name: "Olivia", key: keyOfSeed(new Uint8Array(32).fill(7)) };

/** Makes Olivia the owner of the office that a Pi has created itself. */
export async function administratorOf(dataDir: string, api: string): Promise<KeyHolder> {
  const seed = keptRootSeed(dataDir);
  if (seed === undefined) throw new Error(`${dataDir} has no recovery key`);
  const value = { name: OLIVIA.name, key: OLIVIA.key.id };
  await new KeyHolder(keyOfSeed(seed)).change(api, [{ key: "owner", value }]);
  return new KeyHolder(OLIVIA.key);
}

const agents = new Map<string, Agent>();

/** Sends a request as root, through the socket file. A Pi with a full disk may have none. */
export function fetchAsRoot(dataDir: string, url: string, init?: Parameters<typeof fetchWith>[1]) {
  const socketPath = ownerSocket(dataDir, Number(new URL(url).port));
  // No keep-alive: a busy test can miss that the Pi has closed a connection, and lose a request.
  const dispatcher =
    agents.get(socketPath) ?? new Agent({ connect: { socketPath }, pipelining: 0 });
  agents.set(socketPath, dispatcher);
  return fetchWith(url, { ...init, ...(existsSync(socketPath) && { dispatcher }) });
}
